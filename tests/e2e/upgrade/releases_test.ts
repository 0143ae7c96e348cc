/**
 * Two releases on one store (U1), with a version of the store that only the newer one knows. Both are this
 * code, told that they are another release.
 */
import assert from "node:assert/strict";
import { SECOND_MS } from "../../../lib/limits.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { type SchemaRow, storeKeys } from "../../../lib/store/rows/store.ts";
import { Schema, SchemaTooNewError, type StoreVersion } from "../../../lib/store/versions/schema.ts";
import { VERSIONS } from "../../../migrations/versions.ts";
import { heartbeats } from "../../support/rows.ts";
import { within } from "../../support/within.ts";
import { type Isolate, World } from "../../support/world.ts";

const BEFORE = VERSIONS.length;
const OLD = { release: "0.9.0", versions: VERSIONS };
const NEW = {
  release: "0.10.0",
  versions: [
    ...VERSIONS,
    { version: BEFORE + 1, release: "0.10.0" },
    { version: BEFORE + 2, release: "0.10.0" },
  ],
};

interface Instance extends Isolate {
  schema: Schema;
}
type Start = (release: { release: string; versions: readonly StoreVersion[] }) => Promise<Instance>;

async function store(body: (w: World, start: Start) => Promise<void>): Promise<void> {
  using kv = await Deno.openKv(":memory:");
  await kv.set(storeKeys.schema(), { version: BEFORE, job_shards: 1 });
  const w = new World(kv, 1);
  await body(w, async (release) => {
    const schema = await Schema.open({ kv, now: w.now, jobShards: 1, ...release });
    return Object.assign(await w.isolate({ schema }), { schema });
  });
  for (const { failures } of w.isolates) assert.deepEqual(failures, []);
}

const stored = async (w: World) => (await w.store.get<SchemaRow>(storeKeys.schema())).value!.version;

for (const end of ["stops", "is killed"]) {
  Deno.test(`U1: the version rises once the older instance ${end}, and a minute later new forms are written`, () =>
    store(async (w, start) => {
      const older = await start(OLD), newer = await start(NEW), beside = await start(NEW);
      await w.done(newer.system.sweep());
      assert.equal(await stored(w), BEFORE, "the older one lives");

      if (end === "stops") await w.done(older.system.stop(0));
      else older.crash();
      await w.advance(7 * SECOND_MS);
      await w.done(newer.system.sweep());
      assert.equal(await stored(w), BEFORE + 1);
      await w.advance(SECOND_MS);
      await w.done(beside.system.sweep());
      assert.equal(await stored(w), BEFORE + 1, "by one at a time");
      const versions = () => [newer.schema.version, beside.schema.version];
      await w.advance(58 * SECOND_MS);
      assert.deepEqual(versions(), [BEFORE, BEFORE]);
      await w.advance(SECOND_MS);
      assert.deepEqual(versions(), [BEFORE + 1, BEFORE + 1], "both know, only one has raised it");
      await w.done(beside.system.sweep());
      assert.equal(await stored(w), BEFORE + 2);
      await assert.rejects(start(OLD), SchemaTooNewError);
    }));
}

Deno.test("U1: the version rises after another instance has written the schema row, and only by one", () =>
  store(async (w) => {
    const open = () => Schema.open({ kv: w.store, now: w.now, jobShards: 1, ...NEW });
    const other = await open(), stale = [await open(), await open()];
    await other.noteSecretsChecked("digest");
    for (const schema of stale) {
      await schema.raise();
      assert.equal(await stored(w), BEFORE + 1);
      assert.equal(schema.secretsChecked?.digest, "digest");
    }
  }));

Deno.test("U1: an older instance that starts while the version rises, or was taken for dead, ends before new forms are written", () =>
  store(async (w, start) => {
    const newer = await start(NEW), hung = await start(OLD);
    const late = await Schema.open({ kv: w.store, now: w.now, jobShards: 1, ...OLD });
    await w.store.delete(jobKeys.heartbeat(hung.system.jobs.instance));
    await w.done(newer.system.sweep());
    assert.equal(await stored(w), BEFORE + 1);

    await w.isolate({ schema: late });
    await w.advance(SECOND_MS);
    for (const schema of [late, hung.schema]) {
      assert.ok(
        await within("the older one is told to end", schema.outgrown) instanceof SchemaTooNewError,
      );
    }
    assert.equal(newer.schema.version, BEFORE);
    assert.equal((await heartbeats(w)).length, 3, "they show signs of life until they have ended");
  }));

Deno.test("U1: an instance with this release's number that does not know the next version holds it back", () =>
  store(async (w, start) => {
    const newer = await start(NEW), key = jobKeys.heartbeat("earlier build");
    for (const knows of [{}, { store_version: BEFORE }]) {
      await w.store.set(key, { at: w.now(), started_at: w.now(), release: NEW.release, ...knows });
      await w.done(newer.system.sweep());
      assert.equal(await stored(w), BEFORE);
    }
  }));
