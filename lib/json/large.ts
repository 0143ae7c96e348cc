/**
 * Reads a large JSON text piece by piece, so that the event loop can go round in between. It accepts and refuses
 * what `readJson` does.
 *
 * `JSON.parse` cannot be interrupted, and a megabyte made to be slow takes it 200 ms. So a long list or object is
 * cut between its members. What stands between two cuts is read as a list or object of its own, and its members
 * join those before.
 */
import { ApiError } from "../errors.ts";
import { JsonText, malformed, readExactValue, readValue } from "../json.ts";
import { diagnose, type DiagnoseOptions, type Diagnosis } from "./diagnose.ts";
import { withoutBom } from "./encoding.ts";
import {
  CLOSE_ARRAY,
  CLOSE_OBJECT,
  COMMA,
  nextPart,
  OPEN_ARRAY,
  OPEN_OBJECT,
  QUOTE,
  skipSpace,
  stringEnd,
  trimmedEnd,
} from "./scan.ts";
import { MAX_JSON_DEPTH, QUICK_MS } from "../limits.ts";
import type { Work } from "../step_meter.ts";

/** Runs work that takes at most about `worstMs`, when there is time for it. */
export type Run = <T>(worstMs: number, work: Work<T>) => Promise<T>;

type ValueOf = (text: string, depth: number) => unknown;

const PIECE_CHARS = 4_096;
/** An object for every ten characters, each with a key of its own: the slowest text we know. */
const CHARS_PER_MS = 5_000;
/** Of a pass that looks only for the ends of members. */
const PASSED_PER_MS = 250_000;

/** How long it takes to read `chars` characters of JSON at the worst. */
export const readingMs = (chars: number): number => chars / CHARS_PER_MS;
/** How long it takes to cut the members out of `chars` characters of JSON at the worst. */
export const cuttingMs = (chars: number): number => chars / PASSED_PER_MS;

/**
 * @param newRun for each further pass over a text that is refused
 * @throws ApiError 400 at path `body`, with line, column and cause
 */
export async function readLargeJson(sent: string, run: Run, newRun = (): Run => run): Promise<JsonText> {
  const text = withoutBom(sent);
  try {
    return new JsonText(text, await read(text, 0, run));
  } catch (error) {
    const problem = error instanceof ApiError ? (await diagnoseLarge(text, newRun())).problem : null;
    throw problem === null ? error : malformed(problem.message);
  }
}

/** `parseJson`, piece by piece. @throws ApiError 400 at `path` */
export async function parseLargeJson(text: string, path: string, run: Run): Promise<unknown> {
  try {
    return await read(text, 0, run, readExactValue);
  } catch (error) {
    const problem = error instanceof ApiError ? (await diagnoseLarge(text, run)).problem : null;
    throw problem === null ? error : malformed(problem.message, path);
  }
}

/** `diagnose`, piece by piece. */
export async function diagnoseLarge(text: string, run: Run, options?: DiagnoseOptions): Promise<Diagnosis> {
  for (const steps = diagnose(text, options);;) {
    const step = await run(QUICK_MS, () => steps.next());
    if (step.done) return step.value;
  }
}

/** The value of a text that stands `depth` levels deep. Refuses without a position. @param valueOf reads each piece */
export async function read(
  text: string,
  depth: number,
  run: Run,
  valueOf: ValueOf = readValue,
): Promise<unknown> {
  const from = skipSpace(text, 0), to = trimmedEnd(text, text.length);
  const open = text.charCodeAt(from), isList = open === OPEN_ARRAY;
  if (to - from <= PIECE_CHARS || !isList && open !== OPEN_OBJECT) {
    return await run(readingMs(to - from), () => valueOf(text.slice(from, to), depth));
  }
  if (text.charCodeAt(to - 1) !== (isList ? CLOSE_ARRAY : CLOSE_OBJECT)) throw invalid();
  if (depth === MAX_JSON_DEPTH) throw malformed(`is nested deeper than ${MAX_JSON_DEPTH} levels`);
  const whole: Record<string, unknown> | unknown[] = isList ? [] : {};
  if (skipSpace(text, from + 1) === to - 1) return whole;
  for (let at = from + 1; at < to;) {
    const { end, large } = await run(readingMs(PIECE_CHARS), () => {
      const end = cut(text, at, to - 1), large = end - at > PIECE_CHARS;
      if (!large) join(whole, readMembers(text.slice(at, end), isList, depth, valueOf));
      return { end, large };
    });
    if (large) join(whole, await readMember(text.slice(at, end), isList, depth, run, valueOf));
    at = end + 1;
  }
  return whole;
}

/** Some members, as a list or object of their own. */
function readMembers(part: string, isList: boolean, depth: number, valueOf: ValueOf): unknown {
  if (skipSpace(part, 0) === part.length) throw invalid(); // a comma without a member
  return valueOf(isList ? `[${part}]` : `{${part}}`, depth);
}

/** One large member, as a list or object that holds it alone. */
async function readMember(
  part: string,
  isList: boolean,
  depth: number,
  run: Run,
  valueOf: ValueOf,
): Promise<unknown> {
  if (isList) return [await read(part, depth + 1, run, valueOf)];
  const [key, rest] = await run(readingMs(part.length), () => {
    const keyAt = skipSpace(part, 0), keyEnd = stringEnd(part, keyAt), colon = skipSpace(part, keyEnd);
    if (part.charCodeAt(keyAt) !== QUOTE || part[colon] !== ":") throw invalid();
    return [readValue(part.slice(keyAt, keyEnd), depth) as string, part.slice(colon + 1)];
  });
  return { [key!]: await read(rest!, depth + 1, run, valueOf) };
}

/**
 * Where the members from `at` on are cut: at the last comma between members within a piece. When the first member
 * is longer than a piece, at its end.
 */
function cut(text: string, at: number, end: number): number {
  let depth = 0, comma = -1;
  for (let i = at; i < end; i++) {
    if (comma !== -1 && i - at > PIECE_CHARS) return comma;
    switch (text.charCodeAt(i)) {
      case OPEN_OBJECT:
      case OPEN_ARRAY:
        depth++;
        break;
      case CLOSE_OBJECT:
      case CLOSE_ARRAY:
        depth--;
        break;
      case COMMA:
        if (depth !== 0) break;
        if (i - at > PIECE_CHARS) return i;
        comma = i;
        break;
      case QUOTE:
        i = stringEnd(text, i) - 1;
        break;
      default:
        i = nextPart(text, i) - 1;
    }
  }
  return comma !== -1 && end - at > PIECE_CHARS ? comma : end;
}

function join(whole: Record<string, unknown> | unknown[], part: unknown): void {
  if (Array.isArray(whole)) {
    for (const element of part as unknown[]) whole.push(element);
    return;
  }
  for (const [key, value] of Object.entries(part as object)) {
    if (Object.hasOwn(whole, key)) throw malformed("has an object with the same key twice");
    // `__proto__` is a key like any other.
    Object.defineProperty(whole, key, { value, configurable: true, enumerable: true, writable: true });
  }
}

const invalid = () => malformed("is not valid JSON");
