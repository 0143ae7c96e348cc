/** A start rewrites old transformations once, and they stay ordinary ones. */
import assert from "node:assert/strict";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { transformationKeys } from "../../../lib/store/rows/transformations.ts";
import { ROWS_PER_STEP } from "../../../migrations/transformations/migration.ts";
import { returning, scene } from "../../actors/delivery/transform/support.ts";
import { migrateStore } from "../../support/migrations.ts";

/** The limit of the releases that stored such code. */
const OLD_MAX_CODE_CHARS = 20_000;
const OLD_CODE = `${returning("{ body: new Set([1]), header: {} }")}//`.padEnd(OLD_MAX_CODE_CHARS, "€");

Deno.test(
  "migration: an old transformation is rewritten once, and can be gone back to, edited and saved",
  scene(async ({ w, tenant, id, path, call, set, bodies }) => {
    const current = returning("{ body: new Set([2]) }");
    await set(current);
    await set(current);
    const store = (endpoint: string, version: number, code: string | null): Promise<unknown> =>
      w.store.set(transformationKeys.transformation(endpoint, version), {
        version,
        code,
        by: null,
        created_at: 0,
      });
    await store(id, 1, OLD_CODE);
    // These fill the first page.
    for (let version = 1; version <= ROWS_PER_STEP; version++) await store("whk_0", version, null);

    const migrate = async (): Promise<string[]> => {
      const { key, value } = await w.store.get(storeKeys.schema());
      await w.store.atomic().set(key, { version: 10, job_shards: 1 }).delete(storeKeys.migrations()).commit();
      await migrateStore(w.store, { now: w.now });
      await (value === null ? w.store.delete(key) : w.store.set(key, value));
      return (await call("GET", path)).versions.map(({ code }) => code);
    };
    const [latest, rewritten] = await migrate();
    assert.equal(latest, current);
    assert.deepEqual(await migrate(), [current, rewritten]);

    for (
      const body of [{ version: 1 }, { code: rewritten!.replace("new Set([1])", "[new Set([1])]") }, {
        code: current,
      }]
    ) {
      assert.deepEqual((await call("PUT", path, body)).warnings ?? [], []);
      await w.done(w.append(tenant));
      await w.advance(100);
    }
    assert.deepEqual(bodies(), ["{}", "[{}]", "[2]"]);
  }),
);
