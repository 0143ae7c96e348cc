/**
 * What the engine and a sender say to each other. The request's body is one frame with up to six orders, and the
 * response's body has a frame for each order, as soon as its result is known. A frame is a value as tagged JSON:
 *
 *   length of the text (4 bytes) | length of the bytes (4 bytes) | text | bytes
 */
import { Buffer } from "node:buffer";
import type { DialRequest, DialResult } from "../../../lib/runtime/ports.ts";
import { fromTaggedJson, toTaggedJson } from "../../../lib/store/drivers/tagged_json.ts";

/** A `DialRequest` that can travel. */
export interface Order extends
  Pick<
    DialRequest,
    "method" | "headers" | "body" | "timeoutMs" | "inspect" | "keepsSuccess" | "maxBodyBytes"
  > {
  url: string;
}

export interface Report {
  /** Of the order in its frame. */
  index: number;
  /** `full`: the sender has no connection free, and sent nothing. A response's body has arrived. */
  result: DialResult | { kind: "full" };
}

const HEAD_BYTES = 8;

export function toFrame(value: Order[] | Report): Uint8Array<ArrayBuffer> {
  const { json, bytes } = toTaggedJson(value), textBytes = Buffer.byteLength(json);
  const frame = Buffer.alloc(HEAD_BYTES + textBytes + (bytes?.length ?? 0));
  frame.writeUInt32BE(textBytes, 0);
  frame.writeUInt32BE(bytes?.length ?? 0, 4);
  frame.write(json, HEAD_BYTES);
  if (bytes !== null) frame.set(bytes, HEAD_BYTES + textBytes);
  return frame;
}

/** The values of the whole frames at the start of `input`, and what follows them. */
export function readFrames<T extends Order[] | Report>(input: Uint8Array): { values: T[]; rest: Uint8Array } {
  let rest = Buffer.from(input.buffer, input.byteOffset, input.length);
  const values: T[] = [];
  while (rest.length >= HEAD_BYTES) {
    const textEnd = HEAD_BYTES + rest.readUInt32BE(0), end = textEnd + rest.readUInt32BE(4);
    if (rest.length < end) break;
    const json = rest.toString("utf8", HEAD_BYTES, textEnd);
    values.push(fromTaggedJson({ json, bytes: rest.subarray(textEnd, end) }) as T);
    rest = rest.subarray(end);
  }
  return { values, rest };
}
