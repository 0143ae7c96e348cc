/** What a caller may change of an endpoint, and how its plain fields apply to the row. Sealed fields are not set here. */
import type { EndpointHeaders } from "../../../../lib/http/endpoint_headers.ts";
import type { IdentityId } from "../../../../lib/ids.ts";
import type { KeyRow } from "../../../../lib/store/rows/control.ts";
import { type EndpointRow, isTrustedUrl } from "../../../../lib/store/rows/endpoints.ts";
import type { LegacySignature } from "../../../../lib/signing/legacy_signing.ts";
import type { AuthChange } from "../credentials/auth_input.ts";
import type { TlsGiven } from "../credentials/tls_input.ts";
import type { HeaderChanges } from "./header_changes.ts";
import type { DeliverySettings } from "./delivery_settings.ts";
import type { RequestFormatPatch } from "./request_format.ts";
import type { EndpointLabels } from "./endpoint_labels.ts";
import { type EndpointSettings, settingsOf } from "./plain.ts";
import type { SignatureVersions } from "../seals.ts";
import { withThrottleLifted } from "../../../delivery/endpoints/throttle.ts";

export type By = Pick<KeyRow, "id" | "level"> | null;

export interface EndpointPatch
  extends Partial<EndpointSettings>, Partial<DeliverySettings>, EndpointLabels, RequestFormatPatch {
  url?: string | undefined;
  events?: string[] | undefined;
  identity_ids?: IdentityId[] | null | undefined;
  /** Valid by `endpointChannels`. Null: events with any channel or none. */
  channels?: readonly string[] | null | undefined;
  /** JSON. Null and `{}` take it away. */
  filter?: unknown;
  enabled?: boolean | undefined;
  /** Whether its retries come forward after an outage. */
  catch_up?: boolean | undefined;
  /** What is due waits until it goes on. Nothing is lost. */
  paused?: boolean | undefined;
  require_verification?: boolean | undefined;
  delivery_control?: boolean | undefined;
  /** All of them anew; null takes them away. */
  headers?: EndpointHeaders | null | undefined;
  /** In place of `headers`: those that it does not name stay. */
  header_changes?: HeaderChanges | undefined;
  signature_versions?: SignatureVersions | undefined;
  /** As an old system signed. All of it anew; null takes it away. */
  legacy_signature?: LegacySignature | null | undefined;
  /** Of the same type, what it does not name stays; null removes it. */
  auth?: AuthChange | null | undefined;
  /** What it does not name stays; null removes all. */
  tls?: TlsGiven | null | undefined;
}

/** @param filter `patch.filter`, checked */
export function withPatch(
  d: { now(): number },
  old: EndpointRow,
  patch: EndpointPatch,
  filter: Exclude<EndpointRow["filter"], undefined>,
  by: By,
): EndpointRow {
  const url = patch.url ?? old.url, { url_enc: _, url_traits: __, ...unsealed } = old;
  const row: EndpointRow = {
    ...url === old.url ? old : unsealed,
    url,
    platform_url: platformUrl(url, by, old),
    events: patch.events ?? old.events,
    identity_ids: patch.identity_ids === undefined ? old.identity_ids : patch.identity_ids,
    ...patch.filter !== undefined && { filter },
    ...settingsOf(patch, old),
    enabled: patch.enabled ?? old.enabled,
    paused_at: patch.paused === undefined ? old.paused_at : patch.paused ? old.paused_at ?? d.now() : null,
    updated_at: d.now(),
  };
  const lifts = patch.paused === false || row.url !== old.url || row.enabled !== old.enabled;
  return lifts ? withThrottleLifted(row) : row;
}

/** The URL if a platform key set it, else null. Who sets the URL that is there changes nothing, for forms send all fields. */
export function platformUrl(url: string, by: By, old?: EndpointRow): string | null {
  if (url === old?.url) return isTrustedUrl(old) ? url : null;
  return by?.level === "platform" ? url : null;
}
