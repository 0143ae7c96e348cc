/**
 * Reads a large JSON text piece by piece, so that the event loop can go round in between. It accepts and refuses
 * what `readJson` does.
 */
import { invariant } from "../errors.ts";
import { JsonText, validatePiece, withDigits } from "./json.ts";
import { withoutBom } from "../text/utf8.ts";
import { Assembler } from "./reader/assembler.ts";
import { PayloadFinder, type PayloadPlace, type UnparsedJson } from "./reader/payloads.ts";
import { PIECE_CHARS, Validator } from "./reader/validator.ts";
import { QUICK_MS } from "../limits.ts";
import type { Work } from "../step_meter.ts";

/** Runs work that takes at most about `worstMs`, when there is time for it. */
export type Run = <T>(worstMs: number, work: Work<T>) => Promise<T>;

/** An object for every ten characters, each with a key of its own: the slowest text we know. */
const CHARS_PER_MS = 5_000;
/** Of a pass that looks only for the ends of members. */
const PASSED_PER_MS = 250_000;

/** How long it takes to read `chars` characters of JSON at the worst. */
export const readingMs = (chars: number): number => chars / CHARS_PER_MS;
/** How long it takes to cut the members out of `chars` characters of JSON at the worst. */
export const cuttingMs = (chars: number): number => chars / PASSED_PER_MS;

/**
 * @param place of the payloads, which stay unparsed
 * @throws ApiError 400 at path `body`, with line, column and cause
 */
export const readLargeJson = (sent: string, run: Run, place?: PayloadPlace): Promise<JsonText> =>
  readText(withoutBom(sent), 0, run, place);

/** `parseJson`, piece by piece. @throws ApiError 400 at `path` */
export const parseLargeJson = (text: string, path: string, run: Run): Promise<unknown> =>
  read(text, 0, run, withDigits, path);

/** The value of a text that stands `depth` levels deep. @param parse reads each piece @throws ApiError 400 at `path` */
export async function read(
  text: string,
  depth: number,
  run: Run,
  parse?: (text: string) => unknown,
  path?: string,
): Promise<unknown> {
  const validator = new Validator(text, depth), assembler = new Assembler(text, parse);
  const readPiece = (): boolean => {
    const cut = validatePiece(validator, path);
    assembler.add(cut);
    return cut !== null;
  };
  while (await run(pieceMs(text), readPiece));
  return assembler.value;
}

/** `read` for a text that may hold payloads. */
export async function readText(
  text: string,
  depth: number,
  run: Run,
  place?: PayloadPlace,
): Promise<JsonText> {
  if (place === undefined) return new JsonText(text, await read(text, depth, run));
  const finder = new PayloadFinder(text, place), validator = new Validator(text, depth, finder);
  let rest = "", value: unknown;
  const readPiece = (): boolean => {
    const cut = validatePiece(validator);
    if (cut !== null) finder.passed(cut);
    else if ((rest = finder.withStandIns()).length <= PIECE_CHARS) value = JSON.parse(rest);
    return cut !== null;
  };
  while (await run(pieceMs(text), readPiece));
  return new JsonText(text, value === undefined ? await read(rest, depth, run) : value, finder.payloads);
}

/** The value of a payload. It is not kept, so it does not outlive the check that needs it. */
export async function parsePayload({ text, cuts }: UnparsedJson, run: Run): Promise<unknown> {
  if (cuts.length === 0) return await run(pieceMs(text), () => JSON.parse(text));
  const assembler = new Assembler(text);
  for (const cut of [...cuts, null]) await run(pieceMs(text), () => assembler.add(cut));
  return assembler.value;
}

/** Only a few long tokens can make a piece longer, and a megabyte of those takes milliseconds. */
export const pieceMs = (text: string): number => readingMs(Math.min(text.length, PIECE_CHARS));
invariant(readingMs(PIECE_CHARS) <= QUICK_MS, "L1 (a piece of JSON is never interrupted and begun again)");
