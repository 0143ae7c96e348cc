/**
 * Branding: how the portal looks to an application's customers. The platform has one, and each partner may have its
 * own. A partner without one has the platform's.
 */
import { invalidRequest } from "../../../lib/errors.ts";
import type { PartnerId } from "../../../lib/ids.ts";
import { change } from "../../../lib/store/commit/change.ts";
import { type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { type BrandingRow, consoleKeys } from "../../../lib/store/rows/console.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { type AuditedDeps, auditWrites } from "../../audit/write.ts";
import { brandingChanges } from "../model/audit_fields.ts";

export interface Branding {
  row: BrandingRow;
  whose: "partner" | "platform";
}

/** What the customers of a partner see; with null, those of the platform itself. Null: nobody has set any. */
export async function brandingOf(kv: Kv, partner: PartnerId | null): Promise<Branding | null> {
  const [own, platform] = await Promise.all([
    partner === null ? null : kv.get(consoleKeys.branding(partner)),
    kv.get(consoleKeys.branding("platform")),
  ]);
  if (own?.value) return { row: own.value, whose: "partner" };
  return platform.value === null ? null : { row: platform.value, whose: "platform" };
}

/** An absent field stays, and null removes it. */
export type BrandingChange =
  & Partial<Omit<BrandingRow, "updated_at" | "embed_origins">>
  & { embed_origins?: string[] | null };

/** @throws ApiError 400 for a first branding without a name */
function changed(old: BrandingRow | null, change: BrandingChange): Omit<BrandingRow, "updated_at"> {
  const { name, logo = null, color = null, back_url = null, support = null, embed_origins } = {
    ...old,
    ...change,
  };
  if (name === undefined) throw invalidRequest([{ path: "name", message: "is required" }]);
  return { name, logo, color, back_url, support, embed_origins: embed_origins ?? [] };
}

/** @param given null takes it away @throws ApiError 400, 409 */
export async function setBranding(
  d: AuditedDeps,
  partner: PartnerId | null,
  given: BrandingChange | null,
  by: KeyRow,
): Promise<void> {
  const key = consoleKeys.branding(partner ?? "platform");
  const action = given === null ? "branding.removed" : "branding.set";
  await change(d.committer, key.join(" "), async () => {
    const old = await d.kv.get(key), next = given && changed(old.value, given);
    const changes = brandingChanges(old.value, next);
    const writes: Write[] = [
      next === null ? { op: "delete", key } : setRow(key, { ...next, updated_at: d.now() }),
      ...auditWrites(d, { action, by, tenant: null, partner, subject: partner ?? "platform", changes }),
    ];
    return { unit: { checks: [old], writes }, result: undefined };
  });
}
