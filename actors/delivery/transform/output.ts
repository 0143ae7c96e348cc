/** What an endpoint's code makes of an event. All that comes out of the sandbox is a stranger's, and is judged here. */
import { bareBody } from "../../../lib/events/bare_body.ts";
import { kindOf } from "../../../lib/destinations/kinds.ts";
import { reviewOutput } from "../../../lib/destinations/message_limits.ts";
import { ApiError } from "../../../lib/errors.ts";
import {
  checkHeaders,
  normalHeaders,
  OUTPUT_LIMITS,
  spellingsOf,
} from "../../../lib/http/endpoint_headers.ts";
import { MAX_ENVELOPE_BYTES } from "../../../lib/limits.ts";
import type { CodeOrder, CodeResult, Sandbox } from "../../../lib/runtime/ports.ts";
import { MAX_CODE_ERROR_CHARS } from "../../../lib/runtime/sandbox/limits.ts";
import { quoteNumbers } from "../../../lib/runtime/sandbox/numbers/json_numbers.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { cleanLine, cleanText } from "../../../lib/text/text.ts";
import { shareKeyOfEndpoint } from "../model/share_key.ts";
import { encodeBody, JSON_TYPE } from "./body.ts";
import type { Made } from "./made.ts";
import { refusedBy } from "./own_code.ts";
import { fieldWarnings, missingBody, readFields, slipOf } from "./result_fields.ts";

/** A body may have twice the size of its event, and this. */
const OUTPUT_MORE_BYTES = 16_384;

export interface Run {
  endpoint: EndpointRow;
  code: string;
  /** Null: the code is only loaded. */
  envelope: Uint8Array | null;
  /** The event's `raw_type`. */
  rawType?: string | undefined;
  /** Gets what the code writes to `console`. Absent: that is dropped in the sandbox (P1). */
  onLogs?(lines: string[]): void;
  /** Gets sentences about what the run ignored. They may repeat the event. */
  onWarnings?(warnings: string[]): void;
}

/** @param line among the tenant's own, whose turn it takes @returns null when the sandbox had no time for it (D4) */
export async function runCode(
  sandbox: Sandbox,
  run: Run,
  line: string = run.endpoint.id,
): Promise<Made | null> {
  const { endpoint, code, envelope, onLogs } = run;
  const maxBytes = Math.min(MAX_ENVELOPE_BYTES, 2 * (envelope?.length ?? 0) + OUTPUT_MORE_BYTES);
  const event = envelope && new TextDecoder().decode(envelope);
  const order = {
    code,
    event,
    maxBytes,
    bare: endpoint.body === "data",
    logs: onLogs !== undefined,
  };
  let result = await sandbox.run(order, shareKeyOfEndpoint(endpoint), line);
  if (mayNeedFallback(order, result)) {
    const second = await sandbox.run({ ...order, fallback: true }, shareKeyOfEndpoint(endpoint), line);
    if (second.kind === "busy") return null;
    if (second.kind === "made" && result.kind === "failed") {
      run.onWarnings?.([`The code works only if numbers lose their spelling. ${result.error}`]);
    }
    if (second.kind === "made" || second.kind === "failed") result = second;
  }
  if (result.kind === "busy") return null;
  if (result.kind === "refused") return refusedBy(sandbox);
  onLogs?.((result.logs ?? []).map(cleanText));
  const made = result.kind === "failed" ? result : judged(result, run, order);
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

/** A number that JavaScript would print in another way, such as `10.0` or `1e3`. */
const RESPELT_NUMBER = /(\.\d{0,30}0|\de[+-]?\d{1,3})[\s,\]}]/i;

/** Whether the code threw or gave no body, possibly because a number has kept its spelling. */
function mayNeedFallback({ event }: CodeOrder, result: CodeResult): boolean {
  const hasFailed = result.kind === "failed"
    ? /^\w*Error: /.test(result.error)
    : result.kind === "made" && result.body === "" && !readFields(result.rest)?.cancel;
  return hasFailed && RESPELT_NUMBER.test(event ?? "");
}

function judged(
  result: CodeResult & { kind: "made" },
  { endpoint, envelope, rawType, onWarnings }: Run,
  { event, maxBytes }: CodeOrder,
): Made {
  const fields = readFields(result.rest);
  if (fields === null) return { error: "The function must return a plain object." };
  if (fields.cancel) return { skipped: true };
  for (const field of fields.ignored) {
    const error = slipOf(field);
    if (error !== null) return { error };
  }
  if (result.body === "") return { error: missingBody(fields.ignored) };
  onWarnings?.(fieldWarnings(fields.ignored));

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
  const headers = Object.fromEntries(others);
  const [fault] = checkHeaders(headers, kindOf(endpoint).configuration?.attributes.values, OUTPUT_LIMITS);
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
  // A `contentType` that does not fit is just another extra field if it is a value of the event, or asks for JSON anyway.
  const isExtra = (type: string): boolean =>
    type.startsWith(JSON_TYPE) && fields.encoding === undefined ||
    event!.includes(JSON.stringify(type));
  if ("error" in encoded && types.length === 0 && isExtra(named[0] ?? "")) {
    onWarnings?.([`The result's "contentType" is ignored. ${encoded.error}`]);
    encoded = encodeBody(result.body, null, fields.encoding);
  }
  if ("error" in encoded) return encoded;
  const { body, contentType } = encoded;
  if (body.length > maxBytes) return { error: `The body is over ${maxBytes} bytes.` };
  if (contentType !== JSON_TYPE) headers["content-type"] = contentType;
  const spellings = spellingsOf(given.map(([name]) => name));
  const output = { headers: normalHeaders(headers), body, ...spellings.length > 0 && { spellings } };
  if (envelope === null) return output;
  const reviewed = reviewOutput(endpoint, output);
  if ("error" in reviewed) return reviewed;
  onWarnings?.(reviewed.warnings);
  return output;
}
