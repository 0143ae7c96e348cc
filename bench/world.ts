/**
 * The system as `main.ts` wires it, on a KV file, without its HTTP side: real clock, real sockets, the defaults of the
 * configuration, metrics, and the log, which nobody reads. One tenant, and endpoints at the bench's receiver.
 */
import { open } from "node:fs/promises";
import { makeObserver } from "../actors/delivery/observe.ts";
import { makeSystem, type System } from "../actors/system.ts";
import { secretAad } from "../actors/delivery/endpoints/secrets.ts";
import { SUCCESSES_LOGGED } from "../lib/settings/descriptions/service.ts";
import type { Host } from "../service/host.ts";
import { permits } from "../lib/http/guard/guarded_http.ts";
import type { Kv } from "../lib/store/kv.ts";
import { openStoreIn } from "../lib/store/open_store.ts";
import { endpointKeys, type EndpointRow } from "../lib/store/rows/endpoints.ts";
import { orderKeys } from "../lib/store/rows/order.ts";
import { tenantKeys, type TenantRow } from "../lib/store/rows/tenants.ts";
import { settingsOfStore } from "../lib/settings/pipeline.ts";
import { realClock, realIds, realNow, realRandom, realTimers } from "../lib/runtime/ports.ts";
import { LogOutput } from "../lib/runtime/log_output.ts";
import { makeSealer } from "../lib/runtime/seal.ts";
import { makeTelemetry } from "../lib/runtime/telemetry.ts";
import type { EndpointId, TenantId } from "../lib/ids.ts";
import { EVENT_TYPE, invoice, SECRET } from "./payload.ts";

export const TENANT = "ten_01BENCH0000000000000000000" as TenantId;
export const MASTER_KEY = new Uint8Array(32).fill(7);
export const HASH_KEY = new Uint8Array(32).fill(9);
const OWNERS = 1_000;

export interface WorldOptions {
  /** How many owners the events are of; 1,000 unless said. */
  owners?: number | undefined;
  /** KV file. */
  file: string;
  /** Where the receiver listens: `http://127.0.0.1:port`. */
  origin: string;
  /** Paths there, an endpoint each. */
  paths: string[];
  /** True: each event goes to one endpoint, to the next one in turn. Default: to all. */
  inTurn?: boolean;
  /** False: appends leave due jobs, as on a platform that stops idle instances. Default true. */
  hotHandOff?: boolean;
  recordLingerMs?: number;
  /** The endpoints keep the order of each owner. */
  ordered?: boolean | undefined;
  /** Added to the clock. */
  shiftMs?: number;
}

export interface World {
  system: System;
  kv: Kv;
  /** Attempts recorded so far, by status. */
  recorded(): number;
  /** Appends event `i` to one of the thousand owners; resolves when it is durable. */
  append(i: number): Promise<unknown>;
  /** Resolves when `count` more attempts have been recorded than at the time of the call. */
  until(count: number): Promise<void>;
  close(): Promise<void>;
}

export const endpointId = (i: number): EndpointId =>
  `whk_01BENCH${String(i).padStart(19, "0")}` as EndpointId;

/** What a world takes from its runtime. */
export type WorldHost = Pick<Host, "storage" | "pinnedDialer" | "cpu">;

let processHost: WorldHost | null = null;

/** Sets the host of every world in this process. Its entry calls it once. */
export function useHost(host: WorldHost): void {
  processHost = host;
}

