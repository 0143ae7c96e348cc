/**
 * What the chat services share as destination kinds. Each is a webhook whose URL is its credential, and whose body is
 * written by a template: a transformation that the endpoint gets a copy of.
 */
import type { UrlTraits } from "../../store/rows/endpoints.ts";
import type { DestinationKind } from "../kind.ts";
import { webhook } from "../webhook/kind.ts";
import fields from "./fields.js" with { type: "text" };
import type { UrlProblem } from "./url_problem.ts";

export interface ChatService extends DestinationKind {
  /** A module that imports `fields.js` in its first line. `chatKind` joins the two. */
  template: string;
  /** The service's limit, as `max_per_second`. */
  perSecond: number;
  /**
   * The body of a 401 or 404 with which the service says that it does not know the webhook. The status alone is not
   * enough, since a proxy or an outage gives it, too.
   */
  goneBody?: RegExp;
  hosts: RegExp;
  /** The paths of webhooks on those hosts. */
  paths: RegExp;
  /** A path and query that is this service's on any host, such as a proxy's. */
  shape: RegExp;
  /** The start of a path that is no secret, and tells two endpoints apart. */
  publicPath?: RegExp;
  /** A copied URL as it is to be used. */
  normalizeUrl?(copied: string): string;
  /** Its URLs also start workflows that have nothing to do with the chat, and that may read an envelope. */
  sharesUrlsWithWorkflows?: true;
  /** Why a URL will post nothing. Each message completes "The URL …". */
  problems: {
    ofAny?(url: URL): string | null;
    ofIntegration?(traits: UrlTraits): Pick<UrlProblem, "message" | "isDoubt"> | null;
    /** Of a plain webhook with this service's URL. An integration solves it. */
    ofWebhook?(traits: UrlTraits, sendsEnvelope: boolean): string | null;
  };
  /** For pages: how to get the URL, what it looks like, the rate limit, and what a success does not prove. */
  words: { steps: readonly string[]; placeholder: string; limit: string; afterSuccess?: string };
}

type Declaration = Omit<ChatService, "buildRequest" | "readResponse"> & Partial<DestinationKind>;

export const chatKind = (service: Declaration): ChatService => ({
  buildRequest: webhook.buildRequest,
  readResponse(response, url, now) {
    const outcome = webhook.readResponse(response, url, now), { status, body } = response;
    if (outcome.kind !== "failed" || status !== 401 && status !== 404) return outcome;
    const isGone = body instanceof Uint8Array && service.goneBody?.test(new TextDecoder().decode(body));
    return isGone ? { ...outcome, gone: true } : outcome;
  },
  ...service,
  // A transformation is one module, so the shared functions follow the service's own.
  template: `${service.template.replace(/^import .*\r?\n/, "")}\n${fields.replace(/^export /gm, "")}`,
});
