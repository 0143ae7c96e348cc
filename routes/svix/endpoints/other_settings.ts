/**
 * Names the settings of an endpoint that Svix's API cannot show, and without which a copy of the endpoint would get
 * other requests. An import from this service reads the names, and keeps such a copy disabled. Pure.
 */
import type { SettingName } from "../../../actors/accounts/endpoints/settings/all.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";

/** `auth` is not among them, because the list of headers shows it. */
const IS_SET: { [Name in SettingName]?: (row: EndpointRow) => unknown } = {
  filter: (row) => row.filter,
  identity_ids: (row) => row.identity_ids,
  source: (row) => row.source,
  transformation: (row) => row.transformation?.removed_at === null,
  destination: (row) => row.destination,
  integration: (row) => row.integration,
  body: (row) => row.body !== "data",
  payload_version: (row) => row.payload_pins?.length,
  ordering: (row) => row.ordering,
  paused: (row) => row.paused_at,
  signature_versions: (row) => row.v1a_enc,
  legacy_signature: (row) => row.legacy_enc,
  tls: (row) => row.tls,
};

export const otherSettingsOf = (row: EndpointRow): string[] =>
  Object.entries(IS_SET).flatMap(([name, isSet]) => isSet(row) ? [name] : []);
