/**
 * Enforces the portal options on every credential that acts as a portal key: sessions, application tokens and listen
 * tokens. Only changes are refused, so an endpoint keeps what it has.
 */
import { kindOf } from "../../../../lib/destinations/kinds.ts";
import type { Kv } from "../../../../lib/store/kv.ts";
import type { PortalOptionsRow } from "../../../../lib/store/rows/console.ts";
import type { KeyRow } from "../../../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { isSameOrigin } from "../credentials/url_credentials.ts";
import { type NewEndpoint, type SettingName, SETTINGS } from "../settings/all.ts";
import { changedSettings, isSet } from "../settings/changes.ts";
import type { Edit } from "../settings/setting.ts";
import { PORTAL_FEATURES, type PortalFeature } from "../../../../lib/portal_features.ts";
import { notOffered, portalOptionsOfTenant } from "./options.ts";
import { isOfPortal } from "../../model/reach.ts";

/** @throws ApiError 403 */
export function demandOffered(
  options: PortalOptionsRow | undefined,
  feature: PortalFeature | null | undefined,
): void {
  if (feature && options?.disabled_features.includes(feature)) {
    throw notOffered(PORTAL_FEATURES[feature].label);
  }
}

/** @throws ApiError 403 for a portal's key, if that portal lacks the feature */
export async function demandFeature(kv: Kv, key: KeyRow, feature: PortalFeature): Promise<void> {
  if (isOfPortal(key)) demandOffered(await portalOptionsOfTenant(kv, key.tenant_id!), feature);
}

const optionsOfEdit = async ({ d, by, scope }: Edit): Promise<PortalOptionsRow | null> =>
  by !== null && isOfPortal(by) && scope.level === "tenant"
    ? await portalOptionsOfTenant(d.kv, scope.tenant)
    : null;

/**
 * A chat service's own code and rate limit are not the customer's choice, so only what was `given` counts.
 * @param bare the row before any setting was applied
 * @throws ApiError 403
 */
export async function demandOfferedEndpoint(
  edit: Edit,
  { given, defaults, bare }: {
    given: NewEndpoint;
    defaults: { [Name in SettingName]?: unknown };
    bare: EndpointRow;
  },
  row: EndpointRow,
): Promise<void> {
  const options = await optionsOfEdit(edit);
  if (options === null) return;
  if (options.disabled_kinds.includes(row.destination?.kind ?? row.integration ?? "webhook")) {
    throw notOffered(kindOf(row).title);
  }
  if (given.transformation || given.code) demandOffered(options, SETTINGS.transformation.traits.feature);
  const changed = new Set(changedSettings(bare, row).map(({ name }) => name));
  // Credentials in the URL have become `auth`.
  for (const [name, value] of Object.entries({ ...given, auth: row.auth }) as [SettingName, unknown][]) {
    if (value === undefined || value === null) continue;
    const isChosen = defaults[name] === undefined ? changed.has(name) : value !== defaults[name];
    if (isChosen) demandOffered(options, SETTINGS[name].traits.feature);
  }
}

/** Credentials and headers never follow a URL to another origin, so such a move may always remove them. @throws ApiError 403 */
export async function demandOfferedChanges(edit: Edit, old: EndpointRow, row: EndpointRow): Promise<void> {
  const options = await optionsOfEdit(edit);
  if (options === null) return;
  const hasMoved = !isSameOrigin(old.url, row.url);
  for (const { name } of changedSettings(old, row)) {
    if (hasMoved && (name === "auth" || name === "tls" || name === "headers") && !isSet(name, row)) continue;
    demandOffered(options, SETTINGS[name].traits.feature);
  }
}
