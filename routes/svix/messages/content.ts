/** What a message's receivers get: its `payload` as it was written, or the text of `rawPayload`. */
import { Buffer } from "node:buffer";
import * as z from "zod";
import { ApiError, invalidRequest } from "../../../lib/errors.ts";
import { JsonText, membersOf } from "../../../lib/json/json.ts";
import { cuttingMs, read, readingMs } from "../../../lib/json/large.ts";
import { OpaqueJson } from "../../../lib/json/opaque_payload.ts";
import type { PayloadPlace } from "../../../lib/json/reader/payloads.ts";
import { MAX_ENVELOPE_BYTES } from "../../../lib/limits.ts";
import type { Budget } from "../../../lib/runtime/budget.ts";

/** The data of a message of Svix's API. The rest is for the envelope's other fields, with the longest type. */
export const MAX_PAYLOAD_BYTES = MAX_ENVELOPE_BYTES - 512;
export const MESSAGE_PAYLOAD: PayloadPlace = { level: 1, keys: ["payload", "data"], mayBeOpaque: true };
const JSON_TYPE = "application/json";
const MAX_MEDIA_TYPE_CHARS = 255;
/** `type/subtype`, and parameters in printable ASCII. It goes into a header as it is. */
const MEDIA_TYPE = /^[\w!#$%&'*+.^`|~-]+\/[\w!#$%&'*+.^`|~-]+(?: *;[\x20-\x7e]*)?$/;
const HEADERS_PATH = "transformationsParams.headers", RAW_PATH = "transformationsParams.rawPayload";

/** Its other members are input for Svix's transformations, which do not exist here. */
export const transformationsParams = z.looseObject({
  rawPayload: z.string().nullish(),
  headers: z.record(z.string(), z.string().nullable()).nullish(),
});
type Params = z.output<typeof transformationsParams>;

export interface Content {
  data: JsonText;
  /** Present when `data` is a string that is sent as plain text. */
  raw_type?: string;
}

/**
 * @param request the whole body. `data` is another name of `payload`, which Svix's open server accepts.
 * @throws ApiError 400 without a payload or with a header that cannot be sent; 413
 */
export async function contentOf(
  request: JsonText,
  params: Params | null | undefined,
  budget: Budget,
): Promise<Content> {
  const length = request.parsedChars;
  const { payload, type } = await budget.run(cuttingMs(length) + (params ? readingMs(length) : 0), () => {
    const members = membersOf(request)!, payload = members.get("payload") ?? members.get("data");
    if (payload === undefined || !payload.text.startsWith("{")) {
      throw invalidRequest([{ path: "payload", message: payload ? "must be an object" : "is required" }]);
    }
    return { payload, type: params?.headers ? mediaTypeOf(params.headers) : JSON_TYPE };
  });
  const raw = params?.rawPayload, sent = raw ?? payload.text;
  const json = type !== JSON_TYPE ? null : typeof raw === "string" ? await exactJson(raw, budget) : payload;
  const content = json && !(json instanceof OpaqueJson)
    ? { data: json }
    : { data: new JsonText(JSON.stringify(sent), sent), raw_type: type };
  const { text } = content.data;
  if (3 * text.length > MAX_PAYLOAD_BYTES && Buffer.byteLength(text) > MAX_PAYLOAD_BYTES) throw tooLarge();
  return content;
}

/**
 * The text as an event's data, which transformations can read. Null: its bytes would not survive that.
 * It is read in pieces, because `JSON.parse` cannot be interrupted (L1).
 */
async function exactJson(text: string, budget: Budget): Promise<JsonText | null> {
  if (text !== text.trim()) return null;
  let isLate = false;
  const tooSlow = (): ApiError => {
    isLate = true;
    return invalidRequest([{ path: RAW_PATH, message: "takes too long to read: it holds very many values" }]);
  };
  try {
    return new JsonText(text, await read(text, 1, (worstMs, work) => budget.run(worstMs, work, tooSlow)));
  } catch (error) {
    if (!isLate && error instanceof ApiError && error.code === "invalid_request") return null;
    throw error;
  }
}

function mediaTypeOf(headers: Record<string, string | null>): string {
  let type = JSON_TYPE;
  for (const [name, value] of Object.entries(headers)) {
    if (value === null) continue;
    if (name.toLowerCase() !== "content-type") {
      throw invalidRequest(
        [{ path: HEADERS_PATH, message: "may hold only content-type: set other headers on the endpoint" }],
      );
    }
    type = value.trim();
    if (type.length > MAX_MEDIA_TYPE_CHARS || !MEDIA_TYPE.test(type)) {
      const message =
        `must be a media type such as text/plain, of at most ${MAX_MEDIA_TYPE_CHARS} characters`;
      throw invalidRequest([{ path: `${HEADERS_PATH}.content-type`, message }]);
    }
  }
  return type;
}

const tooLarge = (): ApiError =>
  new ApiError(
    "payload_too_large",
    `Cannot accept the message: its payload is over ${MAX_PAYLOAD_BYTES} bytes.`,
    "Put the content elsewhere and refer to it.",
    { limit: MAX_PAYLOAD_BYTES },
  );
