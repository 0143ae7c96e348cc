/**
 * A destination kind: what an endpoint's events are sent to. The pipeline signs a webhook for every attempt. The kind
 * turns that webhook into its own request, and says what the response means. The SSRF guard sends the request (D3), and
 * queueing, retries, order and health go by the outcome alone.
 */
import type { ReadResponse, SendRequest } from "../http/guard/request.ts";

export interface DestinationKind {
  /** For people: `Slack`. */
  title: string;
  buildRequest(webhook: SendRequest): SendRequest;
  readResponse: ReadResponse;
}
