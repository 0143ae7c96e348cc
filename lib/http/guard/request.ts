/** What goes into `GuardedHttp.send`, and what comes out. */
import type { EndpointId } from "../../ids.ts";
import type { AnswerBody, DialRequest, DialResponse, TlsIdentity } from "../../runtime/ports.ts";
import type { FailedAddress, Timing } from "../../store/rows/attempts.ts";
import type { Outcome } from "../outcome.ts";
import type { ControlHeader } from "../dial_result.ts";

/** What a response to a request to `url` means. @param now Unix ms */
export type ReadResponse = (response: DialResponse, url: URL, now: number) => Outcome;

export interface SendRequest {
  url: string;
  /** Default: POST. */
  method?: DialRequest["method"];
  /** In place of the path and the query of `url`. It begins with a slash. The origin that is checked is the one dialled (D3). */
  path?: string;
  /** `host` and `x-forwarded-proto` are refused, except for an internal target. */
  headers: Record<string, string>;
  /** The guard moves `headers.host` here, for the dialer. */
  host?: string | undefined;
  /** As in a `DialRequest`. */
  spellings?: readonly string[] | undefined;
  body: Uint8Array;
  /** The attempt's deadline. Default: `DEADLINE_MS`. */
  timeoutMs?: number | undefined;
  tls?: TlsIdentity | undefined;
  /** A platform key set the URL: it may lead into `allowedNetworks`. */
  trusted?: boolean;
  /** The endpoint may use `PM_INTERNAL_TARGETS`, whoever set its URL. */
  mayBeInternal?: boolean | undefined;
  /** Whose URL it is, for the log. */
  endpoint?: EndpointId;
  /** A success also tells what was `seen` of it. */
  inspect?: boolean;
  /** The same for a delivery, as in a `DialRequest`. */
  keepsSuccess?: boolean;
  /** A header that is needed of every response, also of a success. */
  readHeader?: ControlHeader | undefined;
  /** As in a `DialRequest`. */
  maxBodyBytes?: number;
  reuse?: DialRequest["reuse"];
  /** Default: the status alone decides. */
  readResponse?: ReadResponse;
  /** Asked after the look-up, and before each further address: whether the request is still to be made (D2). False: `ours`, `withdrawn`. */
  wanted?(): Promise<boolean>;
}

/** The outcome's reason when `wanted` said no. */
export const WITHDRAWN = "withdrawn";
/** The outcome's reason when our own address has the same TLS fault. */
export const TLS_FAILS = "tls_fails";
/** The outcome's reason when this process stood still for so long that no answer could reach it in time. */
export const STOOD_STILL = "stood_still";
/** The outcome's reason when this machine has no route to any address of the host. */
export const NO_ROUTE = "no_route";
/** The outcome's reason when the platform that makes the requests has failed. */
export const PLATFORM_FAULT = "platform_fault";

/** The outcome's reason when a service with a trusted clock has refused the time of a signature. */
export const CLOCK_SKEW = "clock_skew";

export interface Sent {
  outcome: Outcome;
  durationMs: number;
  /** When there was an answer. */
  responseBody?: AnswerBody;
  /** The value of `readHeader`, if the response has it. It is not redacted, so it is never shown. */
  header?: string | undefined;
  /** Of a failure, and of a success that is inspected. */
  seen?: Seen;
  /** There was no OAuth2 token: `responseBody` and `seen` are of this request to the token server. */
  tokenRequest?: { url: string; status: number | null };
}

/** What is known of a request beside its outcome. */
export interface Seen {
  /** The address that was dialled. Null: none. */
  address: string | null;
  /** The other addresses that were dialled, and got no byte of the request. Absent: none. */
  failedAddresses?: FailedAddress[];
  timing: Timing;
  /** Some headers of the answer. Null: there was none. */
  headers: Record<string, string> | null;
}
