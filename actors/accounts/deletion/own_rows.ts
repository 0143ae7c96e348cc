/**
 * The rows that are found by a deleted tenant's id, in pages of keys. A row comes after all that it leads to, so the
 * walk may break off anywhere, and the next one finds the rest. The caller removes a page before it asks for the next.
 */
import {
  type EndpointId,
  type EventKey,
  type Id,
  type IdentityId,
  OWNER_KIND_NAMES,
  type TenantId,
} from "../../../lib/ids.ts";
import { entriesOf } from "../../../lib/store/events/event_index.ts";
import type { KvKey, Prefix } from "../../../lib/store/key.ts";
import type { Kv, KvEntry } from "../../../lib/store/kv.ts";
import { alertKeys } from "../../../lib/store/rows/alerts.ts";
import { attemptKeys } from "../../../lib/store/rows/attempts.ts";
import { cancellationKeys } from "../../../lib/store/rows/cancellations.ts";
import { catchUpKeys } from "../../../lib/store/rows/catch_up.ts";
import { consoleKeys } from "../../../lib/store/rows/console.ts";
import { duplicateKeys } from "../../../lib/store/rows/duplicates.ts";
import { controlKeys } from "../../../lib/store/rows/control.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { erasureKeys } from "../../../lib/store/rows/erasures.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { mailKeys } from "../../../lib/store/rows/mail.ts";
import { orderKeys } from "../../../lib/store/rows/order.ts";
import { ownerKeys, type OwnerRef } from "../../../lib/store/rows/owners.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { deletionKeys, type DeletionRow, type Scope, tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { transformationKeys } from "../../../lib/store/rows/transformations.ts";
import { failureKeys } from "../../../lib/store/rows/failures.ts";
import { type Indexed, rowsOfEvents } from "../../delivery/retention/event_rows.ts";
import type { PurgeDeps } from "./progress.ts";
import { WiderEndpoints } from "./wider_endpoints.ts";
import { delayKeys } from "../../../lib/store/rows/delays.ts";
import { incidentKeys } from "../../../lib/store/rows/incidents.ts";
import { retentionKeys } from "../../../lib/store/rows/retention.ts";
import { troubleKeys } from "../../../lib/store/rows/troubles.ts";
import { countKeys } from "../../../lib/store/rows/counts.ts";
import { keysOfResolved, resolvedKeys } from "../../../lib/store/rows/resolved_incidents.ts";
import { activityKeys } from "../../../lib/store/rows/source_activity.ts";
import { sourceKeys } from "../../../lib/store/rows/sources.ts";

type Pages = AsyncGenerator<KvKey[]>;

/** Rows in one read. Each may hold 64 KiB. */
const PAGE = 100;
const EVENTS_PER_PAGE = 50;

/** @param isFinal also remove the rows by which the second round finds others */
export async function* ownRows(d: PurgeDeps, deletion: DeletionRow, isFinal: boolean): Pages {
  const { kv } = d, tenant = deletion.tenant_id, scope: Scope = { level: "tenant", tenant };
  for await (const rows of pages(kv, controlKeys.apiKeysOfScope(tenant))) {
    yield rows.flatMap(({ key, value: lookup }) => [
      controlKeys.apiKey(lookup),
      controlKeys.apiKeyById(key.at(-1) as Id<"key">),
      key,
    ]);
  }
  for await (const rows of pages(kv, sourceKeys.sourceNames(tenant))) {
    yield rows.flatMap((
      { key, value },
    ) => [sourceKeys.source(value), activityKeys.activity(value), activityKeys.refusing(tenant, value), key]);
  }
  const deleted: EndpointId[] = [];
  for await (const { key, value } of kv.list({ prefix: deletionKeys.purgedEndpoints(tenant) })) {
    if (value === "wider") deleted.push(key.at(-1) as EndpointId);
  }
  const wider = await WiderEndpoints.of(d, deletion.partner_id, deleted);
  yield* eventRows(kv, tenant, wider);
  yield* ownerRows(kv, tenant, wider, isFinal);
  for await (const rows of pages(kv, deletionKeys.purgedEndpoints(tenant))) {
    for (const { key, value } of rows) {
      if (value === "own") yield* endpointRows(kv, key.at(-1) as EndpointId);
      if (isFinal) yield [key];
    }
  }
  for await (const rows of pages(kv, resolvedKeys.resolvedOf(tenant))) {
    yield rows.flatMap(({ value }) => keysOfResolved(value, deletion.partner_id));
  }
  yield* allUnder(kv, [
    countKeys.daysOf(tenant),
    transformationKeys.outputsOf(tenant),
    erasureKeys.unfinishedOf(tenant),
    erasureKeys.statusesOf(tenant),
    consoleKeys.daysOf(tenant),
    endpointKeys.endpointsOfScope(scope),
    endpointKeys.deletedEndpoints(scope),
    endpointKeys.endpointNames(scope),
    eventKeys.eventTypes(tenant),
    eventKeys.eventTypeChunks(tenant),
    eventKeys.builtInUses(tenant),
    mailKeys.mailAddresses(tenant),
    mailKeys.domainNames(tenant),
    mailKeys.notificationPrefs(tenant),
    mailKeys.notifiesOf(tenant),
    mailKeys.notificationsOf(tenant),
    alertKeys.recipientsOf(tenant),
    alertKeys.noticesOf(tenant),
    alertKeys.queuesOf(tenant),
    alertKeys.historiesOf(tenant),
    controlKeys.requestsOf(tenant),
    controlKeys.auditIndexesOf(scope),
    controlKeys.auditDetailsOf(scope),
    controlKeys.auditOf(scope),
  ]);
  yield [
    endpointKeys.endpointCount(scope),
    duplicateKeys.recent(tenant),
    orderKeys.orders(tenant),
    tenantKeys.usage(tenant),
    retentionKeys.watermark("tenants", tenant),
  ];
}

