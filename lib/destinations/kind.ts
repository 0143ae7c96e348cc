/**
 * A destination kind: what an endpoint's events are sent to. The pipeline signs a webhook for every attempt. The kind
 * turns that webhook into its own request, and says what the response means. The SSRF guard sends the request (D3), and
 * queueing, retries, order and health go by the outcome alone.
 */
import type * as z from "zod";
import type { CauseText } from "../failures/attempt_causes.ts";
import type { FieldError } from "../errors.ts";
import type { ReadResponse, SendRequest } from "../http/guard/request.ts";
import type { StoredEvent } from "../store/events/event_store.ts";
import type { AttributeRules } from "./attributes.ts";

export type Credentials = Record<string, string | null | undefined>;

export interface DestinationKind<Config = unknown> {
  /** For people: `Slack`. */
  title: string;
  /** Replaces the title for another maker's server with the same API. Null: this destination is not one. */
  otherTitle?(config: Config): string | null;
  /** For a kind that stores objects: the key of an event's object. */
  objectKey?(config: Config, event: Pick<StoredEvent, "id" | "at">, contentType: string): string;
  /** For a chat service: it can be set up to check a request's headers and credentials. */
  readsHeaders?: true;
  /** Absent: an endpoint's `url` is all that the kind needs. */
  configuration?: Configuration<Config>;
  /** It may set the method, the path, the headers and the body. The origin stays that of the endpoint's `url`. */
  buildRequest(webhook: SendRequest, attempt: Attempt<Config>): SendRequest | Promise<SendRequest>;
  readResponse: ReadResponse;
  /** The causes of failure that `readResponse` adds to those of any request. */
  causes?: Readonly<Record<string, CauseText>>;
}

/** How the API's `destination` is read. The API, its document and the command line follow from these schemas. */
export interface Configuration<Config = unknown> {
  /** What is stored and shown. Each field has a description. */
  fields: z.ZodObject;
  /** What is sealed, and never shown. They are replaced together. */
  credentials: z.ZodObject;
  /** The fields that decide who gets the events. Stored credentials and headers do not follow a change of one. */
  targetFields: readonly string[];
  /** Fills in the defaults, and checks the fields against each other. Paths are relative to `destination`. */
  resolve(given: Record<string, unknown>): Resolved<Config> | FieldError;
  /** Whether the URL is on the service's own hosts. Only the holder of an account receives events there. */
  isServiceUrl(url: URL): boolean;
  attributes: AttributeRules<Config>;
  /** A longer name of an event type is cut. */
  maxTypeChars?: number;
  /** Why a message cannot have this body: completes "The body …". Null: it can. An envelope always fits. */
  bodyFault?(body: Uint8Array): string | null;
}

export interface Resolved<Config> {
  config: Config;
  /** The endpoint's `url`. It names the destination in lists, and the SSRF guard checks it. */
  url: string;
  /** The field that decides the URL's host. */
  urlField: string;
  /** The destination keeps messages in order, so a new endpoint sends them in order. */
  isOrdered?: boolean;
  /** About a field that works, but probably not as it was meant. */
  warning?: FieldError | undefined;
}

export interface Attempt<Config = unknown> {
  event: Pick<StoredEvent, "id" | "type" | "tenant" | "owner" | "seq" | "at" | "body">;
  /** The same for all retries of a delivery, and new for each replay. */
  run: number;
  /** Unix ms. */
  signedAt: number;
  config: Config;
  /** Null for a kind without a `configuration`. */
  credentials: Credentials | null;
}
