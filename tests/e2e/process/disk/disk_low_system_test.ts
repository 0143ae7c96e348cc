/** The disk of a store's file runs low: asked with the permissions of `deno task start`, on a disk of its own. */
import assert from "node:assert/strict";
import { diskRoom } from "../../../../runtimes/shared/disk.ts";
import { eventually } from "../../../support/within.ts";
import { makeApi, TYPE } from "../support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../support/process.ts";
import { mountSmallDisk, whyNoDisk } from "../support/small_disk.ts";

const MIB = 1024 * 1024;
const noDisk = await whyNoDisk();
if (noDisk !== null) console.log(`disk_low: not run, no disk of its own can be mounted here: ${noDisk}`);

Deno.test({
  name: "storage: on a disk that runs low the largest tenant is refused, and the others go on",
  ignore: noDisk !== null,
  async fn() {
    await using disk = await mountSmallDisk(64);
    await using place = await makePlace({ PM_STORE: `${disk.folder}/pm.db` });
    const call = makeApi(place.env.PM_PORT!, FIRST_KEY);
    await using service = await startService(place.env);
    const tenant = async (slug: string) => {
      const { id } = (await call("POST", "/v1/tenants", { slug, name: slug })).body;
      await call("PUT", `/v1/tenants/${id}/event-types/${TYPE}`, { schema: true, example: 1 });
      return (data: string) => call("POST", `/v1/tenants/${id}/owners/o/events`, { type: TYPE, data });
    };
    const large = await tenant("large"), small = await tenant("small");
    for (let i = 0; i < 30; i++) assert.equal((await large("x".repeat(250_000))).status, 201);
    assert.equal((await small("x")).status, 201);
    const { free } = await diskRoom(place.env.PM_STORE!);
    await Deno.writeFile(`${disk.folder}/ballast`, new Uint8Array(free - 5 * MIB));
    await eventually("the large tenant is refused", async () => {
      const { status, body } = await large("x");
      return status === 429 && body.error.details.limit === "disk";
    });
    assert.equal((await small("x")).status, 201);
    await disk.empty();
    await eventually("the large tenant goes on", async () => (await large("x")).status === 201);
    assert.equal((await service.end("SIGTERM")).code, 0, service.output);
  },
});

Deno.test({
  name: "storage: what is free inside the store's file is room on the disk",
  ignore: noDisk !== null,
  async fn() {
    await using disk = await mountSmallDisk(32);
    const path = `${disk.folder}/pm.db`;
    using kv = await Deno.openKv(path);
    const keys = Array.from({ length: 220 }, (_, i) => ["row", i]);
    for (const key of keys) await kv.set(key, new Uint8Array(60_000));
    const room = () => diskRoom(path), before = await room();
    await Deno.writeFile(`${disk.folder}/ballast`, new Uint8Array(before.free - 2 * MIB));
    const full = await room();
    for (const key of keys) await kv.delete(key);
    const after = await room();
    assert.ok(full.free < 3 * MIB, `${full.free} are free`);
    assert.ok(after.free > full.free + 12 * 1_000_000, `${after.free} are free`);
    assert.equal(after.size, full.size);
  },
});
