/** `pylota-webhooks store compact` under faults, and what a file and its backup keep of erased payloads. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { randomBytes } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { ulidOfEventId } from "../../../../lib/ids.ts";
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import { json, pmail } from "../../../cli/support.ts";
import { contentOf, makeSparseStore, namesIn } from "../../../lib/store/sparse_store.ts";
import { eventually, PATIENCE_MS, pause } from "../../../support/within.ts";
import { expecting, makeApi, makeTenant, TYPE } from "../support/api.ts";
import { FIRST_KEY, makePlace, spawn, startService, TEST_RUNTIME } from "../support/process.ts";
import { mountSmallDisk, whyNoDisk } from "../support/small_disk.ts";

const COMPACT = ["store", "compact"];

/** Pieces of an event's payload as they are stored, which may be compressed: the end of each row that holds it. */
async function storedPieces(store: string, id: string): Promise<Buffer[]> {
  using kv = await Deno.openKv(store);
  const key = ulidOfEventId(id)!;
  const rows = await kv.getMany<Uint8Array[]>([eventKeys.event(key), eventKeys.eventChunk(key, 0)]);
  // A row without its payload has only a header, which stays.
  return rows.flatMap(({ value }) => value !== null && value.length > 250 ? [value] : [])
    .flatMap((value) => [Buffer.from(value.slice(-80, -40)), Buffer.from(value.slice(-40))]);
}

function countIn(path: string, pieces: readonly Buffer[]): number {
  const files = [path, `${path}-wal`].filter((file) => sizeOf(file) > 0).map((file) => readFileSync(file));
  return pieces.filter((piece) => files.some((bytes) => bytes.includes(piece))).length;
}

const sizeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0;

Deno.test("erased payloads are not in a later backup, nor in a compacted file, and on Node not in the live file", async () => {
  await using place = await makePlace();
  const { env, folder } = place, store = env.PM_STORE!, call = makeApi(env.PM_PORT!, FIRST_KEY);
  await using service = await startService(env);
  const tenant = await makeTenant(call, "acme"), erased: Buffer[] = [], kept: Buffer[] = [];
  for (const bytes of [300, 1_000, 2_400, 10_000, 200_000]) {
    for (const [owner, pieces] of Object.entries({ erased, kept })) {
      const data = { n: randomBytes(bytes / 2).toString("hex") };
      const { event: { id } } = await expecting(
        201,
        call("POST", "/v1/events", { tenant, owner, type: TYPE, data }),
      );
      const own = await storedPieces(store, id);
      assert.ok(countIn(store, own) > 0, `the search finds a stored payload of ${bytes} bytes`);
      pieces.push(...own);
    }
  }
  const assertErasedIn = (path: string): void => {
    assert.equal(countIn(path, erased), 0, path);
    assert.ok(countIn(path, kept) >= kept.length / 2, "of two pieces, a page boundary splits at most one");
  };
  await expecting(200, call("POST", `/v1/tenants/${tenant}/payload-erasures`, { owner_id: "erased" }));
  if (TEST_RUNTIME === "node") {
    await eventually("they have left the file", () => countIn(store, erased) === 0);
  }
  await json(env, ["backup", `${folder}/backup.db`]);
  assertErasedIn(`${folder}/backup.db`);

  const refused = await pmail(env, ...COMPACT);
  assert.equal(refused.code, 1);
  assert.match(refused.stderr, /another process has it open[^]*Stop every instance/);
  await service.end("SIGKILL");
  await json(env, COMPACT);
  assertErasedIn(store);
});

Deno.test("compact: after kill -9 while it writes the store, the store is whole and the next run cleans up", async () => {
  await using place = await makePlace();
  const { env, folder } = place,
    store = env.PM_STORE!,
    content = await makeSparseStore(store, 5_000),
    before = sizeOf(store);
  await using command = spawn("pylota-webhooks", env, COMPACT);
  await eventually(
    "it writes the store",
    () => sizeOf(`${store}-wal`) > 0 || command.ended,
    PATIENCE_MS,
    () => pause(1),
  );
  await command.end("SIGKILL");
  assert.equal(contentOf(store), content);
  assert.ok((await json(env, COMPACT)).bytes < 0.6 * before);
  assert.deepEqual([namesIn(folder), contentOf(store)], [["pm.db"], content]);
});

Deno.test("compact: on a disk without room it says so, and leaves the store and the disk as they were", {
  ignore: await whyNoDisk() !== null,
}, async () => {
  await using place = await makePlace();
  const content = await makeSparseStore(place.env.PM_STORE!, 1_000);
  // The store has 9 MiB. The first disk has no room for the draft, and the second none for the log.
  for (const mebibytes of [11, 16]) {
    await using disk = await mountSmallDisk(mebibytes);
    const store = `${disk.folder}/pm.db`;
    await Deno.copyFile(place.env.PM_STORE!, store);
    const { code, stderr } = await pmail({}, ...COMPACT, "--store", store);
    assert.equal(code, 1);
    assert.match(stderr, /the disk is full[^]*It needs .* MB free/);
    assert.deepEqual([namesIn(disk.folder), contentOf(store)], [["pm.db"], content]);
  }
});
