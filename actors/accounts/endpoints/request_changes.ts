/** Records a change to what an endpoint is sent: in its row for incidents, and as the request for a probe. */
import type { Id } from "../../../lib/ids.ts";
import type { Kv, Write } from "../../../lib/store/kv.ts";
import type { FieldChange } from "../../../lib/store/rows/audit.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { type ChangeKind, changeKind, type RequestChange } from "../../../lib/store/rows/request_changes.ts";
import { urlHashOf } from "../../delivery/attempts/called_urls.ts";
import { probeWrites } from "../../delivery/catch_up/change_probe.ts";
import { previousExpiries } from "../../delivery/endpoints/previous_keys.ts";
import { spellingsIn } from "./audit_fields.ts";
import { traitsOfField } from "./settings/all.ts";

const MAX_CHANGES = 5;

function kindsOf(old: EndpointRow, row: EndpointRow, fields: readonly FieldChange[]): ChangeKind[] {
  // Saving the same code again changes only its version.
  const changed = fields.filter(({ field }) => field !== "transformation.version");
  const kinds = new Set(changed.map(({ field }) => traitsOfField(field)?.change));
  const hadOverlap = previousExpiries(old, row.updated_at).length > 0;
  if (hadOverlap && row.prev_secret_enc === null) kinds.add("overlap");
  if (!kinds.has("signatures") && spellingsIn(old) !== spellingsIn(row)) kinds.add("headers");
  return changeKind.options.filter((kind) => kinds.has(kind));
}

/** @param entry the change's entry in the audit log */
export async function withRequestChange(
  d: { kv: Kv },
  old: EndpointRow,
  row: EndpointRow,
  entry: { id: Id<"audit">; changes: readonly FieldChange[] },
): Promise<{ row: EndpointRow; writes: Write[] }> {
  const kinds = kindsOf(old, row, entry.changes), earlier = old.changes ?? [];
  if (kinds.length === 0) return { row, writes: [] };
  const { value: health } = await d.kv.get(endpointKeys.health(row.id));
  const change: RequestChange = {
    number: (earlier.at(-1)?.number ?? 0) + 1,
    at: row.updated_at,
    kinds,
    audit: entry.id,
    ...kinds.includes("url") && { past_url: urlHashOf(old) },
    ...kinds.includes("secret") && row.prev_secret_expires_at &&
      { overlap_until: row.prev_secret_expires_at },
  };
  // However many corrections are tried, the change before the incident stays.
  const since = old.degraded?.since ?? health?.failing_since ?? 0;
  const dropped = earlier.findLastIndex(({ at }) => at <= since) === 0 ? 1 : 0;
  const changes = [...earlier.length < MAX_CHANGES ? earlier : earlier.toSpliced(dropped, 1), change];
  // A waiting retry keeps its payload version (O3), so it cannot probe another one.
  const reachesRetries = kinds.some((kind) => kind !== "payload_version");
  return {
    row: { ...row, changes },
    writes: reachesRetries ? probeWrites({ ...row, changes }, health) : [],
  };
}
