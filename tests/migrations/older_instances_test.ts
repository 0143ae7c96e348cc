/** U1: a start raises a store from before version 10, unless a release that does not know that version runs on it. */
import assert from "node:assert/strict";
import { HOUR_MS, SECOND_MS } from "../../lib/limits.ts";
import type { TimerId } from "../../lib/runtime/ports.ts";
import { type Heartbeat, jobKeys } from "../../lib/store/rows/jobs.ts";
import { type SchemaRow, storeKeys } from "../../lib/store/rows/store.ts";
import { Schema, SchemaTooNewError } from "../../lib/store/versions/schema.ts";
import { openSchema, VERSIONS } from "../../migrations/versions.ts";

const START = 1_800_000_000_000;
const OLD_ROW: SchemaRow = { version: 6, job_shards: 1 };
const KEY = jobKeys.heartbeat("older");

const beat = (release: string | undefined, at = START): Heartbeat => ({ at, started_at: at, release });

/** Starts on a store of version 6 with one heartbeat. Time passes only in the start's waits, and `meanwhile` runs in each. */
async function startBeside(kv: Deno.Kv, found: Heartbeat, meanwhile?: () => Promise<unknown>) {
  await kv.atomic().set(storeKeys.schema(), OLD_ROW).set(KEY, found).commit();
  let waitedMs = 0;
  const after = (ms: number, callback: () => void): TimerId => {
    assert.ok((waitedMs += ms) < 60 * SECOND_MS, "the start waits for ever");
    return setTimeout(() => Promise.resolve(meanwhile?.()).then(callback));
  };
  const timers = { after, cancel: clearTimeout };
  const schema = await openSchema({ kv, now: () => START + waitedMs, timers, jobShards: 1 });
  return { schema, waitedMs };
}

const PATHS = [
  [undefined, "0.11.0 and then to 0.12.0 and then to 0.15.0"],
  ["0.11.0", "0.12.0 and then to 0.15.0"],
  ["0.12.0", "0.15.0"],
  ["0.14.0", "0.15.0"],
];

for (const [release, path] of PATHS) {
  Deno.test(`U1: beside a running ${release ?? "0.2.0"} a start is refused, names the way and changes nothing`, async () => {
    using kv = await Deno.openKv(":memory:");
    await assert.rejects(startBeside(kv, beat(release), () => kv.set(KEY, beat(release))), {
      name: "OlderReleaseRunningError",
      message: new RegExp(
        `release ${release ?? "0.2.0"} is running.*Stop every instance.*first upgrade to ${path}.$`,
      ),
    });
    assert.deepEqual((await kv.get(storeKeys.schema())).value, OLD_ROW);
  });
}

const HARMLESS: [why: string, found: Heartbeat, waitsMs: number][] = [
  ["an instance that crashed long ago", beat("0.8.0", START - HOUR_MS), 0],
  ["an instance that was killed two seconds ago", beat("0.8.0", START - 2 * SECOND_MS), 3_500],
  ["a killed instance whose clock was ahead", beat("0.8.0", START + HOUR_MS), 5_500],
  ["the previous release, which has not raised the store yet", beat("0.15.0"), 0],
];

for (const [why, found, waitsMs] of HARMLESS) {
  Deno.test(`U1: the heartbeat of ${why} does not prevent a start`, async () => {
    using kv = await Deno.openKv(":memory:");
    const { schema, waitedMs } = await startBeside(kv, found);
    assert.deepEqual([schema.storedVersion, waitedMs], [10, waitsMs]);
    const older = { release: "0.8.0", versions: VERSIONS.slice(0, 6) };
    await assert.rejects(Schema.open({ kv, now: () => START, jobShards: 1, ...older }), SchemaTooNewError);
  });
}

Deno.test("U1: a start goes on as soon as the older instance has stopped", async () => {
  using kv = await Deno.openKv(":memory:");
  const { schema, waitedMs } = await startBeside(kv, beat("0.8.0"), () => kv.delete(KEY));
  assert.deepEqual([schema.storedVersion, waitedMs], [10, 500]);
});

Deno.test("U1: an application with an old mod.ts holds back neither the start nor the next version", async () => {
  using kv = await Deno.openKv(":memory:");
  const { schema } = await startBeside(kv, beat("0.4.0", 0));
  const version = async () => (await kv.get<SchemaRow>(storeKeys.schema())).value!.version;
  await schema.raise();
  assert.equal(await version(), 10, "the start's raise has not settled");
  await (await openSchema({ kv, now: () => START + HOUR_MS, jobShards: 1 })).raise();
  assert.equal(await version(), 11);
});
