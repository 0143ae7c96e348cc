/**
 * `deno task bench console [N]`: how long the console's pages take with N deliveries stored (1,000,000 by default), over 20
 * endpoints and 24 hours, beside 10,000 other endpoints, of which 200 need a person, on a KV file. Prints each page's median and exits 1 when one is over 100 ms,
 * or when event search breaks a limit (`search.ts`).
 */
import { createKey } from "../../actors/accounts/keys/api_keys.ts";
import { DEFAULT_POLICY } from "../../actors/accounts/tenants/policy.ts";
import { firstWrites } from "../../actors/delivery/attempts/first_attempts.ts";
import { indexedAttemptWrites } from "../../actors/delivery/attempts/failure_index.ts";
import { pause } from "../../lib/runtime/waits.ts";
import { indexWrites } from "../../lib/store/events/event_index.ts";
import { eventWrites, type StoredEvent } from "../../lib/store/events/event_store.ts";
import { writeAll } from "../../lib/store/commit/commit_batch.ts";
import type { Write } from "../../lib/store/kv.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";
import { consoleKeys, type HourRow } from "../../lib/store/rows/console.ts";
import { permission } from "../../lib/store/rows/control.ts";
import { endpointKeys } from "../../lib/store/rows/endpoints.ts";
import { jobKeys } from "../../lib/store/rows/jobs.ts";
import { recoveryKeys } from "../../lib/store/rows/recoveries.ts";
import { tenantKeys } from "../../lib/store/rows/tenants.ts";
import { realIds, realNow, realRandom, realTimers } from "../../lib/runtime/ports.ts";
import { buildEnvelope } from "../../lib/events/envelope.ts";
import { countDuration } from "../../lib/histogram.ts";
import {
  type EndpointId,
  type EventId,
  type EventKey,
  firstAttemptId,
  type GivenId,
  type JobId,
  type TenantId,
  ulidFrom,
} from "../../lib/ids.ts";
import { DAY_MS, HOUR_MS } from "../../lib/limits.ts";
import { startServer } from "../../main.ts";
import type { Service } from "../../service/create_service.ts";
import { parseConfig } from "../../runtimes/deno/config.ts";
import { Visitor } from "../../tests/routes/console/support.ts";
import { invoice } from "../payload.ts";
import { CONSOLE_PAGES, PORTAL_PAGES } from "../size/console_pages.ts";
import { buildIndex, givenIdOf, measureSearch, ownerOf, typeOf } from "./search.ts";
import { noNames } from "../../tests/support/no_names.ts";
import { fillMonth } from "./month.ts";

const TARGET_MS = 100;
const ENDPOINTS = 20, PER_COMMIT = 180, VISITS = 15;
/** Other tenants, with 10 endpoints each. Every fiftieth endpoint fails, is paused or is off. */
const TENANTS = 1_000, OF_EACH = 10, TROUBLED = 50, WAITING = 40;

const TENANT = { partner_id: null, policy: DEFAULT_POLICY, updated_at: 0 };
const ENDPOINT = {
  partner_id: null,
  events: ["*"],
  identity_ids: null,
  description: null,
  disabled_reason: null,
  secret_enc: "",
  prev_secret_enc: null,
  prev_secret_expires_at: null,
  deleted_at: null,
};

/** Each event matches one endpoint. */
const channelOf = (i: number): string => `region-${i % ENDPOINTS}`;

const n = Number(Deno.args[0] ?? 1_000_000);
const folder = await Deno.makeTempDir();
const parsed = parseConfig({ PM_PORT: "0", PM_STORE: `${folder}/pm.db`, PM_LOG: "off" });
const server = await startServer(parsed, { host: { resolver: noNames } });
let slow = 0;
try {
  const { key, tenant, endpoints, call } = await prepare(server, server.services.config.keyPepper);
  const { first, last } = await fill(server, tenant, endpoints);
  await crowd(server.services);
  await fillMonth(server.services.kv, endpoints, realNow());
  await buildIndex(server);
  await countStorage(server.services, tenant);
  const visitor = new Visitor({ fetch: server.fetch } as Visitor["api"], `http://127.0.0.1:${server.port}`);
  await visitor.signIn(key);
  const customer = new Visitor(visitor.api, visitor.origin);
  await customer.enter((await call("POST", `/v1/tenants/${tenant}/portal-links`, { mode: "manage" })).url);
  const ids: Record<string, string> = { tenant, endpoint: endpoints[0]!, event: last, type: typeOf(0) };
  for (
    const [who, by, paths] of [["console", visitor, CONSOLE_PAGES], [
      "portal",
      customer,
      PORTAL_PAGES,
    ]] as const
  ) {
    for (const path of paths) {
      const { firstMs, ms } = await timePage(
        by,
        `/console${path.replace(/\{(\w+)\}/g, (_, name) => ids[name]!)}`,
      );
      if (ms > TARGET_MS) slow++;
      console.log(
        `${`${who} ${path}`.padEnd(56)} ${ms.toFixed(1).padStart(8)} ms, first ${firstMs.toFixed(0)} ms${
          ms > TARGET_MS ? `  over ${TARGET_MS} ms` : ""
        }`,
      );
    }
  }
  slow += await measureSearch(server, { tenant, events: n, firstId: first, lastId: last });
} finally {
  await server.stop();
  await Deno.remove(folder, { recursive: true });
}
Deno.exit(slow === 0 ? 0 : 1);

