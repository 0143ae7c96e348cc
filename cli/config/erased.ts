/** What a file would erase. It states the whole entry, so a field that it leaves out returns to its default. Pure. */
import { takes } from "../../lib/events/match.ts";
import { isMapping } from "../../lib/json/exact_numbers.ts";
import type { EntryResult } from "../../routes/api/config/protocol.ts";
import { differingFields } from "../types/registry.ts";

type Fields = Record<string, unknown>;

const isEmpty = (value: unknown): boolean =>
  (value ?? "") === "" || (Array.isArray(value) || isMapping(value)) && Object.keys(value!).length === 0;

/** The members of a list of names, or the keys of a map, that the new value lacks. */
function lostMembers(field: string, old: unknown, next: unknown): string[] {
  if (Array.isArray(old) && Array.isArray(next)) {
    const isKept = (name: string): boolean => next.includes(name) || field === "events" && takes(next, name);
    return old.filter((one) => typeof one === "string" && !isKept(one));
  }
  const isMap = ["metadata", "schemas"].includes(field) && isMapping(old) && isMapping(next);
  return isMap ? Object.keys(old).filter((key) => !Object.hasOwn(next, key)) : [];
}

const lostParts = (field: string, old: unknown, next: unknown): string[] =>
  lostMembers(field, old, next).map((member) => `${member} of ${field}`);

/** @param fields the changes that the service has found @param stated the entry in the file */
export const erasedSettings = (fields: EntryResult["fields"], stated: Fields): string[] =>
  fields.flatMap(({ field, old, new: next }) => {
    // No file states a pause, which verification may begin.
    if (isEmpty(old) || field === "paused") return [];
    // A URL that is left out follows from the destination.
    const isOmitted = field !== "url" && stated[field.split(".")[0]!] === undefined;
    return isOmitted || isEmpty(next) ? [field] : lostParts(field, old, next);
  });

/** @param old and @param next have the fields of `TYPE_DEFAULTS` */
export function erasedOfType(old: Fields, next: Fields): string[] {
  const had = differingFields(old, {}), has = differingFields(next, {});
  return had.flatMap((field) =>
    !has.includes(field) ? [field] : field === "example" ? [] : lostParts(field, old[field], next[field])
  );
}
