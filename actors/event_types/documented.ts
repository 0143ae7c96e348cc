/**
 * The schema and the example that readers of a type are shown. Those that it lacks come from the latest version of its
 * `schemas`. Texts are cut, never parsed, so numbers keep their digits. Pure.
 */
import { compareNumerically } from "../../lib/text/numeric_order.ts";
import { invariant } from "../../lib/errors.ts";
import { elementsOf, JsonText, membersOf } from "../../lib/json/json.ts";
import type { StoredType } from "../../lib/store/events/type_row.ts";
import { MAX_COMMIT_BYTES } from "../../lib/store/kv.ts";
import type { PayloadVersion } from "../../lib/store/rows/payload_versions.ts";
import { versionOfRank } from "../../lib/events/payload_versions.ts";

/** An event type's schema and example, as compact JSON in UTF-8. GitHub's largest have 103 kB and 27 kB. */
export const MAX_SCHEMA_BYTES = 512 * 1024, MAX_EXAMPLE_BYTES = 128 * 1024;
/** A page of event types ends once it has so many bytes. */
export const MAX_TYPE_PAGE_BYTES = 5_000_000;
invariant(MAX_SCHEMA_BYTES + MAX_EXAMPLE_BYTES + 32_000 < MAX_COMMIT_BYTES, "a type is one commit");

export interface DocumentedType {
  schemaText: string;
  exampleText: string;
}

/** The last of the versions, with numbers compared by value: "10" is after "9". */
export const latestVersion = (versions: readonly string[]): string | undefined =>
  versions.toSorted(compareNumerically).at(-1);

/** @param text compact JSON */
const memberTexts = (text: string): Map<string, JsonText> =>
  text.startsWith("{") ? membersOf(new JsonText(text, {}))! : new Map();

/** The text of each version's schema, the latest first. */
export function versionsOf({ schemasText }: Pick<StoredType, "schemasText">): [string, string][] {
  return Array.from(memberTexts(schemasText), ([version, { text }]): [string, string] => [version, text])
    .sort(([a], [b]) => compareNumerically(b, a));
}

/** A reader on one of the installation's payload versions. */
export interface VersionView {
  listed: readonly PayloadVersion[];
  /** Infinity: the last version. */
  rank: number;
}

/** As with an event's forms, a `view` gets the schema of its own version, else of the next later one, else the type's. */
export function documented(
  type: Pick<StoredType, "schemaText" | "exampleText" | "schemasText">,
  { listed, rank }: VersionView = { listed: [], rank: Infinity },
): DocumentedType {
  const all = versionsOf(type), schemas = new Map(all), own = versionOfRank(listed, rank);
  const version = listed.find((one) => one.rank >= own!.rank && schemas.has(one.name));
  if (version !== undefined) {
    const text = schemas.get(version.name)!, example = exampleIn(text);
    // The type's own example belongs to its own schema, or else to the last version.
    const isCurrent = text === type.schemaText || type.schemaText === "{}" && version === listed.at(-1);
    return {
      schemaText: text.startsWith("{") ? text : "{}",
      exampleText: example === "null" && isCurrent ? type.exampleText : example,
    };
  }
  const latest = all.find(([name]) => !listed.some((one) => one.name === name))?.[1] ?? "{}";
  return {
    schemaText: type.schemaText === "{}" && latest.startsWith("{") ? latest : type.schemaText,
    exampleText: type.exampleText === "null" ? exampleIn(latest) : type.exampleText,
  };
}

/** The first of a schema's `examples`, else OpenAPI's `example`. */
export function exampleIn(schemaText: string): string {
  const members = memberTexts(schemaText), listed = members.get("examples")?.text;
  const example = (listed?.startsWith("[") ? elementsOf(new JsonText(listed, []))![0] : undefined) ??
    members.get("example");
  return example === undefined || example.text.length > MAX_EXAMPLE_BYTES ? "null" : example.text;
}
