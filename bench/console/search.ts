/** The rows of `bench console` for event search: lookups by id, and another tenant's latency during a text scan. */
import { createKey } from "../../actors/accounts/keys/api_keys.ts";
import { Indexer } from "../../actors/search/index/indexer.ts";
import type { TenantId } from "../../lib/ids.ts";
import { realRandom, realTimers } from "../../lib/runtime/ports.ts";
import { permission } from "../../lib/store/rows/control.ts";
import { searchKeys } from "../../lib/store/rows/search.ts";
import type { Service } from "../../service/create_service.ts";
import type { SearchPage } from "../../routes/api/search/schemas.ts";
import { atRate, EVENT_TYPE, invoice, median, spread } from "../payload.ts";

const LOOKUP_TARGET_MS = 50, P99_TARGET_RATIO = 2;
/** Each of its scattered results has its status read at each endpoint. */
const RARE_TYPE_LIMIT_MS = 175;
const VISITS = 15;
/** Calm and scanning phases alternate, so that a change of the machine's load meets both. */
const ROUNDS = 5, EVENTS_PER_PHASE = 300, EVENTS_PER_SECOND = 100;

/** What event number `i` has. An order has four events, and every tenth event has an id of its producer's. */
export const ownerOf = (i: number): string => i >> 2 === 1 ? NUMBER_OWNER : `order-${i >> 2}`;
export const givenIdOf = (i: number): string | undefined => i % 10 === 0 ? `paid-${i}` : undefined;
export const typeOf = (i: number): string => i % 50_000 === 1 ? RARE_TYPE : EVENT_TYPE;
const RARE_TYPE = "invoice.disputed", NUMBER_OWNER = "1001";

export interface Stored {
  tenant: TenantId;
  events: number;
  firstId: string;
  lastId: string;
}

type Call = (method: string, path: string, body?: unknown) => Promise<unknown>;

/** Indexes events that were loaded in bulk, as a running service would have done meanwhile. */
export async function buildIndex(server: Service): Promise<void> {
  const began = performance.now();
  const indexer = new Indexer({
    ...server.services,
    timers: realTimers,
    random: realRandom,
  });
  // The service's own sweep may be at it too, and then one of the two gives way.
  for (let upto: unknown, before: unknown = null; upto !== before;) {
    before = upto;
    indexer.want();
    await indexer.run(() => false);
    upto = (await server.services.kv.get(searchKeys.state())).value?.upto;
  }
  console.log(`indexed in ${((performance.now() - began) / 1_000).toFixed(1)} s\n`);
}

/** @returns how many rows break their limits */
export async function measureSearch(server: Service, stored: Stored): Promise<number> {
  console.log();
  return await lookups(server, stored) + await duringScan(server, stored.tenant);
}

async function lookups(server: Service, { tenant, events, firstId, lastId }: Stored): Promise<number> {
  const newest = Math.floor((events - 1) / 10) * 10;
  const queries: [name: string, query: string, hits: boolean][] = [
    ["oldest owner", `q=${ownerOf(0)}`, true],
    ["newest owner", `q=${ownerOf(newest)}`, true],
    ["owner that is a number", `q=${NUMBER_OWNER}`, true],
    ["owner in other spelling", `q=Order+%23${newest >> 3}`, true],
    ["no such owner", "q=order-none&match=id", false],
    ["oldest own id", `q=${givenIdOf(0)}`, true],
    ["newest own id", `q=${givenIdOf(newest)}`, true],
    ["oldest event id", `q=${firstId}`, true],
    ["newest event id", `q=${lastId}`, true],
    ["no such event id", `q=evt_${"0".repeat(26)}`, false],
    ["tenant id", `q=${tenant}`, true],
    ["tenant slug", "q=bench", true],
    ["rare type", `q=${RARE_TYPE}`, true],
    ["frequent type", `q=${EVENT_TYPE}`, true],
  ];
  let missed = 0;
  for (const level of ["platform", "tenant"] as const) {
    const call = await callerOf(server, level === "tenant" ? tenant : null);
    for (const [name, query, hits] of queries) {
      const times: number[] = [];
      for (let i = 0; i < VISITS; i++) {
        const start = performance.now(),
          { data, search } = await call("GET", `/v1/events?${query}`) as SearchPage;
        times.push(performance.now() - start);
        if (hits ? data.length === 0 : !search.complete) throw new Error(`${query} gave a wrong result`);
      }
      const limitMs = query.endsWith(RARE_TYPE) ? RARE_TYPE_LIMIT_MS : LOOKUP_TARGET_MS;
      missed += report(`${name}, ${level} key`, median(times), limitMs, "ms");
    }
  }
  return missed;
}

async function duringScan(server: Service, tenant: TenantId): Promise<number> {
  const platform = await callerOf(server, null);
  const other = await platform("POST", "/v1/tenants", { slug: "other", name: "Other" }) as { id: TenantId };
  await platform("PUT", `/v1/event-types/${EVENT_TYPE}`, { description: "Paid" });
  const send = await callerOf(server, other.id), calm: number[] = [], beside: number[] = [];
  const phase = (times: number[]): Promise<void> => {
    const start = performance.now();
    return atRate(EVENTS_PER_PHASE, EVENTS_PER_SECOND, async (i) => {
      // From when it was due, so that a blocked event loop counts.
      const due = Math.min(performance.now(), start + i * 1_000 / EVENTS_PER_SECOND);
      await send("POST", "/v1/events", { type: EVENT_TYPE, data: invoice(i) });
      times.push(performance.now() - due);
    });
  };
  await phase([]);
  let scanned = 0;
  for (let round = 0; round < ROUNDS; round++) {
    await phase(calm);
    let isOver = false;
    const scan = async (): Promise<void> => {
      const path = `/v1/events?q=nowhere${round % 2 === 0 ? `&tenant_id=${tenant}` : ""}`;
      while (!isOver) scanned += (await platform("GET", path) as SearchPage).search.scanned;
    };
    await Promise.all([scan(), phase(beside).finally(() => isOver = true)]);
  }
  const [calmMs, besideMs] = [spread(calm).p99, spread(beside).p99];
  console.log(`another tenant's p99: ${calmMs} ms calm, ${besideMs} ms while ${scanned} events were scanned`);
  return report("p99 during a text scan", besideMs / calmMs, P99_TARGET_RATIO, "× calm");
}

function report(name: string, value: number, target: number, unit: string): number {
  const verdict = value > target ? `  over ${target} ${unit}` : "";
  console.log(`${name.padEnd(40)} ${value.toFixed(1).padStart(8)} ${unit}${verdict}`);
  return value > target ? 1 : 0;
}

/** With a new key, of a tenant or of the platform. */
async function callerOf({ services, fetch }: Service, tenant: TenantId | null): Promise<Call> {
  const { secret } = await createKey(
    { ...services, pepper: services.config.keyPepper, mode: "test" },
    tenant === null
      ? { name: "bench", level: "platform", permissions: [...permission.options], expires_at: null }
      : {
        name: "bench",
        level: "tenant",
        tenant_id: tenant,
        permissions: ["events:read", "events:write"],
        expires_at: null,
      },
    null,
  );
  const headers = { authorization: `Bearer ${secret}`, "content-type": "application/json" };
  return async (method, path, body) => {
    const init = { method, headers, body: body === undefined ? null : JSON.stringify(body) };
    const response = await fetch(new Request(`http://127.0.0.1${path}`, init));
    if (!response.ok) throw new Error(`${method} ${path}: ${await response.text()}`);
    return await response.json();
  };
}
