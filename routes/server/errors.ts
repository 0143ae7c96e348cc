/**
 * Turns whatever was thrown into an error answer. A caller's mistake carries its own text. A store that takes
 * no writes is `unavailable`. Anything else is `internal_error` and tells nothing of the inside.
 */
import { ApiError, InvariantError } from "../../lib/errors.ts";
import { codeOf, storeFault } from "../../lib/store/faults/store_fault.ts";
import { damagedRow, DamagedRowError, isDamagedPage } from "../../lib/store/damage/damaged_row.ts";

/** Headers and body of an error answer. */
export interface ErrorAnswer {
  status: number;
  code: string;
  headers: Record<string, string>;
  body: string;
}

/** `{ "error": { code, message, retryable, fix, request_id, details } }`. */
export function errorAnswer(thrown: unknown, requestId: string): ErrorAnswer {
  const error = asApiError(thrown);
  const { code, message, retryable, fix, details } = shownError(error);
  const body = { error: { code, message, retryable, fix, request_id: requestId, details } };
  return { status: error.status, code: error.code, headers: error.headers ?? {}, body: JSON.stringify(body) };
}

export const asApiError = (thrown: unknown): ApiError =>
  thrown instanceof ApiError
    ? thrown
    : thrown instanceof DamagedRowError || isDamagedPage(thrown)
    ? damagedRow()
    : storeFault(thrown) !== null
    ? unavailable()
    : internal();

/** A refusal as answers show it. */
export const shownError = ({ code, message, retryable, fix, details = {} }: ApiError) => ({
  code,
  message,
  retryable,
  fix,
  details,
});

const internal = () =>
  new ApiError(
    "internal_error",
    "Cannot complete the request: an internal error occurred.",
    "Retry in a moment. If it persists, report the request id.",
  );

/**
 * The store takes no writes now: its disk is full, another process holds the file, or a remote one refuses
 * calls.
 */
export const unavailable = (): ApiError =>
  new ApiError(
    "unavailable",
    "Cannot complete the request: the store accepts no writes now.",
    "Retry in a moment. If it persists, the operator should check the store.",
    undefined,
    { "retry-after": "1" },
  );

/** @param allow the methods of the path: `GET, HEAD` */
export const methodNotAllowed = (allow: string): ApiError =>
  new ApiError(
    "method_not_allowed",
    "Cannot use this method here.",
    `Use one of: ${allow}.`,
    { allow: allow.split(", ") },
    { allow },
  );

/**
 * What the log says of a thrown value: its class and place. Its message may quote
 * content, so it is left out (P1).
 */
export function faultOf(thrown: unknown): { error: string; at: string } {
  if (!(thrown instanceof Error)) return { error: typeof thrown, at: "" };
  const frame = thrown.stack?.split("\n").find((line) => line.startsWith("    at ")) ?? "";
  const place = frame.match(/([\w.-]+\.[jt]s:\d+:\d+)\)?$/)?.[1] ?? "";
  const name = thrown instanceof InvariantError ? "InvariantError" : thrown.constructor.name;
  return { error: storeFault(thrown) === null ? name : codeOf(thrown), at: place };
}
