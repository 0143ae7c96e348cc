/** The list of event types beside a type's page. A script filters it as one types; without one the form does. */
import { plural } from "../../format.ts";
import type { Place } from "../../reach.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { Empty, Icon, MAX_SEARCH_CHARS, SearchBox } from "../../ui/kit.ts";
import { type Family, typePath, type TypesOfPlace } from "../types.ts";
import { askedVersion, withVersion } from "../versions/choice.tsx";

/** A longer list shows only the current type's family open. */
const MAX_UNFOLDED = 40;

export const namesOf = (families: readonly Family[]): string[] =>
  families.flatMap(({ types }) => types.map(({ name }) => name));

export function TypeList(
  p: { c: ConsoleContext; place: Place; types: TypesOfPlace; current: string | undefined },
): Html {
  const { c, place, current, types: { own, archived, service, mail } } = p;
  const words = c.query.get("q")?.trim().slice(0, MAX_SEARCH_CHARS) ?? "",
    isShort = namesOf(own).length <= MAX_UNFOLDED;
  const group = (title: string, families: readonly Family[], isOpen: boolean): Html => {
    const types = families.flatMap(({ types }) => types)
      .filter(({ name, description }) =>
        `${name} ${description}`.toLowerCase().includes(words.toLowerCase())
      );
    const open = isOpen || words !== "" || types.some(({ name }) => name === current);
    return types.length > 0 && (
      <details data-group={title} open={open}>
        <summary>
          <Icon name="chevronRight" />
          {title}
        </summary>
        {types.map(({ name, description, deprecated }) => (
          <a
            href={withVersion(typePath(place, name), askedVersion(c))}
            title={name}
            data-item={description}
            aria-current={name === current ? "page" : undefined}
          >
            <code class="clip">{name}</code>
            {deprecated && <span class="tag warn">Deprecated</span>}
          </a>
        ))}
      </details>
    );
  };
  const groups = [
    ...own.map((family) => group(family.name ?? "General", [family], isShort)),
    group("Built-in", service, own.length === 0),
    group("Mail", mail, true),
    group("Archived", archived, false),
  ].filter(Boolean);
  const total = namesOf([...own, ...service, ...mail, ...archived]).length;
  return (
    <nav class="nav" id="types" aria-label="Event types">
      <form method="get">
        <SearchBox label={`Search ${plural(total, "type")}`} value={words} filter="types" />
        {askedVersion(c) && <input type="hidden" name="payload_version" value={askedVersion(c)} />}
      </form>
      {groups.length > 0 ? groups : <Empty title="No type matches" />}
    </nav>
  );
}