async function prepare(server: Service, pepper: Uint8Array) {
  const { kv, committer } = server.services;
  const { secret: key } = await createKey(
    { kv, committer, now: realNow, ids: realIds(), random: realRandom, pepper, mode: "test" },
    { name: "bench", level: "platform", permissions: [...permission.options], expires_at: null },
    null,
  );
  const call = async (method: string, path: string, body: unknown) => {
    const headers = { authorization: `Bearer ${key}`, "content-type": "application/json" };
    const request = new Request(`http://127.0.0.1${path}`, { method, headers, body: JSON.stringify(body) });
    return await (await server.fetch(request)).json();
  };
  const tenant: TenantId = (await call("POST", "/v1/tenants", { slug: "bench", name: "Bench" })).id;
  const endpoints: EndpointId[] = [];
  for (let i = 0; i < ENDPOINTS; i++) {
    const url = `https://hooks${i}.example.com/in`;
    endpoints.push(
      (await call("POST", `/v1/tenants/${tenant}/webhooks`, { url, events: ["*"], channels: [channelOf(i)] }))
        .id,
    );
  }
  // The endpoints are older than their events.
  for (const key of endpoints.map(endpointKeys.endpoint)) {
    const at = realNow() - 31 * DAY_MS;
    await kv.atomic().set(key, { ...(await kv.get(key)).value!, created_at: at, updated_at: at }).commit();
  }
  await call("PUT", `/v1/event-types/${typeOf(0)}`, { example: invoice(0) });
  return { key, tenant, endpoints, call };
}

/** Adds up the size of the events that were loaded in bulk, as a running service would have done meanwhile. */
async function countStorage({ kv, storage }: Service["services"], tenant: TenantId): Promise<void> {
  const row = (await kv.get(tenantKeys.tenant(tenant))).value!;
  for (let bytes = 0, before = -1; bytes !== before;) {
    before = bytes;
    await storage.renew(row);
    bytes = (await storage.usageOf([row]))[0]!.bytes;
  }
}

async function crowd({ kv, ids }: Service["services"]): Promise<void> {
  const now = realNow();
  for (let t = 0; t < TENANTS; t++) {
    const commit = kv.atomic(), tenant = ids.next("tenant");
    commit.set(tenantKeys.tenant(tenant), {
      ...TENANT,
      id: tenant,
      slug: `t${t}`,
      name: `Tenant ${t}`,
      created_at: now,
    });
    for (let i = 0; i < OF_EACH; i++) {
      const id = ids.next("endpoint"), number = t * OF_EACH + i, troubled = number % TROUBLED === 0;
      const row = { ...ENDPOINT, id, tenant_id: tenant, url: `https://hooks${number}.example.com/in` };
      const off = troubled && number % 3 === 0;
      commit.set(endpointKeys.endpoint(id), { ...row, enabled: !off, created_at: now, updated_at: now });
      commit.set(endpointKeys.endpointOfScope({ level: "tenant", tenant }, id), true);
      commit.set(endpointKeys.health(id), {
        consecutive_failures: troubled ? 40 : 0,
        failing_since: troubled ? now - HOUR_MS : null,
        last_success_at: now - HOUR_MS,
        last_failure_at: null,
      });
      if (troubled) trouble(commit, id, tenant, off);
    }
    await commit.commit();
  }
}

/** Events that wait for an endpoint or that it missed, and its last attempts. */
function trouble(
  commit: ReturnType<Service["services"]["kv"]["atomic"]>,
  id: EndpointId,
  tenant: TenantId,
  off: boolean,
) {
  // Their numbers follow the large tenant's, so that the searches for its owners do not find them.
  const events = Array.from(
    { length: WAITING },
    (_, i) => eventOf(tenant, realNow() - HOUR_MS + i, n + 2 + i),
  );
  writeAll(commit, [...events.flatMap((event) => eventWrites(event)), ...indexWrites(events)]);
  writeAll(commit, recorded(id, events.slice(0, 10).map((event) => attemptOf(event, id, true))));
  if (off) { for (const { key } of events) commit.set(recoveryKeys.missed(id, key), true); }
  else {
    const items = events.map(({ key, id, type }) => ({
      event: key,
      id,
      type,
      attempt: 2,
      first: 1,
      replay: false,
    }));
    const job = { v: 1, kind: "deliver", endpoint: id, items } as const;
    commit.set(
      jobKeys.queued(id, realNow() + DAY_MS, ulidFrom(realNow(), realRandom.bytes(10)) as JobId),
      job,
    );
  }
}

