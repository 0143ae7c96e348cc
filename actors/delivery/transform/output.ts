/** What an endpoint's code makes of an event. All that comes out of the sandbox is a stranger's, and is judged here. */
import { bareBody } from "../../../lib/bare_body.ts";
import { ApiError } from "../../../lib/errors.ts";
import {
  checkHeaders,
  type EndpointHeaders,
  normalHeaders,
  OUTPUT_LIMITS,
} from "../../../lib/http/endpoint_headers.ts";
import { MAX_CODE_ERROR_CHARS, MAX_ENVELOPE_BYTES, OUTPUT_MORE_BYTES } from "../../../lib/limits.ts";
import type { CodeResult, Sandbox } from "../../../lib/runtime/ports.ts";
import { quoteNumbers } from "../../../lib/runtime/sandbox/numbers/json_numbers.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { cleanLine, cleanText } from "../../../lib/text.ts";
import { shareKeyOfEndpoint } from "../model/share_key.ts";
import { encodeBody, JSON_TYPE } from "./body.ts";
import { refusedBy } from "./own_code.ts";
import { readFields } from "./result_fields.ts";

/** What is sent in place of the envelope. */
export interface Output {
  /** With `content-type`, unless that is `application/json`. */
  headers: EndpointHeaders;
  body: Uint8Array<ArrayBuffer>;
}

/** `error` is the code's own fault, in words. It may repeat the event. */
export type Made = Output | Skipped | { error: string; refused?: true | undefined };

/** The code returned `cancel: true`. */
export interface Skipped {
  skipped: true;
}

export interface Run {
  endpoint: EndpointRow;
  code: string;
  /** Null: the code is only loaded. */
  envelope: Uint8Array | null;
  /** The event's `raw_type`. */
  rawType?: string | undefined;
  /** An earlier release stored the code (`result_fields.ts`). */
  lenient?: boolean;
  /** Gets what the code writes to `console`. Absent: that is dropped in the sandbox (P1). */
  onLogs?(lines: string[]): void;
}

/** @param line among the tenant's own, whose turn it takes @returns null when the sandbox had no time for it (D4) */
export async function runCode(
  sandbox: Sandbox,
  run: Run,
  line: string = run.endpoint.id,
): Promise<Made | null> {
  const { endpoint, code, envelope, lenient = false, onLogs } = run;
  const maxBytes = Math.min(MAX_ENVELOPE_BYTES, 2 * (envelope?.length ?? 0) + OUTPUT_MORE_BYTES);
  const event = envelope && new TextDecoder().decode(envelope);
  const order = {
    code,
    event,
    maxBytes,
    lenient,
    bare: endpoint.body === "data",
    logs: onLogs !== undefined,
  };
  const result = await sandbox.run(order, shareKeyOfEndpoint(endpoint), line);
  if (result.kind === "busy") return null;
  if (result.kind === "refused") return refusedBy(sandbox);
  onLogs?.((result.logs ?? []).map(cleanText));
  const made = result.kind === "failed" ? result : judged(result, run, maxBytes);
  return "error" in made ? { error: cleanLine(made.error, 2 * MAX_CODE_ERROR_CHARS) } : made;
}

/**
 * The same for somebody who waits for the answer. People have a line of their own, so a backlog keeps nobody from mending its cause.
 * @throws ApiError 503
 */
export async function runCodeNow(sandbox: Sandbox, run: Run): Promise<Made> {
  const made = await runCode(sandbox, run, "people") ?? await runCode(sandbox, run, "people");
  if (made !== null) return made;
  throw new ApiError(
    "unavailable",
    "Cannot run the code now: the sandbox is busy.",
    "Try again in a moment.",
  );
}

function judged(
  result: CodeResult & { kind: "made" },
  { endpoint, envelope, rawType, lenient = false }: Run,
  maxBytes: number,
): Made {
  const fields = readFields(result.rest ?? '{"fields":[]}', endpoint.url, lenient);
  if ("error" in fields) return fields;
  if (fields.cancel) return { skipped: true };
  if (result.body === "") {
    return {
      error: "The function must return { body } or { cancel: true }. " +
        "Its body is undefined; the event's payload is event.data.",
    };
  }

  if (!result.headers.startsWith("{")) {
    return { error: "The headers must be an object whose values are strings." };
  }
  const given = Object.entries<string>(JSON.parse(quoteNumbers(result.headers)));
  const [wrong] = given.find(([, value]) => typeof value !== "string") ?? [];
  if (wrong !== undefined) {
    return { error: `The header "${wrong.slice(0, 64)}" must be a string or a finite number.` };
  }
  const { types = [], others = [] } = Object.groupBy(
    given,
    ([name]) => name.toLowerCase() === "content-type" ? "types" : "others",
  );
  const headers = Object.fromEntries(others), [fault] = checkHeaders(headers, OUTPUT_LIMITS);
  if (fault) return { error: `${fault.path}: ${fault.message}.` };

  const named = [fields.contentType, ...types.map(([, value]) => value)].filter((type) => type !== null);
  if (new Set(named.map((type) => type.toLowerCase())).size > 1) {
    return { error: 'The content type is given twice, with different values. Keep only "contentType".' };
  }
  const isAsProduced = fields.unchanged && endpoint.body === "data" && envelope !== null &&
    (named[0] ?? JSON_TYPE) === JSON_TYPE;
  let encoded = isAsProduced
    ? { body: bareBody(envelope.slice(), rawType), contentType: named[0] ?? rawType ?? JSON_TYPE }
    : encodeBody(result.body, named[0] ?? null, fields.encoding);
  // In an earlier release's code, a `contentType` that does not fit is just another extra field.
  if ("error" in encoded && lenient && types.length === 0) {
    encoded = encodeBody(result.body, null, fields.encoding);
  }
  if ("error" in encoded) return encoded;
  const { body, contentType } = encoded;
  if (body.length > maxBytes) return { error: `The body is over ${maxBytes} bytes.` };
  if (contentType !== JSON_TYPE) headers["content-type"] = contentType;
  return { headers: normalHeaders(headers), body };
}
