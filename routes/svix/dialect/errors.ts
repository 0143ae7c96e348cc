/**
 * Errors in the forms of Svix's API. Programs branch on the codes `not_found`, `conflict` and `event_type_exists`.
 *
 *   404 {"code": "not_found", "detail": "Cannot find this application."}
 *   422 {"detail": [{"loc": ["body", "url"], "msg": "must be an https URL", "type": "value_error"}]}
 */
import {
  ApiError,
  type ApiErrorCode,
  type FieldError,
  invalidRequest,
  SEND_AGAIN,
} from "../../../lib/errors.ts";
import { asApiError, type ErrorAnswer } from "../../server/errors.ts";
import type { Route } from "../../server/table.ts";

/** An error with a status and code of Svix's API that none of ours translates to. */
class SvixError extends ApiError {
  constructor(readonly svixStatus: number, readonly svixCode: string, detail: string) {
    super("invalid_state", detail, "");
  }
}

export const svixError = (status: number, code: string, detail: string): ApiError =>
  new SvixError(status, code, detail);

const CODE_BY_STATUS: Record<number, string> = {
  401: "authentication_failed",
  403: "insufficient access",
  404: "not_found",
  409: "conflict",
  413: "payload_too_large",
  429: "rate_limit",
  500: "server_error",
  503: "server_error",
};

/** Our words for what is missing name our own routes and terms. */
const MISSING: Partial<Record<ApiErrorCode, string>> = {
  tenant_not_found: "application",
  webhook_not_found: "endpoint",
  event_not_found: "message",
  delivery_not_found: "attempt",
};

/** The names that Svix's API has for the parameters in our paths. */
const PATH_NAMES: Record<string, string> = { tenant_id: "app_id", name: "event_type_name" };

export function svixErrorAnswer(thrown: unknown, requestId: string, row: Route | null): ErrorAnswer {
  const error = asApiError(thrown);
  const { status, body } = translate(error, requestId, row);
  const code = error instanceof SvixError ? error.svixCode : error.code;
  return { status, code, headers: error.headers ?? {}, body: JSON.stringify(body) };
}

function translate(error: ApiError, requestId: string, row: Route | null): { status: number; body: unknown } {
  if (error instanceof SvixError) {
    return { status: error.svixStatus, body: { code: error.svixCode, detail: error.message } };
  }
  // Without a row the request itself is malformed, which is a 400.
  if (error.code === "invalid_request" && row !== null) {
    const errors = fieldErrorsOf(error) ?? [{ path: "body", message: error.message }];
    const fix = error.fix === SEND_AGAIN ? "" : `. ${error.fix}`;
    const detail = errors.map(({ path, message }) => ({
      loc: locationOf(path, row),
      msg: fix === "" ? message : message.replace(/\.$/, "") + fix,
      type: "value_error",
    }));
    return { status: 422, body: { detail } };
  }
  // Typed SDKs read every 422 as a list of fields.
  const status = error.status === 422 ? 400 : error.status, missing = MISSING[error.code];
  const text = missing ? `Cannot find this ${missing}.` : `${error.message} ${error.fix}`;
  const detail = status >= 500 ? `${text} Request id: ${requestId}` : text;
  return { status, body: { code: CODE_BY_STATUS[status] ?? "generic_error", detail } };
}

const fieldErrorsOf = (error: ApiError): FieldError[] | undefined =>
  error.details?.errors as FieldError[] | undefined;

/** Begins the path of a query name that its row does not declare. */
export const IN_QUERY = "?";

function locationOf(path: string, row: Route | null): string[] {
  if (path.startsWith(IN_QUERY)) return ["query", path.slice(IN_QUERY.length)];
  const parts = path === "" || path === "body" ? [] : path.split("."), [first = ""] = parts;
  if (path.toLowerCase() === "idempotency-key") return ["header", "idempotency-key"];
  if (row !== null && Object.hasOwn(row.params, first)) return ["path", PATH_NAMES[first] ?? first];
  return [row !== null && Object.hasOwn(row.query, first) ? "query" : "body", ...parts];
}

/**
 * Runs `work`, and gives the fields in its 400 the names that the request has.
 * @param names ours to Svix's, for the first part of a path
 */
export async function renamingFields<T>(names: Record<string, string>, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    const errors = error instanceof ApiError && error.code === "invalid_request" && fieldErrorsOf(error);
    if (!errors) throw error;
    const rename = (name: string): string => Object.hasOwn(names, name) ? names[name]! : name;
    const renamed = invalidRequest(
      errors.map(({ path, message }) => ({ path: path.replace(/^[^.]+/, rename), message })),
      error.fix,
    );
    throw Object.assign(renamed, { declaredNames: error.declaredNames });
  }
}
