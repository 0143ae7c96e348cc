/**
 * Reads a JSON object with a list of independent items, such as the events of a batch. An item that `readJson` would
 * refuse is refused alone. A syntax error that leaves the ends of items in doubt refuses the whole text.
 */
import { ApiError } from "../errors.ts";
import { type JsonText, malformed } from "./json.ts";
import { cuttingMs, diagnoseLarge, readText, type Run } from "./large.ts";
import { placeholder } from "./placeholder.ts";
import type { PayloadPlace } from "./reader/payloads.ts";

export interface ItemList {
  /** The top-level key of the list. */
  key: string;
  maxItems: number;
  /** String members that the placeholder of a refused item keeps. */
  keeps: readonly string[];
}

export interface ReadItems {
  /** With a placeholder for each refused item. */
  json: JsonText;
  /** By index in the list. */
  refused: ReadonlyMap<number, ApiError>;
}

/** The object and the list around an item do not count towards its depth. */
const OUTER_LEVELS = 2;

/**
 * @param newRun for each further pass over a text with a refused item
 * @throws ApiError 400 at path `body`
 */
export async function readItems(
  text: string,
  list: ItemList,
  run: Run,
  newRun = (): Run => run,
  payloads?: PayloadPlace,
): Promise<ReadItems> {
  const refused = new Map<number, ApiError>();
  try {
    return { json: await readText(text, 0, run, payloads), refused };
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
  }
  const { problem, items, place } = await diagnoseLarge(text, newRun(), {
    list: list.key,
    maxItems: list.maxItems,
  });
  if (problem !== null) {
    const where = place && `${place.inside ? "in" : "at the end of or after"} ${list.key}.${place.index}`;
    throw malformed(problem.message + (where ? `. The fault is ${where}, so the list cannot be split` : ""));
  }
  if (items.length > list.maxItems) throw malformed(`must hold at most ${list.maxItems}`, list.key);
  const again = newRun();
  let readable = "", at = 0;
  for (const [index, { from, to, problem }] of items.entries()) {
    if (problem === null) continue;
    refused.set(index, malformed(problem.message));
    readable += text.slice(at, from) +
      await again(cuttingMs(to - from), () => placeholder(text.slice(from, to), list.keeps));
    at = to;
  }
  readable += text.slice(at);
  return { json: await readText(readable, -OUTER_LEVELS, again, payloads), refused };
}
