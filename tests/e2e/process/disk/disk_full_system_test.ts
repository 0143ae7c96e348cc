/**
 * D4: the store takes no writes for a while, because its disk is full or another process locks its file.
 * Callers are told to come again, nothing is half-written, no endpoint is charged, and all goes on by itself.
 */
import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { makeApi } from "../support/api.ts";
import { FIRST_KEY, makePlace, startService, statusOf } from "../support/process.ts";
import { eventually, pause } from "../../../support/within.ts";
import {
  checkAll,
  makeTenants,
  type Publishers,
  startPublishers,
  undelivered,
} from "../support/publishers.ts";
import { type Receiver, startReceiver } from "../support/receiver.ts";
import { mountSmallDisk, whyNoDisk } from "../support/small_disk.ts";
import { jobRows } from "../support/store.ts";
import { allAttemptsOf } from "../../../support/rows.ts";
import { drain } from "../support/drain.ts";

const DISK_MIB = 16;
const FULL_MS = 3_000;

/** Publishers that leave a service time between their events, once it acknowledges them. */
async function startLoad(port: string, receiver: Receiver): Promise<Publishers> {
  const call = makeApi(port, FIRST_KEY);
  const publishers = await startPublishers(call, await makeTenants(call, receiver), [port], 16, 50);
  await eventually("events are acknowledged", () => publishers.acknowledged.length > 100);
  return publishers;
}

/** Waits until all is delivered and recorded, and checks that no endpoint was charged. */
async function checkDrained(publishers: Publishers, receiver: Receiver, path: string) {
  await drain(() => undelivered(publishers, receiver).length);
  using kv = await Deno.openKv(path);
  await eventually("J2: no job row is left", async () => await jobRows(kv) === 0);
  const tally = checkAll(publishers, receiver);
  let attempts = 0;
  for (const { value } of await allAttemptsOf(kv)) {
    attempts++;
    assert.deepEqual(
      [value.status, value.attempt],
      ["succeeded", 1],
      "D4: nothing is charged to the endpoint",
    );
  }
  assert.equal(attempts, tally.deliveries - tally.duplicates);
  return { acknowledged: publishers.acknowledged.length, ...tally };
}

const noDisk = await whyNoDisk();
if (noDisk !== null) console.log(`disk_full: not run, no disk of its own can be mounted here: ${noDisk}`);

Deno.test({
  name: "D4: a full disk answers 503, leaves nothing half-written, and all goes on once there is space",
  ignore: noDisk !== null,
  async fn() {
    await using receiver = startReceiver();
    await using disk = await mountSmallDisk(DISK_MIB);
    await using place = await makePlace({
      PM_ALLOWED_TARGETS: receiver.target,
      PM_STORE: `${disk.folder}/pm.db`,
    });
    await using service = await startService(place.env);
    await using publishers = await startLoad(place.env.PM_PORT!, receiver);
    await disk.fill();
    await eventually("publishers are turned away", () => publishers.refused > 8);
    await pause(FULL_MS);
    assert.ok(!service.ended, service.output);
    const base = `http://127.0.0.1:${place.env.PM_PORT}`;
    assert.equal(await statusOf(`${base}/health`), 200, "it lives");
    assert.match(await (await fetch(`${base}/ready`)).text(), /Events cannot be committed.* no space left/);
    const before = publishers.acknowledged.length;
    await disk.empty();
    await eventually("events are acknowledged again", () => publishers.acknowledged.length > before + 50);
    await publishers.stop();
    await eventually("it is ready again", async () => await statusOf(`${base}/ready`) === 200);
    const tally = await checkDrained(publishers, receiver, place.env.PM_STORE!);
    assert.equal(tally.unknown, 0, "O1: of what was refused nothing exists");
    await disk.fill();
    // It stops on a full disk by itself, too: the watchdog would end it with another code.
    assert.equal((await service.end("SIGTERM")).code, 0, service.output);
  },
});

/** How long the file is locked. 14 s is longer than a commit waits, and only `STORM=full` tries it. */
const LOCKS = Deno.env.get("STORM") === "full" ? [2_000, 14_000] : [2_000];

for (const lockMs of LOCKS) {
  const turnsAway = lockMs > 10_000, says = turnsAway ? "answers 503" : "is waited for";
  Deno.test(`D4: a store file that another process locks for ${lockMs / 1_000} s ${says}, and nothing is lost`, async () => {
    await using receiver = startReceiver();
    await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
    await using service = await startService(place.env);
    await using publishers = await startLoad(place.env.PM_PORT!, receiver);
    const db = new DatabaseSync(place.env.PM_STORE!);
    db.exec("PRAGMA busy_timeout = 60000; BEGIN EXCLUSIVE");
    const cutOff = publishers.cutOff.size;
    await pause(lockMs);
    db.exec("ROLLBACK");
    db.close();
    const turnedAway = publishers.cutOff.size - cutOff;
    assert.equal(turnedAway > 0, turnsAway, `${turnedAway} were turned away`);
    const before = publishers.acknowledged.length;
    await eventually("events are acknowledged again", () => publishers.acknowledged.length > before + 50);
    await publishers.stop();
    await checkDrained(publishers, receiver, place.env.PM_STORE!);
    assert.equal((await service.end("SIGTERM")).code, 0, service.output);
  });
}
