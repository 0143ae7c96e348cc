/**
 * A provider's Redeliver button repeats a request with its id. If the event has failed at an endpoint, that is a person's
 * wish to send it again, so the repeat becomes a resend to that endpoint.
 */
import { type EventTypes, takesEvent } from "../../lib/events/match.ts";
import type { EndpointId } from "../../lib/ids.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import { readStates } from "../delivery/attempts/delivery_state.ts";
import type { Directory } from "../delivery/endpoints/directory.ts";
import type { Resender, ResendRequest } from "../delivery/resend/resender.ts";
import type { Appended } from "../outbox/owner.ts";

export interface ForwardAgainDeps {
  kv: Kv;
  directory: Pick<Directory, "candidates">;
  resender: Pick<Resender, "preview" | "resend">;
}

/**
 * @param charge is called before anything is sent, and may refuse that
 * @returns whether any endpoint gets the event again
 */
export async function forwardAgain(
  d: ForwardAgainDeps,
  tenant: TenantRow,
  { id, key, ...types }: Appended & EventTypes,
  charge: () => Promise<void>,
): Promise<boolean> {
  const selection: ResendRequest = { status: "undelivered", event_ids: [id] }, failed: EndpointId[] = [];
  for (const { row } of await d.directory.candidates({ tenant: tenant.id, partner: tenant.partner_id })) {
    if (!row.enabled || row.deleted_at !== null || !takesEvent(row.events, types)) continue;
    if ((await readStates(d.kv, row.id, [key]))[0]!.row?.status === "succeeded") continue;
    const { by_status } = await d.resender.preview(row.id, selection);
    if (by_status.failed + by_status.retrying > 0) failed.push(row.id);
  }
  if (failed.length > 0) await charge();
  for (const endpoint of failed) await d.resender.resend(endpoint, selection);
  return failed.length > 0;
}
