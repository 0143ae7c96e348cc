/**
 * The body of an endpoint with `body: "data"`: a slice of the stored envelope, so the producer's own bytes (O3). Pure.
 *
 *   {"id":"evt_01K6…","type":"order.paid",…,"sequence":7,"data":{ "amount": 42.50 }}   →   { "amount": 42.50 }
 */
import { Buffer } from "node:buffer";
import { invariant } from "../errors.ts";

/** Names the event's type, which a bare body lacks. The signature does not cover it. */
export const EVENT_TYPE_HEADER = "webhook-event-type";

/** No value of the head holds a quote that is not escaped, so the first match is the field. */
const DATA_FIELD = Buffer.from(',"data":'), TYPE_FIELD = Buffer.from(',"type":"');
const QUOTE = 0x22;

const asBuffer = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

/**
 * The event's data, without a copy or a parse.
 * @param rawType the event's `raw_type`. Its data is then a JSON string, and the body is that string's text.
 */
export function bareBody(envelope: Uint8Array<ArrayBuffer>, rawType?: string): Uint8Array<ArrayBuffer> {
  const at = asBuffer(envelope).indexOf(DATA_FIELD);
  invariant(at > 0, "O3 (an envelope ends with its data)");
  const data = envelope.subarray(at + DATA_FIELD.length, envelope.length - 1);
  return rawType === undefined ? data : new TextEncoder().encode(JSON.parse(asBuffer(data).toString()));
}

/** The type that a receiver is told. A test that sends a type's example is stored as a `webhook.test`. */
export function typeSent({ type, body }: { type: string; body: Uint8Array | null }): string {
  if (type !== "webhook.test" || body === null) return type;
  const envelope = asBuffer(body), from = envelope.indexOf(TYPE_FIELD) + TYPE_FIELD.length;
  return envelope.toString("utf8", from, envelope.indexOf(QUOTE, from));
}
