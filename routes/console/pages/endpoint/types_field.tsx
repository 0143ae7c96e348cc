/** The event types in an endpoint's form. */
import { familyOf } from "../../../../lib/events/type_names.ts";
import { described, Field } from "../../ui/kit.ts";
import type { Draft } from "./form/draft.ts";
import { MailGroup } from "../mail_group.tsx";
import type { Family, TypesOfPlace } from "../types.ts";

/** @param custom names of tenants' own types can be written: the endpoint is for many tenants. */
export function TypesField({ draft, types, custom, error }: {
  draft: Draft;
  types: TypesOfPlace;
  custom: boolean;
  error: string | undefined;
}) {
  const unsent = types.registersUnknown;
  const all = [...types.own, ...types.service, ...types.mail];
  const listed = new Set(all.flatMap(({ name, types }) => [name, ...types.map(({ name }) => name)]));
  const others = draft.events.filter((name) => !listed.has(name));
  const choices = (families: readonly Family[]) =>
    families.map((family) => {
      // The application may share a family with built-in types. Its box is shown once.
      const isFirst = all.find(({ name }) => name === family.name) === family;
      return family.name !== null && isFirst
        ? <FamilyField name={family.name} types={family.types} chosen={draft.events} />
        : <Checks types={family.types} chosen={draft.events} />;
    });
  const chosenOf = (families: readonly Family[]): boolean =>
    draft.events.some((name) => families.some((family) => family.name === familyOf(name)));
  return (
    <fieldset id="events" aria-describedby={error ? "events-error" : undefined}>
      <legend>Event types</legend>
      <label class="check">
        <input type="checkbox" name="all" value="1" checked={draft.all} data-all="events" />
        <span>All, including future types</span>
      </label>
      {error ? <div class="error" id="events-error">{error}</div> : null}
      <details class="group" open={!draft.all}>
        <summary>Choose types</summary>
        <div class="form">
          <p class="hint">
            A family, such as{" "}
            <code>{types.own.find(({ name }) => name !== null)?.name ?? "order.*"}</code>, matches all of its
            types, including future ones.
          </p>
          {choices(types.own)}
          {custom || unsent || others.length > 0
            ? (
              <Field
                id="custom_events"
                label={custom ? "Your tenants' own types" : "Others"}
                hint={`Names or wildcards, one per line.${
                  custom
                    ? " A tenant may register the type later."
                    : unsent
                    ? " The type need not have been sent yet."
                    : ""
                }`}
              >
                <textarea
                  id="custom_events"
                  name="events"
                  rows={2}
                  placeholder="order.paid"
                  {...described("custom_events", undefined)}
                >
                  {others.join("\n")}
                </textarea>
              </Field>
            )
            : null}
          <details class="group" open={types.own.length === 0 || chosenOf(types.service)}>
            <summary>This service</summary>
            <div class="form">{choices(types.service)}</div>
          </details>
          {types.mail.length === 0 ? null : (
            <MailGroup open={types.mailInUse || chosenOf(types.mail)}>
              <div class="form">{choices(types.mail)}</div>
            </MailGroup>
          )}
        </div>
      </details>
    </fieldset>
  );
}

interface Choice {
  types: Family["types"];
  chosen: readonly string[];
}

/** One family: all of it, with what comes later, or some of its types. */
const FamilyField = ({ name, types, chosen }: Choice & { name: string }) => (
  <fieldset class="family">
    <legend>
      <label class="check">
        <input type="checkbox" name="events" value={name} checked={chosen.includes(name)} />
        {name}
      </label>
    </legend>
    <Checks types={types} chosen={chosen} />
  </fieldset>
);

const Checks = ({ types, chosen }: Choice) => (
  <div class="checks">
    {types.map(({ name, deprecated }) => (
      <label class="check">
        <input type="checkbox" name="events" value={name} checked={chosen.includes(name)} />
        {deprecated ? `${name} (deprecated)` : name}
      </label>
    ))}
  </div>
);
