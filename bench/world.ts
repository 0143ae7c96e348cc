/**
 * The system as `main.ts` wires it, on a KV file, without its HTTP side: real clock, real sockets, the defaults of the
 * configuration, metrics, and the log, which nobody reads. One tenant, and endpoints at the bench's receiver.
 */
import { open } from "node:fs/promises";
import { makeObserver } from "../actors/delivery/observe.ts";
import { makeSystem, type System } from "../actors/system.ts";
import { secretAad } from "../actors/delivery/endpoints/secrets.ts";
import { SUCCESSES_LOGGED } from "../lib/settings/descriptions/service.ts";
import { permits } from "../lib/http/guard/guarded_http.ts";
import type { Kv } from "../lib/store/kv.ts";
import { openStoreIn } from "../lib/store/open_store.ts";
import { endpointKeys, type EndpointRow } from "../lib/store/rows/endpoints.ts";
import { tenantKeys, type TenantRow } from "../lib/store/rows/tenants.ts";
import { settingsOfStore } from "../lib/settings/pipeline.ts";
import { realClock, realIds, realNow, realRandom, realTimers } from "../lib/runtime/ports.ts";
import { LogOutput } from "../lib/runtime/log_output.ts";
import { makeSealer } from "../lib/runtime/seal.ts";
import { makeTelemetry } from "../lib/runtime/telemetry.ts";
import type { EndpointId, TenantId } from "../lib/ids.ts";
import { currentHost } from "../tests/support/host.ts";
import { EVENT_TYPE, HASH_KEY, invoice, MASTER_KEY, SECRET } from "./payload.ts";

export const TENANT = "ten_01BENCH0000000000000000000" as TenantId;
const OWNERS = 1_000;

export interface WorldOptions {
  /** KV file. */
  file: string;
  /** Where the receiver listens: `http://127.0.0.1:port`. */
  origin: string;
  /** Paths there, an endpoint each. */
  paths: string[];
  recordLingerMs?: number;
}

export interface World {
  system: System;
  kv: Kv;
  /** Appends event `i` to one of the thousand owners; resolves when it is durable. */
  append(i: number): Promise<unknown>;
  /** Resolves when `count` more attempts have been recorded than at the time of the call. */
  until(count: number): Promise<void>;
  close(): Promise<void>;
}

export const endpointId = (i: number): EndpointId =>
  `whk_01BENCH${String(i).padStart(19, "0")}` as EndpointId;

export async function openWorld(options: WorldOptions): Promise<World> {
  const { storage, pinnedDialer, cpu } = currentHost();
  const ports = { timers: realTimers, now: realNow, clock: realClock, ids: realIds(), random: realRandom };
  const opened = await openStoreIn(storage, options.file, ports), { kv, can } = opened;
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
  const telemetry = makeTelemetry({ level: "info", now: realNow, write: output.write });
  const observer = makeObserver({ ...telemetry, now: realNow, successesLogged: SUCCESSES_LOGGED });
  let recorded = 0, waiting: { at: number; wake(): void }[] = [];
  const system = makeSystem({
    kv,
    ports: {
      ...ports,
      cpu,
      resolver: { resolve: () => Promise.reject(new Error("no name is looked up here")) },
      dialer,
    },
    rules,
    sealer,
    hashKey: HASH_KEY,
    settings: {
      ...settingsOfStore(opened),
      jobShards: can.jobShards,
      doorbell: can.queue,
      hotHandOff: true,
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
    append: (i) =>
      system.owners.run(
        { kind: "custom", tenant: TENANT, id: `account-${i % OWNERS}` },
        (tx) => tx.append({ type: EVENT_TYPE, data: invoice(i) }),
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
  { origin, paths }: WorldOptions,
  seal: (bytes: Uint8Array<ArrayBuffer>, aad: string) => Promise<string>,
): Promise<void> {
  const commit = kv.atomic().set(tenantKeys.tenant(TENANT), tenantRow(TENANT)).set(
    endpointKeys.endpointsRevision(),
    crypto.randomUUID(),
  );
  for (const [i, path] of paths.entries()) {
    const id = endpointId(i);
    const row = endpointRow(id, TENANT, origin + path, await seal(SECRET, secretAad("secret_enc", id)));
    commit.set(endpointKeys.endpoint(id), row);
    commit.set(endpointKeys.endpointOfScope({ level: "tenant", tenant: TENANT }, id), true);
  }
  await commit.commit();
}
