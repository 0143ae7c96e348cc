/** What a file on Node keeps of values that were erased or have expired. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import type { Key } from "../../../../lib/store/key.ts";
import type { Kv } from "../../../../lib/store/kv.ts";
import { seeded } from "../../../support/manual_time.ts";
import { eventually } from "../../../support/within.ts";
import { countOf, withFile } from "./open.ts";

const keyOf = (n: number, family: string = "event"): Key<unknown> => [family, n];

/** The numbers of the values of which the file or its log has any part. */
function numbersIn(path: string): Set<number> {
  const bytes = readFileSync(path, "latin1") + readFileSync(`${path}-wal`, "latin1");
  return new Set(bytes.matchAll(/<(\d{6})>/g).map(([, n]) => Number(n)));
}

/** Values grow at the end of their family, in front of another family, as events do. */
async function fill(kv: Kv, count: number, bytes: number, unit: () => number): Promise<void> {
  for (let n = 0; n < count;) {
    const commit = kv.atomic();
    do {
      const value = `<${String(n).padStart(6, "0")}>`.repeat(bytes / 8 * (0.8 + 0.4 * unit()));
      commit.set(keyOf(n), value).set(keyOf(n, `index-${n % 10}`), "x".repeat(150));
    } while (++n % 50 !== 0);
    await commit.commit();
  }
}

async function erase(kv: Kv, numbers: readonly number[]): Promise<void> {
  await numbers.reduce((commit, n) => commit.set(keyOf(n), "erased"), kv.atomic()).commit();
  await kv.scrub!(numbers.map((n) => keyOf(n)));
}

for (const bytes of [300, 700, 2_500]) {
  test(
    `scrub: no part of an erased value of ${bytes} bytes stays in the file or its log`,
    withFile(async ({ open, path }) => {
      const kv = await open(), unit = seeded(bytes), all = Array.from({ length: 2_000 }, (_, n) => n);
      await fill(kv, all.length, bytes, unit);
      const erased = all.filter(() => unit() < 0.3);
      await erase(kv, erased);
      assert.deepEqual([...numbersIn(path).symmetricDifference(new Set(all))].sort((a, b) => a - b), erased);
    }),
  );
}

test(
  "scrub: the rows that it rewrites keep their values, versions and expiry",
  withFile(async ({ open, sql }) => {
    const kv = await open(), db = sql(), rows = (): unknown[] => db.prepare("select * from kv").all();
    await kv.scrub!([keyOf(0)]);
    await fill(kv, 100, 300, seeded(1));
    await kv.atomic().set(keyOf(1), new Uint8Array()).set(keyOf(2), 2n, { expireIn: 86_400_000 }).commit();
    const before = rows();
    await kv.scrub!([keyOf(0, "z"), keyOf(3), keyOf(0, "a")]);
    assert.deepEqual(rows(), before);
  }),
);

test(
  "scrub: a log that a backup still reads is truncated once that has ended",
  withFile(async ({ open, path, sql }) => {
    const kv = await open(), backup = sql();
    await fill(kv, 50, 300, seeded(1));
    backup.exec("begin; select count(*) from kv");
    await erase(kv, [7]);
    assert.ok(numbersIn(path).has(7), "the snapshot still needs the value");
    backup.exec("commit");
    await eventually("the value is gone", () => !numbersIn(path).has(7));
  }),
);

test(
  "expiry: transactions follow each other until no expired row is left",
  withFile(async ({ open, sql }) => {
    await open();
    const db = sql();
    // At one transaction a second these would outlast the wait.
    db.exec(`with recursive n(i) as (select 1 union all select i + 1 from n where i < 60000)
    insert into kv (k, v, v_encoding, version, expiration_ms) select cast(1e6 + i as blob), x'00', 3, 1, i from n`);
    await eventually("all have expired", () => countOf(db, "kv") === 0);
  }),
);
