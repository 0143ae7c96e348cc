/**
 * The kinds of error that are thrown. `ApiError` is a caller's mistake and becomes an HTTP answer.
 * `OperatorError` is for whoever starts a program. `InvariantError` is a fault of ours and names the invariant.
 * Other failures that are expected are returned, not thrown.
 */
import type { OwnedThing } from "./ids.ts";

/** One refused field: `path` is dotted (`events.0`, `url`, `cursor`), `message` says the rule. */
export interface FieldError {
  path: string;
  message: string;
}

interface Refusal {
  /** The HTTP status. */
  status: number;
  /** The same request may succeed later. */
  retryable?: true;
}

/** Every code of a refusal, but for those of a thing that is not found. A new code is a line here. */
export const REFUSALS = {
  invalid_request: { status: 400 },
  unauthenticated: { status: 401 },
  key_revoked: { status: 401 },
  key_expired: { status: 401 },
  permission_denied: { status: 403 },
  scope_denied: { status: 403 },
  key_scope_exceeded: { status: 403 },
  method_not_allowed: { status: 405 },
  idempotency_conflict: { status: 409 },
  already_applied: { status: 409 },
  event_id_conflict: { status: 409 },
  request_in_progress: { status: 409, retryable: true },
  invalid_state: { status: 409 },
  already_exists: { status: 409 },
  held_back: { status: 409, retryable: true },
  several_events: { status: 409 },
  cursor_expired: { status: 410 },
  payload_too_large: { status: 413 },
  unsupported_media_type: { status: 415 },
  webhook_limit_reached: { status: 422 },
  store_held: { status: 423 },
  rate_limited: { status: 429, retryable: true },
  storage_full: { status: 429, retryable: true },
  internal_error: { status: 500, retryable: true },
  unavailable: { status: 503, retryable: true },
} as const satisfies Record<string, Refusal>;

export type ApiErrorCode = keyof typeof REFUSALS | `${NotFoundThing}_not_found`;

export type NotFoundThing =
  | "webhook"
  | "tenant"
  | "tenant_deletion"
  | "payload_erasure"
  | "partner"
  | OwnedThing
  | "event"
  | "delivery"
  | "key"
  | "message"
  | "address"
  | "event_type"
  | "dead_letter"
  | "recovery"
  | "resend"
  | "alert_recipient"
  | "source"
  | "route"; // deno-fmt-ignore

/** A caller's mistake or a refusal. `routes/server/errors.ts` makes it the API's error body. */
export class ApiError extends Error {
  readonly status: number;
  readonly retryable: boolean;
  /** When a schema refused a payload: its property names. Any other part of a field's path may be data. */
  declare declaredNames?: ReadonlySet<string> | undefined;
  /** @param message "Cannot <do>: <what is in the way>"; `fix` is the way out. */
  constructor(
    readonly code: ApiErrorCode,
    message: string,
    readonly fix: string,
    readonly details?: Record<string, unknown>,
    readonly headers?: Record<string, string>,
  ) {
    super(message);
    const refusal: Refusal = REFUSALS[code as keyof typeof REFUSALS] ?? { status: 404 }; // `…_not_found`
    this.status = refusal.status;
    this.retryable = refusal.retryable ?? false;
  }
}

/** The code of an event that can never be accepted as it is, while its `event_id` is in the store. It holds back no other. */
export const ID_CONFLICT = "event_id_conflict";

export const SEND_AGAIN = "Correct the listed fields and retry.";

/** 400 with `details.errors[] = {path, message}`. */
export function invalidRequest(
  errors: FieldError[],
  fix = SEND_AGAIN,
): ApiError {
  const first = errors[0];
  const text = first ? `${first.path || "body"}: ${first.message}` : "the request is not valid";
  const stop = /[.?]$/.test(text) ? "" : ".";
  return new ApiError("invalid_request", `Cannot accept the request: ${text}${stop}`, fix, { errors });
}

/** 404: the same bytes whether the thing is missing or out of the key's reach. */
export function notFound(thing: NotFoundThing): ApiError {
  return new ApiError(
    `${thing}_not_found`,
    `Cannot find this ${thing.replace("_", " ")}.`,
    WAYS_TO_FIND[thing] ?? "Check the id and the key's scope.",
  );
}

const WAYS_TO_FIND: { readonly [thing in NotFoundThing]?: string } = {
  route: "Check the method and the path. /docs/api lists all.",
  event_type: "Check its name and its scope: a type belongs to the platform, a partner or one tenant.",
  tenant_deletion: "Use the ten_… id that the deletion returned.",
  tenant:
    "Check the id and the key's scope: a slug is not an id. Create a tenant with PUT /v1/tenants/{your id}.",
};

/** 409 `invalid_state`: the thing's present state does not allow this. */
export function invalidState(message: string, fix: string): ApiError {
  return new ApiError("invalid_state", message, fix);
}

/**
 * Something that whoever starts the service or a `pylota-webhooks` command can mend. The message says what is in the way
 * and what to do, so it is printed without a stack.
 */
export abstract class OperatorError extends Error {}

/** A broken invariant stops what is under way and names itself (docs/decisions/invariants.md). */
export class InvariantError extends Error {}

export function invariant(holds: unknown, name: string): asserts holds {
  if (!holds) throw new InvariantError(`Invariant ${name} does not hold`);
}

/** For `never` branches of unions. */
export function unreachable(value: never): never {
  throw new InvariantError(`Unreachable: ${JSON.stringify(value)}`);
}
