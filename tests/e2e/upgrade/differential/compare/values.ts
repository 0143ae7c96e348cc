/** Compares structured results. A later release may add fields, but must keep each field and each list's items. */
import { isRecord } from "./outcome.ts";

/** Lists that a release may extend. */
const GROWING_LISTS = /\.(warnings|notices|permissions)$/;
const MAX_SHOWN_CHARACTERS = 400;

export const show = (value: unknown): string =>
  JSON.stringify(value)?.slice(0, MAX_SHOWN_CHARACTERS) ?? "nothing";

/** @param grows every list may gain items and change its order */
export function compareValues(path: string, before: unknown, after: unknown, grows = false): string[] {
  if (isRecord(before) && isRecord(after)) {
    return Object.keys(before).flatMap((key) =>
      compareValues(`${path}.${key}`, before[key], after[key], grows)
    );
  }
  if (Array.isArray(before) && Array.isArray(after)) {
    if (grows || GROWING_LISTS.test(path)) {
      return before.filter((item) => after.every((other) => compareValues(path, item, other, grows).length))
        .map((item) => `${path} lost ${show(item)}`);
    }
    if (before.length === after.length) {
      return before.flatMap((item, i) => compareValues(`${path}[${i}]`, item, after[i]));
    }
    return [`${path} has ${after.length} items instead of ${before.length}: ${show(after)}`];
  }
  return before === after ? [] : [`${path}: ${show(before)} became ${show(after)}`];
}