async function* eventRows(kv: Kv, tenant: TenantId, wider: WiderEndpoints): Pages {
  const family = eventKeys.eventsOfTenant(tenant);
  for await (const blocks of pages(kv, family)) {
    const events = blocks.flatMap(({ key, value }) => {
      const first = key.at(-1) as EventKey, entries = entriesOf(first, value);
      return entries.map(({ key }, i): Indexed => ({ key, first, last: i === entries.length - 1 }));
    });
    for (let i = 0; i < events.length; i += EVENTS_PER_PAGE) {
      const page = events.slice(i, i + EVENTS_PER_PAGE);
      yield* wider.rowsOfEvents(page.map(({ key }) => key));
      yield await rowsOfEvents(kv, family, page);
    }
  }
}

async function* endpointRows(kv: Kv, endpoint: EndpointId): Pages {
  yield [
    endpointKeys.endpoint(endpoint),
    endpointKeys.certificates(endpoint),
    endpointKeys.token(endpoint),
    endpointKeys.health(endpoint),
    retentionKeys.watermark("endpoints", endpoint),
    troubleKeys.entry(endpoint),
    troubleKeys.givenUp(endpoint),
    incidentKeys.incident(endpoint),
    incidentKeys.evidence(endpoint),
    delayKeys.entry(endpoint),
    endpointKeys.lastRequest(endpoint),
    recoveryKeys.replays(endpoint),
  ];
  const families = [
    catchUpKeys.allOf,
    cancellationKeys.cancellationsOf,
    resolvedKeys.begunOf,
    recoveryKeys.runningOf,
    recoveryKeys.recoveriesOf,
    recoveryKeys.recoveryPagesOf,
    recoveryKeys.missedOf,
    recoveryKeys.supersededOf,
    jobKeys.parkedOf,
    orderKeys.placesOf,
    orderKeys.linesOf,
    transformationKeys.transformationsOf,
    attemptKeys.exchangesOf,
    attemptKeys.pastUrlsOf,
    attemptKeys.attemptsOf,
    attemptKeys.deliveryStatesOf,
    failureKeys.failuresOf,
    failureKeys.undeliveredOf,
    consoleKeys.hoursOf,
    consoleKeys.daysOf,
    consoleKeys.replayRunsOf,
  ];
  yield* allUnder(kv, families.map((of) => of(endpoint)));
}

/** Every owner has a counter, also after its erasure. */
async function* ownerRows(kv: Kv, tenant: TenantId, wider: WiderEndpoints, isFinal: boolean): Pages {
  for (const kind of OWNER_KIND_NAMES) {
    for await (const counters of pages(kv, ownerKeys.ownerMetasOf(kind, tenant))) {
      const owners = counters.map(({ key }): OwnerRef => ({ kind, tenant, id: key.at(-1) as string }));
      yield* wider.linesOf(owners, isFinal);
      if (kind !== "custom") { for (const owner of owners) yield* lookupRows(kv, owner); }
      yield isFinal ? counters.map(({ key }) => key) : [];
    }
    yield* allUnder(kv, [
      ownerKeys.ownerStatesOf(kind, tenant),
      ownerKeys.ownersOfTenant(tenant, kind),
      eventKeys.eventsDeletedOf(kind, tenant),
    ]);
  }
}

/** The rows under the id of one of the mail product's owners. A request has a second id in its state. */
async function* lookupRows(kv: Kv, owner: OwnerRef): Pages {
  if (owner.kind === "mailbox") {
    yield* allUnder(kv, [attemptKeys.exchangesOfIdentity(owner.id as IdentityId)]);
  }
  const request = owner.kind === "job" ? await kv.get(ownerKeys.ownerState(owner, "job")) : null;
  const ids = new Set([owner.id, (request?.value as { id: string } | null)?.id ?? owner.id]);
  yield Array.from(ids, ownerKeys.ownerOf);
}

async function* allUnder(kv: Kv, prefixes: readonly Prefix<unknown>[]): Pages {
  for (const prefix of prefixes) {
    for await (const rows of pages(kv, prefix)) yield rows.map(({ key }) => key);
  }
}

async function* pages<T>(kv: Kv, prefix: Prefix<T>): AsyncGenerator<KvEntry<T>[]> {
  let rows: KvEntry<T>[] = [];
  for await (const row of kv.list({ prefix }, { batchSize: PAGE })) {
    if (rows.push(row) < PAGE) continue;
    yield rows;
    rows = [];
  }
  if (rows.length > 0) yield rows;
}
