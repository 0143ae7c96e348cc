/** The picker of event types: searchable, by family, each type with its description. */
import { holds } from "../../../../../actors/accounts/model/reach.ts";
import { unknownType } from "../../../../../actors/event_types/catalogue.ts";
import { familiesOf, MAX_TYPE_NAME_CHARS } from "../../../../../lib/events/type_names.ts";
import { malformed } from "../../../../../lib/json/json.ts";
import { plural } from "../../../format.ts";
import type { Html } from "../../../table.ts";
import { described, Facts, Field, Fold, Icon, SearchBox } from "../../../ui/kit.ts";
import type { Family } from "../../types.ts";
import { Input } from "./input.tsx";
import type { EndpointForm, Part } from "./part.ts";

const ALL = "*";
const ALL_LABEL = "All, including future types";

export const wordsIn = (text: string | null): string[] => text?.match(/[^\s,]+/g) ?? [];

/** Each error about a type looks it up, so a form's list is worked out once (L1). */
const chosenIn = new WeakMap<URLSearchParams, string[]>();

/** As the API takes them. `order.*` replaces the types that it covers. */
export function chosenTypes({ c: { form, query }, row }: EndpointForm): string[] {
  const before = row?.events ?? (query.has("events") ? wordsIn(query.get("events")) : [ALL]);
  if (form.size === 0) return before;
  if (chosenIn.has(form)) return chosenIn.get(form)!;
  const names = new Set(form.getAll("events").flatMap(wordsIn));
  // Without a script, both "All" and some types can be ticked. Then the one that was changed counts.
  if (form.has("all") && (names.size === 0 || before[0] !== ALL)) return [ALL];
  const chosen = [...names].filter((name) =>
    [...familiesOf([name])].every((family) => name === family || !names.has(family))
  );
  chosenIn.set(form, chosen);
  return chosen;
}

export const typesPart: Part = {
  setting: "events",
  labels: { events: "Event types" },
  render: (f) =>
    f.isReadOnly
      ? <Facts of={{ "Event types": f.row!.events[0] === ALL ? ALL_LABEL : f.row!.events.join(", ") }} />
      : <Picker f={f} />,
  read(f) {
    const events = chosenTypes(f);
    if (events.length === 0) throw malformed("choose at least one, or All", "events");
    return { events };
  },
  locate({ path, message }, f) {
    if (!path.startsWith("events.")) return false;
    const type = chosenTypes(f)[Number(path.split(".")[1])] ?? "";
    const name = JSON.stringify(type.slice(0, MAX_TYPE_NAME_CHARS));
    return {
      path: "events",
      message: message.startsWith(unknownType(type)) ? message : `${name} ${message}`,
    };
  },
};

function Picker({ f }: { f: EndpointForm }): Html {
  const { own, service, mail, registersUnknown } = f.types!, source = f.row?.source;
  const chosen = new Set(chosenTypes(f)), shown = new Set([ALL]), error = f.refusal?.errors.get("events");
  const seesDescriptions = holds(f.c.visitor.key, "events:read");
  const group = (title: string, families: readonly Family[], isOpen: boolean): Html => {
    // The application may share a family with built-in types. Its box is shown once.
    const choices = families.flatMap(choicesOf).filter(({ name }) => !shown.has(name) && shown.add(name))
      .filter(({ name }) => !source || name.startsWith(`${source.name}.`));
    const count = choices.filter(({ name }) => chosen.has(name)).length;
    return choices.length > 0 && (
      <details data-group open={isOpen || count > 0}>
        <summary>
          <Icon name="chevronRight" />
          <b class="grow clip">{title}</b>
          <small class="link" data-selected>{count > 0 && `${count} selected`}</small>
          <small>
            {plural(
              families.flatMap(({ types }) => types).length,
              "type",
            )}
          </small>
        </summary>
        {choices.map(({ name, description, deprecated }) => (
          <label data-item="">
            <input type="checkbox" name="events" value={name} checked={chosen.has(name)} />
            <code>{name}</code>
            <span class="muted">
              {deprecated && "Deprecated. "}
              {seesDescriptions && description.replaceAll("`", "")}
            </span>
          </label>
        ))}
      </details>
    );
  };
  const isCustomer = f.c.visitor.portal;
  const ownGroups = own.map((family, i) => group(family.name?.slice(0, -2) ?? "General", [family], i === 0));
  const shownAsOwn = new Set(shown);
  const builtIn = group("Built-in", service, isCustomer);
  const hasBuiltIn = [...chosen].some((name) => shown.has(name) && !shownAsOwn.has(name));
  const mailGroup = group("Mail", mail, true);
  const others = [...chosen].filter((name) => !shown.has(name));
  const unlisted = (!f.place.tenant || source || registersUnknown || others.length > 0) && (
    <Unlisted names={others} />
  );
  // An error names a chosen type, or asks for one, which may have to come from the fold.
  const isMoreOpen = hasBuiltIn || others.length > 0 ||
    error !== undefined && ![...ownGroups, mailGroup].some(Boolean);
  return (
    <fieldset id="events" class="stack tight" aria-describedby={error && "events-error"}>
      <legend class="label">Event types</legend>
      {error && <div class="error" id="events-error">{error}</div>}
      <div class="card picker">
        <div class="card-head">
          <SearchBox label="Search event types" filter="events" />
          <label class="row">
            <input type="checkbox" name="all" value="1" checked={chosen.has(ALL)} />
            {ALL_LABEL}
          </label>
        </div>
        {ownGroups}
        {!isCustomer && builtIn}
        {mailGroup}
        <p class="empty">No event type matches.</p>
        {isCustomer
          ? (builtIn || unlisted) && (
            <Fold class="more-types" summary="More types" open={isMoreOpen}>{builtIn}{unlisted}</Fold>
          )
          : unlisted}
      </div>
    </fieldset>
  );
}

const choicesOf = ({ name, types }: Family): Family["types"] =>
  name === null
    ? types
    : [{ name, description: `All ${name.slice(0, -2)} types, including future ones.` }, ...types];

const Unlisted = ({ names }: { names: readonly string[] }): Html => (
  <Fold summary={<b>Not listed</b>} open={names.length > 0}>
    <div class="card-body">
      <Field id="custom_events" label="Other types" hint="Names or wildcards, one per line.">
        <textarea id="custom_events" name="events" rows={2} {...described("custom_events", undefined)}>
          {names.join("\n")}
        </textarea>
      </Field>
    </div>
  </Fold>
);

const IDENTITIES = {
  name: "identities",
  label: "Identities",
  hint: "Ids, one per line. Empty: all events.",
  rows: 2,
};

export const identitiesPart: Part = {
  setting: "identity_ids",
  labels: { identities: IDENTITIES.label },
  render: (f) =>
    (f.row?.identity_ids || f.types!.mailInUse) && (
      <Input f={f} {...IDENTITIES} stored={f.row?.identity_ids?.join("\n")} />
    ),
  read: ({ c }) => ({ identity_ids: c.form.get("identities")?.match(/[^\s,]+/g) }),
  locate: ({ path, message }) => path.startsWith("identity_ids") && { path: "identities", message },
};
