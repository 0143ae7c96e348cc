/** What a webhook carries. `Data` is the type of its `data`. */
export interface WebhookEvent<Data = unknown, Type extends string = string> {
  /** The same on every attempt and replay: whoever has seen it already may ignore the event. */
  id: string;
  /** Such as `order.paid`. */
  type: Type;
  api_version: string;
  /** RFC 3339. */
  occurred_at: string;
  tenant_id: string | null;
  identity_id: string | null;
  /** What the event is about, such as an order. Null: the event has no owner. */
  owner: string | null;
  /** Counts the events of one owner. Null for an event without an owner. */
  sequence: number | null;
  /** Present in a test event, whose data is an example. Do not act on it. */
  test?: true;
  data: Data;
}

/** What the headers say about a body that is the data alone (`body: "data"`). */
export interface BareEvent {
  /** The same on every attempt and replay. */
  id: string;
  /** Such as `order.paid`. The signature does not cover it. */
  type: string;
  /** Present in a test event, which a handler gets only with `handleTests`. */
  test?: true;
}

export type VerificationCode =
  | "malformed_secret"
  | "malformed_signature"
  | "malformed_timestamp"
  | "missing_header"
  | "no_usable_signature"
  | "not_json"
  | "parsed_body"
  | "signature_mismatch"
  | "too_large"
  | "too_many_signatures"
  | "too_new"
  | "too_old";

/** The request is not a webhook that was signed with this secret, or cannot be checked. The message says why. */
export class VerificationError extends Error {
  constructor(code: VerificationCode, reason: string);
  readonly code: VerificationCode;
}

/** A request's headers: `Headers`, Node's `request.headers`, or a plain object. */
export type HeadersGiven =
  | { get(name: string): string | null }
  | Readonly<Record<string, string | readonly string[] | undefined>>;

export interface VerifyOptions {
  /** Your endpoint's id (`whk_…`), from your configuration. With it a public key checks `v2a` instead of `v1a`. */
  endpointId?: string | undefined;
  /** How far the signature's time may be from now. Default: 300. A message from a queue or a bucket needs more. */
  toleranceSeconds?: number | undefined;
}

export interface AdapterOptions extends VerifyOptions {
  /** Whether the handler also gets test events, which have `test: true`. Default: they are only acknowledged. */
  handleTests?: boolean | undefined;
}

/**
 * Endpoint verification: respond to a request that has the header `webhook-challenge` with 204 and this value in
 * `webhook-challenge-response`, and do not process its body. The adapters do so by themselves.
 *
 * @param secret the endpoint's signing secret, or its public key together with `endpointId`
 * @throws VerificationError
 */
export function challengeResponse(
  secret: string | undefined,
  challenge: string,
  options?: VerifyOptions,
): Promise<string>;

/**
 * Checks who sent a webhook, and returns its event. At an endpoint with `body: "data"` that is the data alone:
 * give its type as `Event`, and read the event's type from the header `webhook-event-type`.
 * It also returns test events, so check `test`, or the header `webhook-test` if the body is not the envelope.
 *
 * @param secret the endpoint's signing secret (`whsec_…`, checks `v1`) or its public key (`whpk_…`, checks `v2a` or `v1a`)
 * @param headers with the three `webhook-*` headers, or else the three `svix-*` headers
 * @param rawBody the body's exact text or bytes, not what a framework parsed
 * @throws VerificationError
 */
export function verify<Event = WebhookEvent>(
  secret: string | undefined,
  headers: HeadersGiven,
  rawBody: string | Uint8Array | ArrayBuffer | Promise<string | Uint8Array | ArrayBuffer>,
  options?: VerifyOptions,
): Promise<Event>;
