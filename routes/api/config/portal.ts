/** The sections `branding` and `portal_options`. What a partner inherits from the platform is not its configuration. */
import type * as z from "zod";
import { brandingChanges, portalOptionChanges } from "../../../actors/accounts/model/audit_fields.ts";
import { brandingOf, setBranding } from "../../../actors/accounts/portal/branding.ts";
import {
  portalOptionsOf,
  setPortalOptions,
} from "../../../actors/accounts/endpoints/portal_rules/options.ts";
import type { PartnerId } from "../../../lib/ids.ts";
import { DryRunCommitter } from "../../../lib/store/commit/dry_run.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { FieldChange } from "../../../lib/store/rows/audit.ts";
import type { BrandingRow, PortalOptionsRow } from "../../../lib/store/rows/console.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { brandingGiven } from "../branding.ts";
import { optionsGiven } from "../portal_options.ts";
import { type ConfigDeps, parseSettings, type Section, UNCHANGED } from "./section.ts";

export async function ownBranding(
  kv: Kv,
  partner: PartnerId | null,
): Promise<Omit<BrandingRow, "updated_at"> | null> {
  const found = await brandingOf(kv, partner);
  if (found === null || partner !== null && found.whose === "platform") return null;
  const { updated_at: _, ...branding } = found.row;
  return branding;
}

export async function ownPortalOptions(kv: Kv, partner: PartnerId | null): Promise<PortalOptionsRow | null> {
  const { set_by, ...options } = await portalOptionsOf(kv, partner);
  return set_by === (partner === null ? "platform" : "partner") ? options : null;
}

/** A section that is one row. */
const sectionOf = <Row>(
  schema: z.ZodType<NoInfer<Row>>,
  read: (kv: Kv, partner: PartnerId | null) => Promise<Row | null>,
  set: (d: ConfigDeps, partner: PartnerId | null, given: NoInfer<Row> | null, by: KeyRow) => Promise<void>,
  compare: (old: NoInfer<Row>, given: NoInfer<Row>) => FieldChange[],
): Section => ({
  permissions: { diff: "webhooks:read", apply: "webhooks:manage" },
  async plan(entry) {
    const { services, partner, key } = entry, old = await read(services.kv, partner);
    const given = entry.settings && await parseSettings(schema, entry);
    await set({ ...services, committer: new DryRunCommitter() }, partner, given, key);
    const write = (): Promise<void> => set(services, partner, given, key);
    if (given === null) return old === null ? UNCHANGED : { action: "delete", write };
    if (old === null) return { action: "create", write };
    const fields = compare(old, given);
    return fields.length === 0 ? UNCHANGED : { action: "update", fields, write };
  },
});

export const branding: Section = sectionOf(brandingGiven, ownBranding, setBranding, brandingChanges);
export const portal_options: Section = sectionOf(
  optionsGiven,
  ownPortalOptions,
  setPortalOptions,
  portalOptionChanges,
);
