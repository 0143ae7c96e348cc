/**
 * Checks a JSON text against a schema without building its value, which would cost several times as much as the check.
 *
 * This is a fast path that can only accept. It follows the schema's structure through the text's bytes, and parses just
 * the short values whose sub-schemas have further keywords. Whatever it does not accept is parsed and checked as usual,
 * so every refusal and message has one source. The text must be valid and free of duplicate keys (`readJson`).
 */
import { Buffer } from "node:buffer";
import { SPACE } from "../../json/reader/tokens.ts";
import { PIECE_CHARS } from "../../json/reader/validator.ts";
import {
  BACKSLASH,
  CLOSE_ARRAY,
  CLOSE_OBJECT,
  COMMA,
  OPEN_ARRAY,
  OPEN_OBJECT,
  QUOTE,
} from "../../json/scan.ts";
import { MAX_ENVELOPE_BYTES } from "../../limits.ts";
import { kindOf, KINDS, NULL, OBJECT } from "../keywords/values.ts";
import {
  evaluate,
  MAX_DEPTH,
  type Node,
  type Property,
  type Run,
  spend,
  type Structure,
  TooDeep,
} from "../run.ts";
import { hashed, structureOf } from "./structure.ts";

/** In place of the position after a value. */
const NOT_ACCEPTED = -1;
const ZERO = 0x30, NINE = 0x39, F = 0x66, N = 0x6e, T = 0x74;
const STRING = kindOf(""), BOOLEAN = kindOf(true), ARRAY = kindOf([]);
const INTEGER = kindOf(0), NUMBER = KINDS.get("number")!;
/** What a byte costs at the worst: to pass it, to parse it in a string or number, and to parse it in a container. */
const PASSED_STEPS = 1 / 32, SCALAR_STEPS = 1 / 16, CONTAINER_STEPS = 2;
/** What taking one value out of the text and parsing it costs beside that. */
const ASCII_VALUE_STEPS = 4, DECODED_VALUE_STEPS = 12;
const MAX_EXACT_DIGITS = 15;

/** The text of the running check in UTF-8, followed by a comma. Bytes are faster to read than a string's characters. */
const bytes = new Uint8Array(MAX_ENVELOPE_BYTES + 1), buffer = Buffer.from(bytes.buffer);
const encoder = new TextEncoder();
/** That text if it is ASCII, so that its positions are those of `bytes`. */
let ascii: string | null = null;

/** True: the text's value satisfies the schema. False says nothing. @throws TooCostly */
export function acceptsText(root: Node, text: string, run: Run): boolean {
  const { read, written } = encoder.encodeInto(text, bytes);
  if (read < text.length || written === bytes.length) return false;
  spend(run, written * PASSED_STEPS);
  bytes[written] = COMMA;
  ascii = written === read ? text : null;
  return checkValue(root, afterSpace(0), run) !== NOT_ACCEPTED;
}

function checkValue(node: Node | null, at: number, run: Run): number {
  if (node === null) return afterValue(at);
  spend(run, 1);
  const first = bytes[at]!, structure = node.structure ??= structureOf(node, run);
  if (structure.needsValue) return checkParsed(node, at, run);
  if (first === N && node.nullable) return afterLiteral(at);
  if (++run.depth > MAX_DEPTH) throw new TooDeep();
  let end: number;
  if (structure.target !== null) end = checkValue(structure.target, at, run);
  else if (first === QUOTE) end = node.kinds & STRING ? afterString(at) : NOT_ACCEPTED;
  else if (first === OPEN_OBJECT) {
    end = node.kinds & OBJECT ? checkObject(node, structure, at, run) : NOT_ACCEPTED;
  } else if (first === OPEN_ARRAY) end = node.kinds & ARRAY ? checkArray(node, at, run) : NOT_ACCEPTED;
  else end = checkLiteral(node.kinds, at, run);
  run.depth--;
  return end;
}

