/**
 * Reads a request's body. Size limit and deadline are here, where the caller can be told of them. The bytes are
 * counted while they arrive, and the rest of a body over the limit is not read. Throws 413, 415 or 400.
 */
import { concatBytes } from "../../lib/bytes.ts";
import { ApiError, invalidRequest } from "../../lib/errors.ts";
import { readWithPayloads } from "../../lib/json/opaque_payload.ts";
import type { Timers } from "../../lib/runtime/ports.ts";
import { type JsonText, malformed } from "../../lib/json/json.ts";
import { type ItemList, readItems } from "../../lib/json/items.ts";
import type { Run } from "../../lib/json/large.ts";
import type { PayloadPlace } from "../../lib/json/reader/payloads.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import type { BodyRoom } from "../../lib/runtime/fair/body_memory.ts";
import { MAX_BODY_BYTES } from "../../lib/limits.ts";
import { decodeUtf8 } from "../../lib/text/utf8.ts";
import type { PlainRequest } from "../../lib/listen/plain_messages.ts";

/** A form that anybody may send: an API key or a link's token, and the page to go on to. */
export const MAX_OPEN_FORM_BYTES = 8_192;
/** A body up to this size waits for no room. */
const SMALL_BODY_BYTES = 32_768;

/** A body as it came. `json` is null for an empty or a raw one. */
export interface Body {
  bytes: Uint8Array<ArrayBuffer>;
  json: JsonText | null;
  raw: boolean;
  /** See `readItems`. */
  refused?: ReadonlyMap<number, ApiError>;
}

export interface Reading {
  /** Media types accepted besides JSON. */
  raw: readonly string[];
  /** Read the body as JSON, whatever its Content-Type says. */
  alwaysJson?: boolean | undefined;
  items?: ItemList | undefined;
  payloads?: PayloadPlace | undefined;
  timers: Timers;
  /** How long the client may take to send the body. */
  deadlineMs: number;
  budget: Budget;
  /** For each further pass over a body with a refused item or an opaque payload, which must not use up the first one's time. */
  newBudget?(): Budget;
  /** Bytes that are taken. */
  most?: number;
  /** A large body waits for it before the rest is read. The caller releases it. */
  room?: BodyRoom | undefined;
  /** Called with its bytes, before anything is done with them. */
  arrived?(bytes: number): Promise<void> | undefined;
}

export async function readBody(
  request: PlainRequest,
  {
    raw,
    alwaysJson,
    items,
    payloads,
    timers,
    deadlineMs,
    budget,
    newBudget = () => budget,
    most = MAX_BODY_BYTES,
    room,
    arrived,
  }: Reading,
): Promise<Body> {
  if (declaredBytes(request) > most) throw tooLarge(most);
  const type = mediaType(request);
  const accepted = alwaysJson || type === "application/json" || raw.includes(type);
  // A wrong type is refused before the body is read. A missing type is only wrong when there is a body.
  if (!accepted && type !== "") throw unsupported(raw);
  const bytes = await readWhole(request, { timers, deadlineMs, most, room });
  await arrived?.(bytes.length);
  if (bytes.length === 0) return { bytes, json: null, raw: raw.includes(type) };
  if (!accepted) throw unsupported(raw);
  if (raw.includes(type)) return { bytes, json: null, raw: true };
  const text = textOf(bytes, request);
  budget.willRead?.(bytes.length);
  const inPieces = runIn(budget), newRun = () => runIn(newBudget());
  if (items !== undefined) {
    return { bytes, ...await readItems(text, items, inPieces, newRun, payloads), raw: false };
  }
  return { bytes, json: await readWithPayloads(text, inPieces, newRun, payloads), raw: false };
}

const declaredBytes = ({ headers }: PlainRequest): number => Number(headers.get("content-length") ?? "0");

/** The bytes of a body of any type and encoding. */
export async function readWhole(
  request: PlainRequest,
  { timers, deadlineMs, most, room }: Pick<Reading, "timers" | "deadlineMs" | "room"> & { most: number },
): Promise<Uint8Array<ArrayBuffer>> {
  const { body } = request, declared = declaredBytes(request);
  if (declared > most) throw tooLarge(most);
  const reserve = room && (() => room.reserve(declared > SMALL_BODY_BYTES ? declared : most));
  const bytes = body instanceof Uint8Array ? body : await readBytes(body, timers, deadlineMs, most, reserve);
  if (bytes.length > most) throw tooLarge(most);
  if (reserve !== undefined && bytes === body && bytes.length > SMALL_BODY_BYTES) await reserve();
  return bytes;
}

