/** What an endpoint's code makes of an event. All that comes out of the sandbox is a stranger's, and is judged here. */
import { ApiError } from "../../../lib/errors.ts";
import { checkHeaders, type EndpointHeaders, normalHeaders } from "../../../lib/http/endpoint_headers.ts";
import { MAX_CODE_ERROR_CHARS, MAX_ENVELOPE_BYTES, OUTPUT_MORE_BYTES } from "../../../lib/limits.ts";
import type { Sandbox } from "../../../lib/runtime/ports.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { cleanLine } from "../../../lib/text.ts";
import { shareKeyOfEndpoint } from "../model/share_key.ts";

/** What is sent in place of the envelope. */
export interface Output {
  headers: EndpointHeaders;
  body: Uint8Array<ArrayBuffer>;
}

/** `error` is the code's own fault, in words. It may repeat the event. */
export type Made = Output | { error: string };

export interface Run {
  endpoint: EndpointRow;
  code: string;
  /** Null: the code is only loaded. */
  envelope: Uint8Array | null;
}

/** @param line among the tenant's own, whose turn it takes @returns null when the sandbox had no time for it (D4) */
export async function runCode(
  sandbox: Sandbox,
  run: Run,
  line: string = run.endpoint.id,
): Promise<Made | null> {
  const { endpoint, code, envelope } = run;
  const maxBytes = Math.min(MAX_ENVELOPE_BYTES, 2 * (envelope?.length ?? 0) + OUTPUT_MORE_BYTES);
  const event = envelope && new TextDecoder().decode(envelope);
  const result = await sandbox.run({ code, event, maxBytes }, shareKeyOfEndpoint(endpoint), line);
  if (result.kind === "busy") return null;
  const made = result.kind === "failed" ? result : judged(result, maxBytes);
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

function judged(json: { headers: string; body: string }, maxBytes: number): Made {
  const body = new TextEncoder().encode(json.body.startsWith('"') ? JSON.parse(json.body) : json.body);
  if (body.length > maxBytes) return { error: `The body is over ${maxBytes} bytes.` };
  const headers = json.headers.startsWith("{") ? JSON.parse(json.headers) : null;
  if (headers === null || Object.values(headers).some((value) => typeof value !== "string")) {
    return { error: "The headers must be an object whose values are strings." };
  }
  const [fault] = checkHeaders(headers);
  return fault ? { error: `${fault.path}: ${fault.message}.` } : { headers: normalHeaders(headers), body };
}
