/**
 * What the engine and a sender say to each other. A frame is a value as tagged JSON:
 *
 *   length of the text (4 bytes) | length of the bytes (4 bytes) | text | bytes
 */
import type { DialRequest, DialResult } from "../../../lib/runtime/ports.ts";
import { fromTaggedJson, toTaggedJson } from "../../../lib/store/drivers/tagged_json.ts";

/** A `DialRequest` that can travel. */
export interface Order
  extends Pick<DialRequest, "headers" | "body" | "timeoutMs" | "inspect" | "maxBodyBytes"> {
  url: string;
}

/** `full`: the sender has no connection free, and sent nothing. A result's body has arrived. */
export type Report = DialResult | { kind: "full" };

const HEAD_BYTES = 8;
const encoder = new TextEncoder(), decoder = new TextDecoder();

export function toFrame(value: Order | Report): Uint8Array<ArrayBuffer> {
  const { json, bytes } = toTaggedJson(value), text = encoder.encode(json);
  const frame = new Uint8Array(HEAD_BYTES + text.length + (bytes?.length ?? 0));
  new DataView(frame.buffer).setUint32(0, text.length);
  new DataView(frame.buffer).setUint32(4, bytes?.length ?? 0);
  frame.set(text, HEAD_BYTES);
  if (bytes !== null) frame.set(bytes, HEAD_BYTES + text.length);
  return frame;
}

/** @throws for a frame that is cut off */
export function fromFrame<T extends Order | Report>(frame: ArrayBuffer): T {
  const head = new DataView(frame), textBytes = head.getUint32(0);
  const json = decoder.decode(new Uint8Array(frame, HEAD_BYTES, textBytes));
  const bytes = new Uint8Array(frame, HEAD_BYTES + textBytes, head.getUint32(4));
  return fromTaggedJson({ json, bytes }) as T;
}
