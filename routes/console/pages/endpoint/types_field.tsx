/** The event types in an endpoint's form. */
import { described, Field } from "../../ui.tsx";
import type { Draft } from "../endpoint_draft.ts";
import { MailGroup } from "../mail_group.tsx";
import { type Family, familyOf, type TypesOfPlace } from "../types.ts";

/** @param custom names of tenants' own types can be written: the endpoint is for many tenants. */
export function TypesField({ draft, types, custom, error }: {
  draft: Draft;
  types: TypesOfPlace;
  custom: boolean;
  error: string | undefined;
}) {
  const all = [...types.own, ...types.service, ...types.mail];
  const listed = new Set(all.flatMap(({ name, types }) => [name, ...types.map(({ name }) => name)]));
  const others = draft.events.filter((name) => !listed.has(name));
  const choices = (families: readonly Family[]) =>
    families.map((family) => <FamilyField family={family} chosen={draft.events} />);
  const chosenOf = (families: readonly Family[]): boolean =>
    draft.events.some((name) => families.some((family) => family.name === familyOf(name)));
  return (
    <fieldset id="events" aria-describedby={error ? "events-error" : undefined}>
      <legend>Event types</legend>
      <label class="check">
        <input type="checkbox" name="all" value="1" checked={draft.all} data-all="events" />
        <span>All, also those that are added later</span>
      </label>
      {error ? <div class="error" id="events-error">{error}</div> : null}
      <details class="group" open={!draft.all}>
        <summary>Choose types</summary>
        <div class="form">
          <p class="hint">
            A family, such as{" "}
            <code>{types.own[0]?.name ?? "order.*"}</code>, takes all of its types, also those that are added
            later.
          </p>
          {choices(types.own)}
          {custom || others.length > 0
            ? (
              <Field
                id="custom_events"
                label={custom ? "Your tenants' own types" : "Others"}
                hint="Names or families, one a line. A tenant may register the type later."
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

/** One family: all of it, with what comes later, or some of its types. */
const FamilyField = ({ family: { name, types }, chosen }: { family: Family; chosen: readonly string[] }) => (
  <fieldset class="family">
    <legend>
      <label class="check">
        <input type="checkbox" name="events" value={name} checked={chosen.includes(name)} />
        {name}
      </label>
    </legend>
    <div class="checks">
      {types.map(({ name }) => (
        <label class="check">
          <input type="checkbox" name="events" value={name} checked={chosen.includes(name)} />
          {name}
        </label>
      ))}
    </div>
  </fieldset>
);
