/** An endpoint of Svix as the body of `POST /v1/tenants/{tenant_id}/webhooks`, by the rules of `/api/v1`. Pure. */
import { storedChannels } from "../../../lib/events/channels.ts";
import { checkHeaders, type EndpointHeaders } from "../../../lib/http/endpoint_headers.ts";
import type { Metadata } from "../../../lib/metadata.ts";
import { realNow } from "../../../lib/runtime/ports.ts";
import { MAX_ENDPOINT_DESCRIPTION_CHARS, MAX_ENDPOINT_TYPES } from "../../../lib/store/rows/endpoints.ts";
import { effectiveUrl, endpointIn, secret } from "../../../routes/svix/endpoints/input.ts";
import { eventsOf } from "../../../routes/svix/endpoints/subscriptions.ts";
import type { Json } from "../../api.ts";
import { Refused } from "../../command.ts";
import { optional, required, singleLine } from "../fields.ts";
import { type Findings, FIX_IN_SVIX } from "../findings.ts";
import type { EndpointDetails } from "../source/endpoint_details.ts";

export interface WantedEndpoint {
  url: string;
  events: string[];
  /** Undefined: refused. */
  external_id: string | null | undefined;
  description: string | null;
  /** Undefined: Svix selects them by a query. */
  channels: string[] | null | undefined;
  max_per_second: number | null;
  metadata: Metadata | null | undefined;
  /** Undefined: hidden or refused. */
  secret: string | undefined;
  /** Those that can be sent. */
  headers: EndpointHeaders;
  enabled: boolean;
  svix_version: number;
}

/** @throws Refused when a field that decides what it receives is refused */
export function translate(row: Json, details: EndpointDetails, found: Findings): WantedEndpoint {
  const input = required(endpointIn, {
    url: row.url,
    disabled: row.disabled,
    eventTypes: nullIfEmpty(row.eventTypes ?? row.filterTypes),
    channels: nullIfEmpty(row.channels),
    throttleRate: (row.throttleRate ?? row.rateLimit) || null,
  }, "endpoint");
  const events = eventsOf(input.eventTypes ?? null, null);
  if (events.length > MAX_ENDPOINT_TYPES) {
    const message = `Cannot import the endpoint: it lists more than ${MAX_ENDPOINT_TYPES} event types.`;
    throw new Refused("invalid_request", message, FIX_IN_SVIX);
  }
  found.noteRate(input.throttleRate);
  const url = effectiveUrl(input.url, headerNamesOf(details));
  if (url !== input.url) {
    found.notes.push(
      "The user name and password in its URL are left out: Svix sends its Authorization header instead.",
    );
  }
  return {
    url,
    svix_version: optional(endpointIn.shape.version, row, "version", found) ?? 1,
    events,
    external_id: optional(endpointIn.shape.uid, row, "uid", found),
    description: descriptionOf(row, found) || null,
    channels: row.channelsQuery ? undefined : storedChannels(input.channels) ?? null,
    max_per_second: input.throttleRate ?? null,
    metadata: optional(endpointIn.shape.metadata, row, "metadata", found),
    secret: secret.safeParse(details.secret).data,
    headers: splitHeaders(details).accepted,
    enabled: !input.disabled && !hasExpired(row),
  };
}

/** An empty list is a gap (`gaps.ts`), so the endpoint can still be imported. */
const nullIfEmpty = (list: Json): unknown => list?.length === 0 ? null : list;

export const hasExpired = ({ expiry }: Json): boolean => Date.parse(expiry) <= realNow();

export const headerNamesOf = ({ headers }: EndpointDetails): string[] =>
  headers === null ? [] : [...Object.keys(headers.headers), ...headers.sensitive];

const descriptionOf = (row: Json, found: Findings): string =>
  endpointIn.shape.description.safeParse(row.description).data ??
    singleLine(row, "description", MAX_ENDPOINT_DESCRIPTION_CHARS, found);

/** The headers that Svix shows: those that can be sent together, and why each other one cannot. */
export function splitHeaders(
  details: EndpointDetails,
): { accepted: EndpointHeaders; refused: [name: string, why: string][] } {
  let accepted: EndpointHeaders = {};
  const refused: [string, string][] = [];
  // Svix lists them in any order, and the same ones must fit each time.
  const entries = Object.entries(details.headers?.headers ?? {}).sort(([a], [b]) => a < b ? -1 : 1);
  for (const [name, value] of entries) {
    const more = { ...accepted, [name]: value.trim() }, [error] = checkHeaders(more);
    if (error === undefined) accepted = more;
    else refused.push([name, error.path === "headers" ? `headers ${error.message}` : error.message]);
  }
  return { accepted, refused };
}
