/** Two tables behind one `Kv`: routing, commits and ranges that span both, and expiry. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { DAY_MS, HOUR_MS } from "../../../../lib/limits.ts";
import { EXPIRED_AT_ONCE } from "../../../../lib/store/drivers/postgres/statements.ts";
import type { Key } from "../../../../lib/store/key.ts";
import type { Kv } from "../../../../lib/store/kv.ts";
import { ManualTime } from "../../../support/manual_time.ts";
import { psql } from "../../../support/psql.ts";
import { sharedPostgres } from "../../../support/shared_postgres.ts";
import { eventually } from "../../../support/within.ts";
import { familiesIn, open, setAll, test } from "./support.ts";

const FAMILIES = ["ev", "health", "job", "job\0x", "jobs", "line", "seq"];
const KEYS: Key<unknown>[] = FAMILIES.flatMap((family) => [[family], [family, 1], [family, "a"]]);
const change = fc.record({
  key: fc.constantFrom(...KEYS),
  check: fc.constantFrom(
    "none",
    "none",
    "none",
    "current",
    "current",
    "current",
    "current",
    "absent",
    "stale",
  ),
  write: fc.constantFrom("none", "set", "set", "delete"),
});
const COMMITS = await fc.sample(fc.array(change, { minLength: 1, maxLength: 7 }), { seed: 1, numRuns: 300 });

/** Runs a commit. @returns its result, and what reads find afterwards */
async function observe(kv: Kv, n: number): Promise<unknown> {
  const commit = kv.atomic(), keys = COMMITS[n]!.map(({ key }) => key);
  for (const [i, { key, check, write }] of COMMITS[n]!.entries()) {
    if (check === "current") commit.check(await kv.get(key));
    else if (check !== "none") {
      commit.check({ key, versionstamp: check === "absent" ? null : "1".padStart(20, "0") });
    }
    if (write === "set") commit.set(key, `value ${n}.${i}`);
    else if (write === "delete") commit.delete(key);
  }
  const { ok } = await commit.commit(), options = { reverse: n % 2 === 0, batchSize: 5 };
  const rows = [
    ...await kv.getMany(keys),
    ...await Array.fromAsync(kv.list({ prefix: [keys[0]![0]!] }, options)),
    ...await Array.fromAsync(kv.list({ start: ["a"], end: ["t"] }, options)),
  ];
  return [ok, rows.map(({ key, value }) => [key, value])];
}

test("commits and reads over both tables agree with Deno KV", async () => {
  const server = await sharedPostgres(), url = server.url();
  const logged = server.log.length;
  using store = await open(url, { timers: new ManualTime().group().timers }),
    model = await Deno.openKv(":memory:");
  for (const n of COMMITS.keys()) {
    assert.deepEqual(await observe(store.kv, n), await observe(model, n), `commit ${n}`);
  }
  await setAll(store.kv, KEYS.map((key) => ({ key, value: 1 })));
  assert.deepEqual(await familiesIn(url, "queue"), [
    "health",
    "job",
    "line",
    "witness",
  ]);
  assert.deepEqual(await familiesIn(url, "rows"), ["ev", "jobs", "seq"]);
  assert.doesNotMatch(server.log.slice(logged), /ERROR/, "a failed check is no error of the server");
});

test("one sweep removes all expired rows of both tables", async () => {
  const url = (await sharedPostgres()).url();
  using store = await open(url);
  for (const family of ["req", "recovering"]) {
    const rows = Array.from(
      { length: 2.5 * EXPIRED_AT_ONCE },
      (_, i) => ({ key: [family, i], value: "short", expireIn: i % 3 * HOUR_MS }),
    );
    await setAll(store.kv, [...rows, { key: [family], value: "long", expireIn: DAY_MS }]);
  }
  await psql(url, "update pylota_store.rows set expires = expires - 5 where expires > 0");
  using _sweeper = await open(url);
  const count = (value: string) =>
    psql(url, `select count(*) from pylota_store.rows where value = 'J"${value}"'`);
  await eventually("they are gone", async () => await count("short") === "0");
  assert.equal(await count("long"), "2");
});
