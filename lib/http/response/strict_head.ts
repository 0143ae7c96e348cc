/**
 * Recognises a response head that follows RFC 9112 to the letter and leaves no doubt where its body ends. Only such a
 * response's connection is reused. One pass without copying: every delivery pays for it. Pure.
 */
import { MINUTE_MS, SECOND_MS } from "../../limits.ts";
import { MAX_ANSWER_LINES } from "../dial_result.ts";
import { COLON, CR, equalsIgnoringCase, type Framing, hasNoBody, LF, SPACE, TAB } from "./bytes.ts";
import type { Field } from "./lenient_head.ts";

export interface StrictHead {
  status: number;
  /** In bytes, with the empty line. */
  length: number;
  framing: Framing;
  /** How long the connection may wait for another request. 0: it must be closed. */
  keepAliveMs: number;
}

/** The longest that a connection stays idle. Most receivers close it earlier, or announce a shorter time. */
export const KEEP_ALIVE_MS = 15 * MINUTE_MS;
/** An idle connection is closed this long before the timeout that its receiver has announced. */
const KEEP_ALIVE_MARGIN_MS = 2 * SECOND_MS;
const PREFIX = new TextEncoder().encode("HTTP/1.");
const ZERO = 48, ONE = 49;
/** Fewer digits than a safe integer has. */
const MAX_DIGITS = 15;
const latin1 = new TextDecoder("latin1");

/** 1 for the bytes of a header's name. */
const TOKEN = Uint8Array.from(
  { length: 256 },
  (_, byte) => +/[\w!#$%&'*+.^`|~-]/.test(String.fromCharCode(byte)),
);

/** Null unless `bytes` begin with the whole head of a final response in strict form. */
export function readStrictHead(bytes: Uint8Array): StrictHead | null {
  if (bytes.length < "HTTP/1.1 200\r\n\r\n".length) return null;
  for (let i = 0; i < PREFIX.length; i++) if (bytes[i] !== PREFIX[i]) return null;
  const status = decimal(bytes, 9, 12), minor = bytes[7];
  if (minor !== ZERO && minor !== ONE || bytes[8] !== SPACE || status < 200) return null;
  if (bytes[12] !== SPACE && bytes[12] !== CR) return null;
  let framing: Framing = "close", end = lineEnd(bytes, 12);
  let persists = minor === ONE, idleMs = KEEP_ALIVE_MS;
  for (let lines = 0; end >= 0 && lines < MAX_ANSWER_LINES; lines++) {
    const start = end + 2;
    if (bytes[start] === CR && bytes[start + 1] === LF) {
      if (hasNoBody(status)) {
        if (framing !== "close" && framing !== 0) return null;
        framing = 0;
      }
      return { status, length: start + 2, framing, keepAliveMs: persists ? idleMs : 0 };
    }
    let colon = start;
    while (colon < bytes.length && TOKEN[bytes[colon]!] === 1) colon++;
    if (colon === start || bytes[colon] !== COLON) return null;
    let value = colon + 1;
    while (bytes[value] === SPACE) value++;
    end = lineEnd(bytes, value);
    if (equalsIgnoringCase(bytes, start, colon, "content-length")) {
      if (framing !== "close") return null;
      framing = decimal(bytes, value, end);
      if (framing < 0) return null;
    } else if (equalsIgnoringCase(bytes, start, colon, "transfer-encoding")) {
      if (framing !== "close" || minor !== ONE || !equalsIgnoringCase(bytes, value, end, "chunked")) {
        return null;
      }
      framing = "chunked";
    } else if (equalsIgnoringCase(bytes, start, colon, "connection")) {
      if (equalsIgnoringCase(bytes, value, end, "keep-alive")) persists = true;
      else if (/\bclose\b/i.test(latin1.decode(bytes.subarray(value, end)))) idleMs = 0;
    } else if (equalsIgnoringCase(bytes, start, colon, "keep-alive")) {
      idleMs = Math.min(idleMs, idleMsOf(latin1.decode(bytes.subarray(value, end))));
    }
  }
  return null;
}

/** The headers of a head that `readStrictHead` has accepted. */
export function strictFields(head: Uint8Array): Field[] {
  return latin1.decode(head).split("\r\n").slice(1, -2).map((line) => {
    const colon = line.indexOf(":");
    return [line.slice(0, colon).toLowerCase(), line.slice(colon + 1).trim()];
  });
}

/** @param keepAlive the header's value, such as `timeout=5, max=100` */
function idleMsOf(keepAlive: string): number {
  const seconds = /timeout=(\d+)/.exec(keepAlive)?.[1];
  return seconds === undefined ? Infinity : Math.max(0, Number(seconds) * SECOND_MS - KEEP_ALIVE_MARGIN_MS);
}

/** The position of the line's CRLF. -1: it has none yet, or has a control byte before it. */
function lineEnd(bytes: Uint8Array, from: number): number {
  for (let at = from; at < bytes.length; at++) {
    const byte = bytes[at]!;
    if (byte < SPACE ? byte !== TAB : byte === 127) return byte === CR && bytes[at + 1] === LF ? at : -1;
  }
  return -1;
}

/** -1: not a number. */
function decimal(bytes: Uint8Array, start: number, end: number): number {
  if (end <= start || end - start > MAX_DIGITS) return -1;
  let value = 0;
  for (let at = start; at < end; at++) {
    const digit = bytes[at]! - ZERO;
    if (digit < 0 || digit > 9) return -1;
    value = value * 10 + digit;
  }
  return value;
}
