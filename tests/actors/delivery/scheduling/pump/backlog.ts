/**
 * A system over a KV file with more due rows than it can take at once. Clock, timers and commits are real.
 * Receivers are functions, so that the cost of sockets plays no part.
 */
import { makeSystem, type System } from "../../../../../actors/system.ts";
import { indexWrites } from "../../../../../lib/store/events/event_index.ts";
import { eventWrites, type StoredEvent } from "../../../../../lib/store/events/event_store.ts";
import { writeAll } from "../../../../../lib/store/commit/commit_batch.ts";
import { makeJobs } from "../../../../../lib/store/jobs/jobs.ts";
import { realClock, realIds, realNow, realRandom, realTimers } from "../../../../../lib/runtime/ports.ts";
import { buildEnvelope } from "../../../../../lib/events/envelope.ts";
import type { EndpointId, EventId, EventKey, TenantId } from "../../../../../lib/ids.ts";
import type { AttemptRow } from "../../../../../lib/store/rows/attempts.ts";
import { endpointKeys, type EndpointRow } from "../../../../../lib/store/rows/endpoints.ts";
import { type DeliverItem, jobKeys } from "../../../../../lib/store/rows/jobs.ts";
import { tenantKeys, type TenantRow } from "../../../../../lib/store/rows/tenants.ts";
import { classifyResponse } from "../../../../../lib/http/outcome.ts";
import { PIPELINE_DEFAULTS } from "../../../../../lib/settings/pipeline.ts";
import { openStore } from "../../../../support/deno_store.ts";
import { cpuGuard } from "../../../../../runtimes/shared/cpu_guard.ts";
import { allAttemptsOf } from "../../../../support/rows.ts";
import { watch } from "../../../../support/watched_kv.ts";

export const { maxInFlight: MAX_IN_FLIGHT } = PIPELINE_DEFAULTS;
const TENANT = "ten_01J00000000000000000000000" as TenantId;
const ROWS_PER_COMMIT = 300;

export interface BacklogOptions {
  /** Shards of the job rows. Default 8. */
  shards?: number;
  /** `PM_RETRY_SCALE`. Default 1. */
  retryScale?: number;
}

export interface Backlog extends AsyncDisposable {
  /** Endpoints, in the order they were asked for. */
  readonly endpoints: EndpointId[];
  /** Sends that began, by endpoint. */
  readonly sent: Map<EndpointId, number>;
  /** The most sends there were under way at once. */
  maxOpen: number;
  /** Job rows written or deleted since the start. */
  jobWrites: number;
  /** Reads of job rows since the start. A list counts once. */
  jobReads: number;
  readonly recorded: () => number;
  /** Faults of ours. */
  readonly failures: { what: string; error: unknown }[];
  /** Writes `count` jobs that are due now, each with a new event for the endpoint. Only before `start`. */
  seed(endpoint: EndpointId, count: number): Promise<void>;
  start(): Promise<System>;
  /** How many job rows there are. */
  jobs(): Promise<number>;
  /** The rows of all attempts. */
  attempts(): Promise<AttemptRow[]>;
}

/** What a receiver does: answers after so many ms with a status. */
export type Receive = (endpoint: EndpointId) => { ms: number; status: number };