/** The bare media type in lower case; "" when there is none. Refuses any Content-Encoding. */
function mediaType(request: PlainRequest): string {
  const coding = request.headers.get("content-encoding") ?? "identity";
  if (coding.trim().toLowerCase() !== "identity") {
    throw new ApiError(
      "unsupported_media_type",
      "Cannot read the body: it has a Content-Encoding.",
      "Send it uncompressed.",
    );
  }
  return (request.headers.get("content-type") ?? "").split(";")[0]!.trim().toLowerCase();
}

/** Charsets that some HTTP clients declare by default. They agree with UTF-8 on ASCII. */
const SINGLE_BYTE = /^(us-ascii|ascii|iso-8859-15?|latin-?1|windows-1252|cp1252)$/;

/** Decodes a JSON body. A declared charset must agree with what the bytes are. */
function textOf(bytes: Uint8Array, { headers }: PlainRequest): string {
  const decoded = decodeUtf8(bytes);
  const charset = /;\s*charset="?([^";\s]{0,40})/.exec(headers.get("content-type")?.toLowerCase() ?? "")?.[1];
  if (charset === undefined || /^utf-?8$/.test(charset)) {
    if ("problem" in decoded) throw malformed(decoded.problem);
    return decoded.text;
  }
  if ("text" in decoded && decoded.text.length === bytes.length && SINGLE_BYTE.test(charset)) {
    return decoded.text;
  }
  throw new ApiError(
    "unsupported_media_type",
    `Cannot read the body: its Content-Type says charset=${charset}, and JSON is UTF-8.`,
    "Send UTF-8, with charset=utf-8 or none.",
  );
}

async function readBytes(
  body: ReadableStream<Uint8Array> | null,
  timers: Timers,
  deadlineMs: number,
  most: number,
  reserve: (() => Promise<void>) | undefined,
): Promise<Uint8Array<ArrayBuffer>> {
  if (body === null) return new Uint8Array(0);
  const reader = body.getReader();
  const parts: Uint8Array[] = [];
  let size = 0, late = false;
  const giveUp = (): void => {
    late = true;
    reader.cancel().catch(() => {});
  };
  let timer = timers.after(deadlineMs, giveUp);
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (late) throw slow(deadlineMs);
      if (done) break;
      size += value.length;
      if (size > most) {
        reader.cancel().catch(() => {});
        throw tooLarge(most);
      }
      parts.push(value);
      if (reserve === undefined || size <= SMALL_BODY_BYTES) continue;
      timers.cancel(timer); // the wait is not the client's fault
      await reserve();
      reserve = undefined;
      timer = timers.after(deadlineMs, giveUp);
    }
  } catch (thrown) {
    if (thrown instanceof ApiError) throw thrown;
    // The client went away or the chunking was broken: nobody may be there to read the answer.
    throw late ? slow(deadlineMs) : invalidRequest([{ path: "body", message: "broke off" }]);
  } finally {
    timers.cancel(timer);
  }
  return concatBytes(parts);
}

const runIn = (budget: Budget): Run => (worstMs, work) => budget.run(worstMs, work, tooSlow);

const tooSlow = () =>
  invalidRequest(
    [{ path: "body", message: "takes too long to read: it holds very many values" }],
    "Send a smaller request.",
  );

const tooLarge = (limit: number) =>
  new ApiError(
    "payload_too_large",
    `Cannot accept the body: it is over ${limit} bytes.`,
    "Send a smaller request.",
    { limit },
  );

export const slow = (deadlineMs: number) =>
  invalidRequest([{ path: "body", message: `did not arrive within ${deadlineMs / 1000} s` }]);

const unsupported = (raw: readonly string[]) => {
  const accepted = ["application/json", ...raw];
  return new ApiError(
    "unsupported_media_type",
    "Cannot read the body: its Content-Type is not accepted here.",
    `Send ${accepted.join(" or ")}.`,
    { accepted },
  );
};
