/** What the tests of event search share. */
import assert from "node:assert/strict";
import { buildEnvelope } from "../../../lib/events/envelope.ts";
import {
  type EventKey,
  type IdentityId,
  idOfKey,
  type PartnerId,
  type TenantId,
  ulidFrom,
} from "../../../lib/ids.ts";
import { makeTelemetry } from "../../../lib/runtime/telemetry.ts";
import { writeAll } from "../../../lib/store/commit/commit_batch.ts";
import { indexWrites } from "../../../lib/store/events/event_index.ts";
import { eventWrites, type StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { SearchPage } from "../../../routes/api/search/schemas.ts";
import { type Api, callsOf, serve } from "../../routes/api/support.ts";
import { HASH_KEY } from "../../support/isolate.ts";
import type { World } from "../../support/world.ts";

export type Query = Record<string, string>;

export async function search(api: Pick<Api, "call">, key: string, query: Query): Promise<SearchPage> {
  const response = await api.call("GET", `/v1/events?${new URLSearchParams(query)}`, { key });
  assert.equal(response.status, 200, response.text);
  return response.body;
}

/** Follows the cursor to the end. */
export async function allPages(api: Pick<Api, "call">, key: string, query: Query): Promise<SearchPage[]> {
  const pages = [await search(api, key, query)];
  for (let cursor; (cursor = pages.at(-1)!.next_cursor) !== null;) {
    assert.ok(pages.push(await search(api, key, { ...query, cursor })) < 200, "the search does not end");
  }
  return pages;
}

export const idsOf = (...pages: SearchPage[]): string[] =>
  pages.flatMap(({ data }) => data.map(({ id }) => id));

export interface Planted {
  tenant: TenantId;
  partner?: PartnerId | null;
  identity?: IdentityId | null;
  owner: string;
  at: number;
  type?: string;
  data?: unknown;
}

let planted = 0;

/** Stores events at any time, without jobs, as the commits of any release do. */
export async function plant(kv: Kv, wanted: readonly Planted[]): Promise<StoredEvent[]> {
  const events = wanted.map(
    ({ tenant, partner = null, identity = null, owner, at, type = "order.paid", data = {} }): StoredEvent => {
      const serial = new Uint8Array(10);
      new DataView(serial.buffer).setUint32(6, ++planted);
      const key = ulidFrom(at, serial) as EventKey, id = idOfKey(key);
      const body = buildEnvelope({ id, type, occurredAt: at, tenant, identity, sequence: 1, data });
      return {
        key,
        id,
        type,
        tenant,
        partner,
        identity,
        about: null,
        kind: "custom",
        owner,
        seq: 1,
        at,
        body,
      };
    },
  );
  for (let i = 0; i < events.length; i += 300) {
    const commit = kv.atomic(), some = events.slice(i, i + 300);
    writeAll(commit, [...some.flatMap((event) => eventWrites(event)), ...indexWrites(some)]);
    await commit.commit();
  }
  return events;
}

/** The API over an isolate of a world, and a platform key. */
export async function apiOf(
  w: World,
  at = w.first,
): Promise<{ api: ReturnType<typeof callsOf>; key: string }> {
  const telemetry = makeTelemetry({ level: "error", now: w.now, write() {} });
  const api = callsOf({
    ...serve(at.system, { ...telemetry, hashKey: HASH_KEY, keyPepper: HASH_KEY }),
    kv: w.store,
  });
  return { api, key: (await api.key()).secret };
}

/** A store that notes the family of each read. */
export function counted(store: Kv): { kv: Kv; families: unknown[] } {
  const families: unknown[] = [];
  const kv: Kv = {
    get: (key) => (families.push(key[0]), store.get(key)),
    getMany: (keys) => (families.push(keys[0]?.[0]), store.getMany(keys)),
    list(selector, options) {
      families.push(("prefix" in selector ? selector.prefix : selector.start)[0]);
      return store.list(selector, options);
    },
    atomic: () => store.atomic(),
    listenQueue: (handler) => store.listenQueue(handler),
    close: () => store.close(),
  };
  return { kv, families };
}
