/**
 * Reads a JSON object with a list of independent items, such as the events of a batch. A syntax error refuses the whole
 * text. An item that is valid JSON, but has a key twice, a lone surrogate or too many levels, is refused alone, because
 * any serializer may write that.
 */
import { ApiError } from "../errors.ts";
import { type JsonText, malformed, validatePiece } from "./json.ts";
import { pieceMs, readText, type Run } from "./large.ts";
import { grammarValidator } from "./opaque_payload.ts";
import { JsonFault } from "./reader/fault.ts";
import { keyAt } from "./reader/open_keys.ts";
import type { PayloadPlace } from "./reader/payloads.ts";
import { IN_ARRAY, Validator } from "./reader/validator.ts";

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

interface Span {
  from: number;
  to: number;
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
  const items = await findItems(text, list, newRun);
  const checking = newRun(), cutting = newRun();
  let readable = "", at = 0;
  for (const [index, { from, to }] of items.entries()) {
    const item = text.slice(from, to), problem = await problemOf(item, checking);
    if (problem === null) continue;
    refused.set(index, malformed(`${problem} of this item`));
    readable += text.slice(at, from) + await placeholder(item, list.keeps, cutting);
    at = to;
  }
  readable += text.slice(at);
  return { json: await readText(readable, -OUTER_LEVELS, newRun(), payloads), refused };
}

/** None if the text has no such list. @throws ApiError 400 for a syntax error, or too many items */
async function findItems(text: string, { key, maxItems }: ItemList, newRun: () => Run): Promise<Span[]> {
  let list: Span | undefined;
  await forEachPart(text, newRun(), (name, span) => {
    if (name === key && text[span.from] === "[") list = span;
  });
  if (list === undefined) return [];
  const start = list.from, items: Span[] = [];
  await forEachPart(text.slice(start, list.to), newRun(), (_, { from, to }) => {
    if (items.length === maxItems) throw malformed(`must hold at most ${maxItems}`, key);
    items.push({ from: start + from, to: start + to });
  });
  return items;
}

async function problemOf(item: string, run: Run): Promise<string | null> {
  const validator = new Validator(item, 0);
  try {
    while (await run(pieceMs(item), () => validator.advance() !== null));
    return null;
  } catch (error) {
    if (error instanceof JsonFault) return error.describe(item);
    throw error;
  }
}

/** A JSON object with the wanted string members of a refused item. */
async function placeholder(item: string, wanted: readonly string[], run: Run): Promise<string> {
  const kept: Record<string, string> = {};
  await forEachPart(item, run, (name, { from, to }) => {
    if (name === null || !wanted.includes(name) || item[from] !== '"') return;
    kept[name] = (JSON.parse(item.slice(from, to)) as string).toWellFormed();
  });
  return JSON.stringify(kept);
}

/** Reports the members of an object, or the items of a list with null as their name. @throws ApiError 400 for a syntax error */
async function forEachPart(
  text: string,
  run: Run,
  report: (name: string | null, span: Span) => void,
): Promise<void> {
  const found = (at: number, from: number, to: number): void =>
    report(at === IN_ARRAY ? null : keyAt(validator.text, at), { from, to });
  const validator: Validator = await grammarValidator(
    text,
    { level: 1, hearsItems: true, found },
    run,
    Infinity,
  );
  while (await run(pieceMs(text), () => validatePiece(validator) !== null));
}