export async function openBacklog(
  endpoints: number,
  receive: Receive,
  { shards = 8, retryScale = 1 }: BacklogOptions = {},
): Promise<Backlog> {
  const folder = await Deno.makeTempDir({ prefix: "pm-backlog-" });
  const { kv: store, can: { commitsInFlight } } = await openStore(`${folder}/pm.db`);
  const kv = watch(store), ids = realIds();
  const rows = Array.from({ length: endpoints }, () => endpointRow(ids.next("endpoint")));
  for (let i = 0; i < rows.length; i += ROWS_PER_COMMIT) {
    const commit = store.atomic().set(tenantKeys.tenant(TENANT), tenantRow);
    for (const row of rows.slice(i, i + ROWS_PER_COMMIT)) {
      commit.set(endpointKeys.endpoint(row.id), row);
      commit.set(endpointKeys.endpointOfScope({ level: "tenant", tenant: TENANT }, row.id), true);
    }
    await commit.commit();
  }
  const sent = new Map<EndpointId, number>();
  const under = waits();
  let open = 0, recorded = 0;
  let system: System | null = null;

  const backlog: Backlog = {
    endpoints: rows.map((row) => row.id),
    sent,
    maxOpen: 0,
    jobWrites: 0,
    jobReads: 0,
    recorded: () => recorded,
    failures: [],
    async seed(endpoint, count) {
      const jobs = makeJobs({
        now: realNow,
        ulid: ids.ulid,
        instance: "seed",
        shards,
        doorbell: false,
      });
      for (let done = 0; done < count;) {
        const commit = store.atomic(), events: StoredEvent[] = [];
        for (let i = 0; i < ROWS_PER_COMMIT / 3 && done < count; i++, done++) {
          const event = eventOf(ids.ulid() as EventKey);
          events.push(event);
          const { key, id, type } = event;
          const item: DeliverItem = { event: key, id, type, attempt: 1, first: 1, replay: false };
          writeAll(commit, eventWrites(event));
          writeAll(commit, jobs.write({ v: 1, kind: "deliver", endpoint, items: [item] }, realNow()).writes);
        }
        writeAll(commit, indexWrites(events));
        await commit.commit();
      }
    },
    async start() {
      kv.beforeCommit = (written) => {
        for (const key of written) if (key[0] === jobKeys.jobs()[0]) backlog.jobWrites++;
      };
      kv.beforeRead = (key) => {
        if (key[0] === jobKeys.jobs()[0]) backlog.jobReads++;
      };
      system = makeSystem({
        kv,
        ports: {
          cpu: cpuGuard,
          now: realNow,
          clock: realClock,
          timers: realTimers,
          random: realRandom,
          ids,
          resolver: { resolve: () => nothingIsAsked() },
          dialer: { dial: () => nothingIsAsked(), close: () => Promise.resolve() },
        },
        rules: { apiHost: null, consoleHost: null, platformDomain: null, allowedTargets: new Set() },
        sealer: { seal: () => nothingIsAsked(), open: () => Promise.resolve(new Uint8Array(32).fill(1)) },
        hashKey: new Uint8Array(32).fill(7),
        settings: { commitsInFlight, jobShards: shards, retryScale },
        observer: {
          recorded: () => void recorded++,
          failed: (what, error) => void backlog.failures.push({ what, error }),
        },
        around: (http) => ({
          ...http,
          async send({ url }) {
            const endpoint = new URL(url).pathname.slice(1) as EndpointId;
            sent.set(endpoint, (sent.get(endpoint) ?? 0) + 1);
            backlog.maxOpen = Math.max(backlog.maxOpen, ++open);
            const { ms, status } = receive(endpoint);
            if (ms > 0) await under.wait(ms);
            open--;
            return { durationMs: ms, outcome: classifyResponse(status, null, realNow()) };
          },
        }),
      });
      await system.start();
      return system;
    },
    async jobs() {
      let rows = 0;
      for await (const _ of store.list({ prefix: jobKeys.jobs() })) rows++;
      return rows;
    },
    attempts: async () => (await allAttemptsOf(store)).map(({ value }) => value),
    async [Symbol.asyncDispose]() {
      const stopped = system?.stop(1_000);
      under.endAll();
      await stopped;
      store.close();
      await Deno.remove(folder, { recursive: true });
    },
  };
  return backlog;
}

const nothingIsAsked = () => Promise.reject(new Error("nothing is asked here: receivers are functions"));

/** Waits that a test's end cuts short. */
function waits() {
  const ends = new Set<() => void>();
  return {
    wait: (ms: number) =>
      new Promise<void>((resolve) => {
        const end = () => (ends.delete(end), realTimers.cancel(timer), resolve());
        const timer = realTimers.after(ms, end);
        ends.add(end);
      }),
    endAll: () => ends.forEach((end) => end()),
  };
}

const tenantRow: TenantRow = {
  id: TENANT,
  partner_id: null,
  slug: "backlog",
  name: "Backlog",
  policy: { webhook_text_bytes: 16_384, retention: { events_days: 30 } },
  created_at: 0,
  updated_at: 0,
};

const endpointRow = (id: EndpointId): EndpointRow => ({
  id,
  tenant_id: TENANT,
  partner_id: null,
  url: `https://hooks.example.com/${id}`,
  events: ["*"],
  identity_ids: null,
  description: null,
  enabled: true,
  disabled_reason: null,
  secret_enc: "x",
  prev_secret_enc: null,
  prev_secret_expires_at: null,
  created_at: 0,
  updated_at: 0,
  deleted_at: null,
});

function eventOf(key: EventKey): StoredEvent {
  const id = `evt_${key}` as EventId, type = "order.paid", at = realNow();
  const body = buildEnvelope({
    id,
    type,
    occurredAt: at,
    tenant: TENANT,
    identity: null,
    sequence: 1,
    data: { n: "1" },
  });
  const scope = { tenant: TENANT, partner: null, identity: null, about: null };
  return { key, id, type, ...scope, kind: "custom", owner: "o", seq: 1, at, body };
}
