/** Checks code that is being saved: it must load, and its extra fields get warnings. */
import { type FieldError, invalidRequest } from "../../../lib/errors.ts";
import type { ResultField, Sandbox } from "../../../lib/runtime/ports.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { cleanText } from "../../../lib/text/text.ts";
import { shareKeyOfEndpoint } from "../model/share_key.ts";
import { type Run, runCodeNow } from "./output.ts";
import { ownCodeRefused } from "./own_code.ts";
import { isReadyCode } from "./ready.ts";
import { fieldWarnings, readFields, slipOf } from "./result_fields.ts";

/**
 * @param path of the request's field that holds the code
 * @throws ApiError 400, 503
 */
export async function checkCode(
  sandbox: Sandbox,
  run: Omit<Run, "envelope">,
  path: string,
): Promise<void> {
  const loaded = await runCodeNow(sandbox, { ...run, envelope: null });
  if ("refused" in loaded) throw ownCodeRefused(sandbox, path);
  if ("error" in loaded) throw invalidRequest([{ path, message: `does not load: ${loaded.error}` }]);
}

/** The fields that the code's text returns, and that have no effect. A busy sandbox gives none. */
export async function returnedFields(
  sandbox: Sandbox,
  endpoint: EndpointRow,
  code: string,
): Promise<ResultField[]> {
  const order = { code, event: null, maxBytes: 0, outline: true };
  const result = await sandbox.run(order, shareKeyOfEndpoint(endpoint), "people");
  return result.kind === "made" ? readFields(result.rest)?.ignored ?? [] : [];
}

/** Warnings about the fields that the code's text returns. The code is saved already, so a busy sandbox gives none. */
export async function codeWarnings(
  sandbox: Sandbox,
  endpoint: EndpointRow,
  code: string | null | undefined,
  path: string,
): Promise<FieldError[]> {
  if (!code || isReadyCode(code)) return [];
  const ignored = await returnedFields(sandbox, endpoint, code);
  const slips = ignored.flatMap((field) => slipOf(field) ?? []);
  if (!/body|cancel/.test(code)) {
    slips.push("The code names no body. Return { body: event.data } to send the payload.");
  }
  return [
    ...slips.map((slip) => `${slip} Events may wait until the code is corrected.`),
    ...fieldWarnings(ignored.filter((field) => slipOf(field) === null)),
  ].map((message) => ({ path, message: cleanText(message) }));
}
