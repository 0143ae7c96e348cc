/** The events that report a person's or a program's change of an endpoint. They share its commit (O1). */
import type { Ids } from "../../../lib/ids.ts";
import type { Unit } from "../../../lib/store/commit/committer.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { Directory } from "../../delivery/endpoints/directory.ts";
import { endpointData } from "../../delivery/endpoints/notices.ts";
import {
  hasSubscriber,
  svixIdsIfUsed,
  svixIdsOf,
  tenantOfEndpoint,
} from "../../delivery/endpoints/svix_events.ts";
import { platformEvent, platformEventWrites } from "../../outbox/platform/platform_event.ts";

export interface ChangeEventDeps {
  kv: Kv;
  ids: Ids;
  directory: Pick<Directory, "refresh" | "candidates">;
}

/** @param old null for a new endpoint */
export async function withChangeEvents(
  d: ChangeEventDeps,
  old: EndpointRow | null,
  row: EndpointRow,
  unit: Unit,
): Promise<Unit> {
  const [tenant] = await Promise.all([tenantOfEndpoint(d.kv, row), d.directory.refresh()]);
  const partner = tenant?.partner_id ?? row.partner_id, carry: StoredEvent[] = [];
  const emit = (type: string, more: object): void => {
    const data = { ...endpointData(row), ...more };
    carry.push(
      platformEvent(d.ids.next("event"), { type, tenant: row.tenant_id, partner, about: row.id, data }),
    );
  };
  if (old?.enabled && !row.enabled) {
    emit("endpoint.disabled", { reason: row.disabled_reason, ...svixIdsIfUsed(tenant, row) });
  }
  const type = `svix.endpoint.${old === null ? "created" : row.deleted_at === null ? "updated" : "deleted"}`;
  if (tenant !== null && await hasSubscriber(d, type, row, partner)) emit(type, svixIdsOf(tenant, row));
  if (carry.length === 0) return unit;
  return {
    ...unit,
    writes: [...unit.writes, ...carry.flatMap((event) => platformEventWrites(event))],
    carry,
  };
}
