/** Reads what a digest lists, just before it is sent. */
import type { AlertDigest, AlertRecipient, DigestEntry } from "../../../lib/store/rows/alerts.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { type AlertDeps, confirmedRecipients } from "../lists.ts";
import { addressKey } from "../tokens.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";

export interface DigestLine extends DigestEntry {
  row: EndpointRow;
  /** The tenant's name. */
  account: string | null;
  recipient: AlertRecipient;
}

/** It leaves out deleted tenants, and the endpoints whose alerts the address no longer receives. */
export async function linesOf(d: AlertDeps, { entries }: AlertDigest, to: string): Promise<DigestLine[]> {
  const lines = await Promise.all(entries.map(async (entry) => {
    const recipient = (await confirmedRecipients(d.kv, { scope: entry.scope, subject: entry.endpoint }))
      .find(({ address }) => addressKey(d.hashKey, address) === to);
    const row = (await d.kv.get(endpointKeys.endpoint(entry.endpoint)).catch(skipDamaged))?.value ?? null;
    if (recipient === undefined || row === null) return [];
    const tenant = row.tenant_id === null
      ? undefined
      : (await d.kv.get(tenantKeys.tenant(row.tenant_id)).catch(skipDamaged))?.value ?? null;
    return tenant === null ? [] : [{ ...entry, row, account: tenant?.name ?? null, recipient }];
  }));
  return lines.flat();
}
