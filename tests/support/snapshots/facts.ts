/** What the store of a snapshot held when it was made. A test drains it and compares. */
import { createHash } from "node:crypto";
import type { EndpointId, TenantId } from "../../../lib/ids.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";

export const digestOf = (type: { schemaText: string; exampleText: string }): string =>
  createHash("sha256").update(`${type.schemaText}\n${type.exampleText}`).digest("hex");

export interface Facts {
  release: string;
  /** Unix ms at which the snapshot was taken. */
  now: number;
  /** Secrets that verify a delivery to a URL; the older one of an overlap is second. */
  secrets: Record<string, string[]>;
  /** Static headers a URL's deliveries carry. */
  headers: Record<string, Record<string, string>>;
  /** An API key, and the pepper it was hashed under, in base64. */
  apiKey: { text: string; pepper: string };
  partner: string;
  tenant: string;
  owner: { kind: "custom"; tenant: string; id: string; sequence: number };
  /** A deterministic id the owner has appended, and its sequence. */
  seen: { id: string; sequence: number };
  /** Events each URL still has to get: not fanned out yet, in flight, to be retried, or parked. */
  owed: Record<string, string[]>;
  /** Those of them that are parked until the partner is active again. */
  held: string[];
  /** The attempt a URL's event waits for, when it has failed before. */
  retried: { url: string; event: string; attempt: number }[];
  /** Events each URL has had: never sent again but by replay. */
  had: Record<string, string[]>;
  deadLetter: { id: string; url: string; event: string };
  /**
   * The envelope of each event that was sent, by its id. Later attempts must send the same (O3). "" for a
   * long one.
   */
  bodies: Record<string, string>;
  /**
   * From 0.6.0: types that need store format 4. Each has the SHA-256 of its schema's and
   * example's text, and data that its schema refuses.
   */
  types?: { tenant: string; name: string; sha256: string; refused: unknown }[];
  /** From 0.7.0: endpoints in the forms of store format 5. They are in none of the lists above. */
  receivers?: ReceiverFacts[];
  /** From 0.8.0: the forms of store format 6. Their endpoints are in none of the lists above. */
  application?: ApplicationFacts;
  /** From 0.9.0: the forms of store format 7. Their endpoints are in none of the lists above. */
  outages?: OutageFacts;
  /** From 0.13.0: a platform key, a source's URL, and an event in a form of store format 9 for each endpoint. */
  extras?: { key: string; url: string; delivered: Record<string, string> };
  /** From 0.15.0: a platform key, a source's URL, and an event of low priority with its idempotency key and endpoint. */
  format10?: { key: string; url: string; requestKey: string; event: string; endpoint: string };
  /** From 0.16.0: a platform key, an event with its envelope and endpoints, and a source's batch. */
  format11?: {
    key: string;
    event: string;
    envelope: string;
    /** Those of the endpoint `rotated`, the newest first. The second expires after a day, and the third after a week. */
    secrets: string[];
    endpoints: Record<"rotated" | "pinned" | "corrected" | "plain", string>;
    batch: { event: string; handler: string };
  };
}

/** An endpoint that is back after an outage. `waiting`: its events whose scheduled retry is hours away. */
export interface WaitingFacts {
  id: EndpointId;
  url: string;
  /** Of all its events. */
  owner: string;
  waiting: string[];
}

/** A tenant whose endpoints had outages. */
export interface OutageFacts {
  tenant: TenantId;
  /** A platform key. */
  key: string;
  catchingUp: WaitingFacts;
  /** An event of `catchingUp` whose early attempt failed. It is not in `waiting`, and keeps its schedule. */
  failedEarly: string;
  /** It has `catch_up: false`. */
  keepsSchedule: WaitingFacts;
  /** An attempt that shares another's response, and the headers that it shows. */
  requestIds: { path: string; headers: Record<string, string> };
  /** A console page, and the text of the last finished day in each of its charts. */
  chart: { path: string; yesterday: Record<string, string> };
  /** A failing endpoint whose alert is queued. `link` confirms the second address. */
  alerts: { endpoint: EndpointId; url: string; confirmed: string; unconfirmed: string; link: string };
  /** An owner's erasure that has erased nothing yet. Its payloads have `text` in them. */
  erasure: { id: string; text: string; events: number };
}

/** An application of `/api/v1`, and the tenants that were deleted beside it. */
export interface ApplicationFacts {
  uid: string;
  /** A platform key, an application token and an unused portal link. */
  key: string;
  token: string;
  link: string;
  secret: string;
  /** The responses to GET requests, by their path. */
  shown: Record<string, unknown>;
  /** The requests that each URL still has to get. */
  owed: Record<string, { id: string; body: string; contentType: string }[]>;
  /** Requests under an idempotency key, and the id in their first response. */
  repeats: { path: string; body: object; idempotencyKey: string; id: string }[];
  /** A message whose payload is erased an hour after it was sent. */
  expiring: string;
  /** Their deletions are not complete. */
  deleted: { id: string; name: string }[];
}

export const attemptFacts = ({ event_id, status, error, cause, exchange }: AttemptRow) => ({
  event_id,
  status,
  error,
  cause: cause ?? null,
  failed_addresses: exchange?.failed_addresses ?? [],
});

/** An endpoint, and what its settings make of each request. */
export interface ReceiverFacts {
  name: string;
  id: string;
  url: string;
  tenant: string;
  attempts: ReturnType<typeof attemptFacts>[];
  /** The body of each event that waits for a retry, by its id. */
  owed: Record<string, string>;
  /** Unix ms before which no retry is sent. With `gapMs` or `holdsNewEvents`, nor is a new event. */
  notBefore?: number;
  holdsNewEvents?: boolean;
  /** The least time between two requests. */
  gapMs?: number;
  headers?: Record<string, string>;
  /** The request for its OAuth2 token, and the token that the test's server gives. */
  token?: { url: string; authorization: string; form: Record<string, string>; value: string };
  /** PEM. */
  tls?: { certificate: string; ca: string };
  timeoutMs?: number;
  /** A status outside 2xx that counts as delivered. */
  status?: number;
  /** Seconds between attempts. */
  schedule?: number[];
  integration?: string;
  /** Part of what its code makes of the data `{ n: 2 }`, and data that it skips. */
  bodyHas?: string;
  skips?: object;
}
