/** What a run of an endpoint's code comes to. */
import type { EndpointHeaders } from "../../../lib/http/endpoint_headers.ts";

/** What is sent in place of the envelope. */
export interface Output {
  /** With `content-type`, unless that is `application/json`. */
  headers: EndpointHeaders;
  /** The names that the code did not write in lower case. */
  spellings?: string[];
  body: Uint8Array<ArrayBuffer>;
}

/** `error` is the code's own fault, in words. It may repeat the event. */
export type Made = Output | Skipped | { error: string; refused?: true | undefined };

/** The code returned `cancel: true`. */
export interface Skipped {
  skipped: true;
}
