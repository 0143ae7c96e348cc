/** What a message's receivers get: its `payload` as it was written, or the text of `rawPayload`. */
import { Buffer } from "node:buffer";
import * as z from "zod";
import { ApiError, invalidRequest } from "../../../lib/errors.ts";
import { JsonText, membersOf, readValue } from "../../../lib/json.ts";
import { MAX_PAYLOAD_BYTES } from "../../../lib/limits.ts";

const JSON_TYPE = "application/json";
const MAX_MEDIA_TYPE_CHARS = 255;
/** `type/subtype`, and parameters in printable ASCII. It goes into a header as it is. */
const MEDIA_TYPE = /^[\w!#$%&'*+.^`|~-]+\/[\w!#$%&'*+.^`|~-]+(?: *;[\x20-\x7e]*)?$/;
const HEADERS_PATH = "transformationsParams.headers";

/** Its other members are input for Svix's transformations, which do not exist here. */
export const transformationsParams = z.object({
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
export function contentOf(request: JsonText, params: Params | null | undefined): Content {
  const members = membersOf(request)!, payload = members.get("payload") ?? members.get("data");
  if (payload === undefined || !payload.text.startsWith("{")) {
    throw invalidRequest([{ path: "payload", message: payload ? "must be an object" : "is required" }]);
  }
  const content = params ? withParams(payload, params) : { data: payload };
  const { text } = content.data;
  if (3 * text.length > MAX_PAYLOAD_BYTES && Buffer.byteLength(text) > MAX_PAYLOAD_BYTES) throw tooLarge();
  return content;
}

function withParams(payload: JsonText, { rawPayload, headers }: Params): Content {
  const type = mediaTypeOf(headers ?? {}), text = rawPayload ?? payload.text;
  const json = type !== JSON_TYPE ? null : typeof rawPayload === "string" ? exactJson(rawPayload) : payload;
  return json ? { data: json } : { data: new JsonText(JSON.stringify(text), text), raw_type: type };
}

/** The text as an event's data, which filters and transformations can read. Null: its bytes would not survive that. */
function exactJson(text: string): JsonText | null {
  if (text !== text.trim()) return null;
  try {
    return new JsonText(text, readValue(text, 1));
  } catch (error) {
    if (error instanceof ApiError) return null;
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
