/**
 * What a change of an incident writes besides its own row: the endpoint's `degraded`, the event about it, and the
 * notice for e-mail alerts. They share one commit under a check of the endpoint's row, so each is written once.
 */
import { rfc3339 } from "../../../lib/events/envelope.ts";
import { type AttemptId, type EndpointId, idOfKey, type Ids, type PartnerId } from "../../../lib/ids.ts";
import { readRows, type StoredEvent } from "../../../lib/store/events/event_store.ts";
import { type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { attemptKeys } from "../../../lib/store/rows/attempts.ts";
import { endpointKeys, type EndpointRow, type HealthRow } from "../../../lib/store/rows/endpoints.ts";
import type { IncidentRow } from "../../../lib/store/rows/incidents.ts";
import { platformEvent, platformEventWrites } from "../../outbox/platform/platform_event.ts";
import { showIncident } from "../../outbox/platform/incident_shown.ts";
import { incidentOf, withNotice } from "../endpoints/alert_notices.ts";
import { endpointData, TELL_FAILING_EVERY_MS } from "../endpoints/notices.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { svixIdsIfUsed, tenantOfEndpoint } from "../endpoints/svix_events.ts";

export interface AnnounceDeps {
  kv: Kv;
  ids: Ids;
  now(): number;
}

export interface IncidentChange {
  row: EndpointRow;
  partner: PartnerId | null;
  health: HealthRow;
  incident: IncidentRow | null;
  /** The incident ends although what failed has not succeeded. */
  isUnresolved: boolean;
  /** The deferred all-clear of an outage is due. */
  endsOutage: boolean;
}

/** Types that an e-mail names. Its queue row holds a copy for each address. */
const MAX_MAILED_TYPES = 3;

/** An application that has its own type `endpoint.degraded` keeps it, and its receivers get no events of another shape. */
export async function mayEmitDegraded(
  d: AnnounceDeps,
  row: EndpointRow,
  partner: PartnerId | null,
): Promise<boolean> {
  const scopes = ([row.tenant_id, partner, "platform"] as const).filter((scope) => scope !== null);
  const own = await d.kv.getMany(scopes.map((scope) => eventKeys.eventType(scope, "endpoint.degraded")));
  return own.every(({ value }) => value === null);
}

export async function eventAbout(
  d: AnnounceDeps,
  row: EndpointRow,
  partner: PartnerId | null,
  type: string,
  data: object,
): Promise<StoredEvent> {
  const all = { ...endpointData(row), ...data, ...svixIdsIfUsed(await tenantOfEndpoint(d.kv, row), row) };
  return platformEvent(d.ids.next("event"), {
    type,
    tenant: row.tenant_id,
    partner,
    about: row.id,
    data: all,
  });
}

/** A failed attempt of the incident's latest event. Null: it is not recorded yet. */
async function failedAttemptOf(
  kv: Kv,
  endpoint: EndpointId,
  { types, share }: IncidentRow,
): Promise<AttemptId | null> {
  const { value: state } = await kv.get(attemptKeys.deliveryState(endpoint, (share ?? types[0]!).event));
  return (state?.succeeded ? state.ids[0] : state?.ids.at(-1)) ?? null;
}

async function degradedData(kv: Kv, incident: IncidentRow): Promise<object> {
  const { event } = incident.share ?? incident.types[0]!, row = (await readRows(kv, [event])).get(event);
  return {
    ...showIncident(incident),
    reason: incident.share ? "share_failing" : "types_failing",
    ...row && { event_id: row.id ?? idOfKey(event), event_type: row.type },
  };
}

export async function announce(
  d: AnnounceDeps,
  change: IncidentChange,
): Promise<{ writes: Write[]; carry: StoredEvent[] }> {
  const { row: { degraded: was, ...rest }, partner, incident, health } = change, now = d.now();
  const told = { ...rest.told }, carry: StoredEvent[] = [], isLive = rest.enabled && rest.deleted_at === null;
  // A delay that was reported sends the all-clear when it ends.
  const isStillDelayed = rest.delayed?.announced === true;
  const emit = async (type: string, data: object): Promise<void> => {
    if (type === "endpoint.recovered" && isStillDelayed) return;
    carry.push(await eventAbout(d, rest, partner, type, data));
  };
  const outageSince = incidentOf(rest), endsOutage = change.endsOutage && isLive;
  let row: EndpointRow = { ...rest, told };
  if (incident !== null) {
    let announced = was?.announced ?? false;
    if (
      !announced && now - (told.degraded_at ?? 0) >= TELL_FAILING_EVERY_MS &&
      await mayEmitDegraded(d, rest, partner)
    ) {
      await emit("endpoint.degraded", await degradedData(d.kv, incident));
      told.degraded_at = now;
      announced = true;
    }
    if (announced && health.failing_since === null) { // the incident takes over from a streak that has ended
      delete told.failing_since;
      delete told.alerted_since;
    }
    row.degraded = { since: incident.since, types: incident.types.map(({ type }) => type), announced };
  } else if (endsOutage) {
    if (told.failing_since !== undefined) {
      await emit("endpoint.recovered", { failing_since: rfc3339(told.failing_since) });
    }
    delete told.failing_since;
    delete told.alerted_since;
  } else if (was !== undefined && isLive && told.failing_since === undefined) {
    if (was.announced || (told.failing_at ?? 0) >= was.since) {
      await emit("endpoint.recovered", { failing_since: rfc3339(was.since) });
    }
  }
  if (!endsOutage && carry.length === 0 && was?.types.join() === row.degraded?.types.join()) {
    return { writes: [], carry };
  }

  let writes: Write[] = [];
  const notice = { at: now, reason: null, continues: false };
  if (incident !== null && was === undefined) {
    const { since, types, share } = incident;
    const degraded = {
      types: types.slice(0, MAX_MAILED_TYPES).map(({ type }) => type),
      more_types: Math.max(0, types.length - MAX_MAILED_TYPES),
      failed: share?.failed ?? types.reduce((sum, { events }) => sum + events, 0),
      total: share?.total ?? null,
    };
    ({ row, writes } = await withNotice(d, row, {
      ...notice,
      kind: "failing",
      since,
      attempt: await failedAttemptOf(d.kv, row.id, incident),
      degraded,
    }));
  } else if (!isStillDelayed && (endsOutage || incident === null && isLive && outageSince === undefined)) {
    const unresolved = !endsOutage && change.isUnresolved;
    const ended = { ...notice, since: outageSince ?? was!.since, attempt: null, unresolved };
    ({ row, writes } = await withNotice(d, row, { ...ended, kind: "recovered" }));
  }
  writes.push(
    setRow(endpointKeys.endpoint(row.id), row),
    ...carry.flatMap((event) => platformEventWrites(event)),
  );
  return { writes, carry };
}