function checkObject(node: Node, { names, buckets, requiredCount }: Structure, at: number, run: Run): number {
  let missing = requiredCount;
  for (at = afterSpace(at + 1); bytes[at] !== CLOSE_OBJECT; at = afterComma(at)) {
    const from = ++at;
    let hash = 0;
    for (let byte; (byte = bytes[at]!) !== QUOTE; at++) {
      if (byte === BACKSLASH) return NOT_ACCEPTED;
      hash = hashed(hash, byte);
    }
    let property = buckets[hash & buckets.length - 1] ?? null;
    for (; property !== null && !isAt(names, property, from, at); property = property.next) {
      spend(run, 1 + (at - from) * PASSED_STEPS);
    }
    if (property?.isRequired) missing--;
    at = checkValue(
      property === null ? node.otherProperties : property.node,
      afterSpace(afterSpace(at + 1) + 1),
      run,
    );
    if (at === NOT_ACCEPTED) return at;
  }
  return missing === 0 ? at + 1 : NOT_ACCEPTED;
}

function checkArray({ items, minItems, maxItems }: Node, at: number, run: Run): number {
  let count = 0;
  for (at = afterSpace(at + 1); bytes[at] !== CLOSE_ARRAY; at = afterComma(at), count++) {
    at = checkValue(items, at, run);
    if (at === NOT_ACCEPTED) return at;
  }
  return count >= (minItems ?? 0) && count <= (maxItems ?? count) ? at + 1 : NOT_ACCEPTED;
}

function checkLiteral(kinds: number, at: number, run: Run): number {
  const first = bytes[at], end = afterLiteral(at);
  let kind = first === N ? NULL : first === T || first === F ? BOOLEAN : NUMBER;
  if (kind === NUMBER && (kinds & NUMBER) !== NUMBER) {
    kind = isShortInteger(at, end) ? INTEGER : kindOf(Number(textOf(at, end, run)));
  }
  return kinds & kind ? end : NOT_ACCEPTED;
}

function checkParsed(node: Node, at: number, run: Run): number {
  const end = afterValue(at), isContainer = bytes[at] === OPEN_OBJECT || bytes[at] === OPEN_ARRAY;
  if (isContainer && end - at > PIECE_CHARS) return NOT_ACCEPTED;
  spend(run, 1 + (end - at) * (isContainer ? CONTAINER_STEPS : SCALAR_STEPS));
  return evaluate(node, JSON.parse(textOf(at, end, run)), run, null) ? end : NOT_ACCEPTED;
}

function textOf(from: number, to: number, run: Run): string {
  spend(run, ascii === null ? DECODED_VALUE_STEPS : ASCII_VALUE_STEPS);
  return ascii?.slice(from, to) ?? buffer.toString("utf8", from, to);
}

/** A number's first byte is a digit or its sign. */
function isShortInteger(from: number, to: number): boolean {
  for (let at = from + 1; at < to; at++) if (bytes[at]! < ZERO || bytes[at]! > NINE) return false;
  return to - from <= MAX_EXACT_DIGITS;
}

function isAt(names: Uint8Array, { from, length }: Property, at: number, end: number): boolean {
  if (length !== end - at) return false;
  for (let i = 0; i < length; i++) if (names[from + i] !== bytes[at + i]) return false;
  return true;
}

function afterSpace(at: number): number {
  while (bytes[at]! <= SPACE) at++;
  return at;
}

function afterComma(at: number): number {
  at = afterSpace(at);
  return bytes[at] === COMMA ? afterSpace(at + 1) : at;
}

function afterString(at: number): number {
  for (let byte; (byte = bytes[++at]) !== QUOTE;) if (byte === BACKSLASH) at++;
  return at + 1;
}

function afterLiteral(at: number): number {
  for (;;) {
    const byte = bytes[++at]!;
    if (byte === COMMA || byte === CLOSE_OBJECT || byte === CLOSE_ARRAY || byte <= SPACE) return at;
  }
}

function afterValue(at: number): number {
  if (bytes[at] === QUOTE) return afterString(at);
  if (bytes[at] !== OPEN_OBJECT && bytes[at] !== OPEN_ARRAY) return afterLiteral(at);
  for (let depth = 0;;) {
    const byte = bytes[at];
    at = byte === QUOTE ? afterString(at) : at + 1;
    if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) depth++;
    else if ((byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) && --depth === 0) return at;
  }
}