export async function openWorld(options: WorldOptions): Promise<World> {
  if (processHost === null) {
    throw new Error("Cannot open a world: the process has no host. Call useHost first.");
  }
  const { storage, pinnedDialer, cpu } = processHost;
  const ports = { timers: realTimers, now: realNow, clock: realClock, ids: realIds(), random: realRandom };
  const opened = await openStoreIn(storage, options.file, ports), { kv, can } = opened;
  const now = options.shiftMs === undefined ? realNow : () => realNow() + options.shiftMs!;
  const host = new URL(options.origin).host;
  const rules = { apiHost: null, consoleHost: null, platformDomain: null, allowedTargets: new Set([host]) };
  const dialer = pinnedDialer!({
    timers: realTimers,
    clock: () => performance.now(),
    permits: permits(rules),
  });
  const sealer = makeSealer(MASTER_KEY, null, realRandom);
  await seedEndpoints(kv, options, sealer.seal);

  const nowhere = await open("/dev/null", "w");
  const to = { write: async (bytes: Uint8Array) => (await nowhere.write(bytes)).bytesWritten };
  const output = new LogOutput({ to, timers: realTimers, lost() {} });
  const telemetry = makeTelemetry({ level: "info", now, write: output.write });
  const observer = makeObserver({ ...telemetry, now, successesLogged: SUCCESSES_LOGGED });
  let recorded = 0, waiting: { at: number; wake(): void }[] = [];
  const system = makeSystem({
    kv,
    ports: {
      cpu,
      now,
      clock: realClock,
      timers: realTimers,
      random: realRandom,
      ids: realIds(),
      resolver: { resolve: () => Promise.reject(new Error("no name is looked up here")) },
      dialer,
    },
    rules,
    sealer,
    hashKey: HASH_KEY,
    settings: {
      ...settingsOfStore(opened),
      jobShards: can.jobShards,
      doorbell: can.queue && options.shiftMs === undefined,
      hotHandOff: options.hotHandOff ?? true,
      recordLingerMs: options.recordLingerMs ?? 0,
    },
    observer: {
      ...observer,
      recorded(result, gaveUp) {
        observer.recorded(result, gaveUp);
        recorded++;
        if (waiting.length > 0 && recorded >= waiting[0]!.at) waiting.shift()!.wake();
      },
      disabled: (endpoint, reason) => console.error("disabled", endpoint, reason),
      failed: (what, error) => console.error("failed", what, error),
    },
  });
  const listening = can.queue ? kv.listenQueue(() => system.poke()) : Promise.resolve();
  return {
    system,
    kv,
    recorded: () => recorded,
    append: (i) =>
      system.owners.run(
        { kind: "custom", tenant: TENANT, id: `account-${i % (options.owners ?? OWNERS)}` },
        (tx) =>
          tx.append({
            type: options.inTurn ? typeOf(i % options.paths.length) : EVENT_TYPE,
            data: invoice(i),
          }),
      ),
    until: (count) =>
      new Promise((wake) => {
        waiting.push({ at: recorded + count, wake });
        waiting = waiting.sort((a, b) => a.at - b.at);
      }),
    async close() {
      await system.stop(1_000);
      await dialer.close();
      kv.close();
      await output.written();
      await nowhere.close();
      await listening.catch(() => {});
    },
  };
}

/** The type of the events that endpoint `i` alone receives. */
export const typeOf = (i: number): string => `${EVENT_TYPE}_${i}`;

export const tenantRow = (id: TenantId): TenantRow => ({
  id,
  partner_id: null,
  slug: "bench",
  name: "Bench",
  policy: { webhook_text_bytes: 16_384, retention: { events_days: 30 } },
  created_at: 0,
  updated_at: 0,
});

/** An endpoint that receives every event of its tenant. */
export const endpointRow = (
  id: EndpointId,
  tenant: TenantId,
  url: string,
  sealedSecret: string,
): EndpointRow => ({
  id,
  tenant_id: tenant,
  partner_id: null,
  url,
  events: ["*"],
  identity_ids: null,
  description: null,
  enabled: true,
  disabled_reason: null,
  secret_enc: sealedSecret,
  prev_secret_enc: null,
  prev_secret_expires_at: null,
  created_at: 0,
  updated_at: 0,
  deleted_at: null,
});

async function seedEndpoints(
  kv: Kv,
  { origin, paths, inTurn, ordered }: WorldOptions,
  seal: (bytes: Uint8Array<ArrayBuffer>, aad: string) => Promise<string>,
): Promise<void> {
  const commit = kv.atomic().set(tenantKeys.tenant(TENANT), tenantRow(TENANT)).set(
    endpointKeys.endpointsRevision(),
    crypto.randomUUID(),
  );
  for (const [i, path] of paths.entries()) {
    const id = endpointId(i);
    const row: EndpointRow = {
      ...endpointRow(id, TENANT, origin + path, await seal(SECRET, secretAad("secret_enc", id))),
      ...inTurn && { events: [typeOf(i)] },
      ...ordered && { ordering: "owner", order: 1 },
    };
    commit.set(endpointKeys.endpoint(id), row);
    commit.set(endpointKeys.endpointOfScope({ level: "tenant", tenant: TENANT }, id), true);
  }
  if (ordered) {
    const orders = Object.fromEntries(paths.map((_, i) => [endpointId(i), 1]));
    commit.set(orderKeys.ordering(), true).set(orderKeys.orders(TENANT), orders);
  }
  await commit.commit();
}