/** N events, each delivered to one endpoint, one in fifty failed; and the hours the pages draw. */
async function fill(
  server: Service,
  tenant: TenantId,
  endpoints: EndpointId[],
): Promise<Record<"first" | "last", EventId>> {
  const { kv } = server.services;
  const from = realNow() - DAY_MS;
  const hours = new Map<string, HourRow>();
  let first = "" as EventId, last = first;
  for (let done = 0; done < n;) {
    const commit = kv.atomic(), events: StoredEvent[] = [];
    const attempts = new Map(endpoints.map((endpoint) => [endpoint, [] as AttemptRow[]]));
    for (let i = 0; i < PER_COMMIT && done < n; i++, done++) {
      const at = Math.floor(from + (DAY_MS - 1_000) * done / n);
      const event = { ...eventOf(tenant, at, done), channels: [channelOf(done)] };
      const endpoint = endpoints[done % ENDPOINTS]!;
      first ||= event.id;
      last = event.id;
      events.push(event);
      writeAll(commit, eventWrites(event, { given: givenIdOf(done) as GivenId | undefined }));
      attempts.get(endpoint)!.push(attemptOf(event, endpoint, done % 50 === 0));
      for (const subject of [endpoint, "all"]) count(hours, subject, at, done % 50 === 0);
    }
    writeAll(commit, indexWrites(events));
    for (const [endpoint, rows] of attempts) writeAll(commit, recorded(endpoint, rows));
    await commit.commit();
  }
  for (const [name, row] of hours) {
    const [subject, hour] = name.split(" ");
    await kv.atomic().set(consoleKeys.hour(subject!, Number(hour), "bench"), row).commit();
  }
  return { first, last };
}

function eventOf(tenant: TenantId, at: number, i: number): StoredEvent {
  const key = ulidFrom(at, realRandom.bytes(10)) as EventKey, id = `evt_${key}` as EventId;
  const scope = { tenant, partner: null, identity: null, about: null };
  const envelope = {
    id,
    type: typeOf(i),
    occurredAt: at,
    tenant,
    identity: null,
    owner: ownerOf(i),
    sequence: i + 1,
  };
  const body = buildEnvelope({ ...envelope, data: invoice(i) });
  return {
    key,
    id,
    type: envelope.type,
    ...scope,
    kind: "custom",
    owner: ownerOf(i),
    seq: i + 1,
    at,
    body,
  };
}

function attemptOf(event: StoredEvent, endpoint: EndpointId, failed: boolean): AttemptRow {
  const isLast = failed && event.seq! % 1_000 === 501;
  return {
    id: firstAttemptId(endpoint, event.key),
    event: event.key,
    event_id: event.id,
    event_type: event.type,
    tenant_id: event.tenant,
    attempt: 1,
    first_attempt: 1,
    status: isLast ? "dead" : failed ? "failed" : "succeeded",
    http_status: failed ? 500 : 204,
    error: failed ? "status_5xx" : null,
    duration_ms: 12,
    next_attempt_at: failed && !isLast ? event.at + 2 * DAY_MS : null,
    created_at: event.at,
  };
}

/** Those that succeeded are their deliveries' states themselves. */
function recorded(endpoint: EndpointId, rows: AttemptRow[]): Write[] {
  const failed = rows.filter(({ status }) => status !== "succeeded");
  return [
    ...firstWrites(endpoint, rows.filter((row) => !failed.includes(row))),
    ...failed.flatMap((row) => indexedAttemptWrites(endpoint, null, row)),
  ];
}

function count(hours: Map<string, HourRow>, subject: string, at: number, failed: boolean): void {
  const name = `${subject} ${Math.floor(at / HOUR_MS) * HOUR_MS}`;
  const row = hours.get(name) ?? { succeeded: 0, failed: 0, dead: 0, took: [], latency: [] };
  hours.set(name, row);
  row[failed ? "failed" : "succeeded"]++;
  countDuration(row.took, 12);
  if (!failed) countDuration(row.latency, 40);
}

/** The first visit fills caches. The pause keeps the key under its rate limit. */
async function timePage(visitor: Visitor, path: string): Promise<{ firstMs: number; ms: number }> {
  await pause(VISITS * 100, realTimers);
  const times: number[] = [];
  for (let i = 0; i < VISITS; i++) {
    const start = performance.now();
    const { status } = await visitor.get(path);
    times.push(performance.now() - start);
    if (status !== 200) throw new Error(`${path} answered ${status}`);
  }
  return { firstMs: times[0]!, ms: times.sort((a, b) => a - b)[VISITS >> 1]! };
}
