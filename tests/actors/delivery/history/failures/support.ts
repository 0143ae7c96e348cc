/** What the tests of the failure index share: a history with every status, all pages of a list, and a count of rows read. */
import assert from "node:assert/strict";
import { stageOf } from "../../../../../actors/delivery/attempts/failure_index.ts";
import { SECOND_MS } from "../../../../../lib/limits.ts";
import type { Site } from "../../../accounts/deletion/support.ts";
import type { Json } from "../../../../routes/api/support.ts";
import { allAttempts, stateRows } from "../../../../support/rows.ts";
import type { World } from "../../../../support/world.ts";

export const URL = "https://picky.example.com/in";

/** Events that the receiver refuses so many times. */
export const refusedEvents = (...times: number[]) => times.map((refusals) => ({ data: { refusals } }));

/** An endpoint that makes three attempts, a minute apart. Its receiver refuses an event as often as its data says. */
export async function pickyEndpoint(w: World, url: string = URL) {
  const partner = await w.partner(),
    tenant = await w.tenant(partner),
    seen = new Map<string, number>();
  w.net.at(url, ({ id, body }) => {
    seen.set(id, (seen.get(id) ?? 0) + 1);
    return seen.get(id)! <= (JSON.parse(body).data.refusals ?? 0) ? 500 : 200;
  });
  const { id } = await w.endpoint(tenant, url, {
    retry_schedule: [60, 60],
    catch_up: false,
  });
  await w.advance(SECOND_MS);
  return { partner, tenant, id };
}

/** The items of all pages of a list of `/v1`. */
export async function allOf(
  site: Site,
  path: string,
  key?: string,
): Promise<Json[]> {
  const items: Json[] = [];
  for (let cursor = "", pages = 0; pages < 100; pages++) {
    const page = await site.ok("GET", `${path}${cursor}`, undefined, key);
    items.push(...page.data);
    if (page.next_cursor === null) return items;
    cursor = `&cursor=${page.next_cursor}`;
  }
  assert.fail(`${path} does not end`);
}

/** The keys that `work` looks up, plus the rows that its range reads return. */
export async function rowsReadBy(
  w: World,
  work: () => Promise<unknown>,
): Promise<number> {
  const { kv } = w.first, { get, getMany, list } = kv;
  let rows = 0;
  Object.assign(kv, {
    get: (...args: Parameters<typeof get>) => (rows++, get(...args)),
    getMany: (keys: Deno.KvKey[]) => (rows += keys.length, getMany(keys)),
    async *list(...args: Parameters<typeof list>) {
      for await (const row of list(...args)) yield (rows++, row);
    },
  });
  await work().finally(() => Object.assign(kv, { get, getMany, list }));
  return rows;
}

export async function indexKeys(w: World): Promise<string[]> {
  const keys = await Array.fromAsync(
    w.store.list({ prefix: [] }),
    ({ key }) => key.join(" "),
  );
  return keys.filter((key) => /^(failure|undelivered)/.test(key)).sort();
}

/** The index has exactly the entries that follow from the attempts and the states. */
export async function checkIndex(w: World): Promise<void> {
  const ofAttempts = (await allAttempts(w)).filter(({ value }) => ["failed", "dead"].includes(value.status))
    .map(({ endpoint, value }) => `failure ${endpoint} ${value.status} ${value.id}`);
  const ofStates = (await stateRows(w)).filter(({ value }) => stageOf(value) !== null)
    .map(({ key, value }) => ["undelivered", key[1], stageOf(value), key[2]].join(" "));
  assert.ok(ofAttempts.length > 0);
  assert.deepEqual(await indexKeys(w), [...ofAttempts, ...ofStates].sort());
}

const UNDELIVERED = ["failed", "missed", "retrying", "waiting"];

/** Each filter by status lists what the unfiltered list shows with that status. @returns the statuses that occur */
export async function checkEventFilters(
  site: Site,
  scope: string,
  key?: string,
): Promise<string[]> {
  const all = await allOf(site, `/v1/events?limit=100${scope}`, key);
  for (
    const filter of ["undelivered", "failed_or_missed", ...UNDELIVERED, "cancelled", "succeeded"]
  ) {
    const statuses = filter === "undelivered" ? UNDELIVERED : filter.split("_or_");
    assert.deepEqual(
      await allOf(
        site,
        `/v1/events?limit=7&delivery_status=${filter}${scope}`,
        key,
      ),
      all.filter(({ delivery }) => statuses.includes(delivery.status)),
      `${filter}${scope}`,
    );
  }
  return all.map(({ delivery }) => delivery.status);
}
