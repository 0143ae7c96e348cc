/** When the background check runs, what it remembers, and what it costs. */
import assert from "node:assert/strict";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { repairKeys, type RepairRow } from "../../../../lib/store/rows/repair.ts";
import { type Isolate, type World, world } from "../../../support/world.ts";
import { check, deleteJobs, finished, ORDERED, repairsLogged, scene, URL } from "./support.ts";

const ON = { repairs: true };

async function sweepAfter(w: World, ms: number): Promise<void> {
  await w.jump(ms);
  await finished(w, w.first.system.sweep());
  await w.advance(2 * SECOND_MS);
}

const wake = (w: World, at: Isolate = w.first): Promise<void> =>
  finished(w, at.system.background.wake("repair"));
const progress = async (w: World): Promise<RepairRow | null> =>
  (await w.store.get<RepairRow>(repairKeys.progress())).value;

Deno.test("repair: the first sweep covers old events, later sweeps cover new ones, and the metric counts", () =>
  scene({}, async ({ w, drop, received }) => {
    const ids = await drop();
    await w.jump(20 * DAY_MS);
    ids.push(...await drop());
    await sweepAfter(w, 0);
    assert.deepEqual(received().sort(), ids);
    ids.push(...await drop());
    await sweepAfter(w, 5 * MINUTE_MS);
    assert.deepEqual(received().sort(), ids);
    assert.match(w.first.metrics.render(), /^webhook_repaired_total\{kind="first_attempt"\} 3$/m);
  }, ON));

Deno.test("repair: it does not run by default, and with deliveries off even a deep check only reports", () =>
  scene({}, async ({ w, drop }) => {
    await drop();
    const restored = await w.isolate({ ...ON, deliveries: false });
    await finished(w, restored.system.sweep());
    await sweepAfter(w, 0);
    assert.equal((await check(w, {}, restored)).dropped, 1);
    assert.deepEqual([repairsLogged(w), await progress(w)], [[], null]);
  }));

Deno.test("repair: a damaged event is reported, and holds up no other", () =>
  scene({}, async ({ w, drop, received }) => {
    const [damaged, intact] = await drop(2);
    const { key, value } = await w.store.get(["ev", damaged!.slice(4)]);
    await w.store.set(key, new Uint8Array([99]));
    w.expected.add("repair");
    await wake(w);
    assert.deepEqual([received(), w.first.failures.length], [[intact], 1]);
    await w.store.set(key, value);
  }, ON));

Deno.test("repair: beside deliveries, the next run waits a hundred times as long as this one worked", () => {
  let workedMs = 0;
  return scene({}, async ({ w, tenant }) => {
    w.net.at(URL, "hang");
    await w.done(w.append(tenant));
    const began = w.now();
    w.first.kv.beforeRead = ([family]) => void (workedMs += family === "pair" ? 6 * SECOND_MS : 0);
    await wake(w);
    assert.equal((await progress(w))!.due - began, 10 * MINUTE_MS);
  }, { ...ON, workedMs: () => workedMs });
});

Deno.test("repair: a retry that is lost after the cursor has passed its event is found", () =>
  scene({ retry_schedule: [3_600] }, async ({ w, tenant, received }) => {
    w.net.at(URL, (_, nth) => nth === 1 ? 500 : 200);
    const { id } = (await w.done(w.append(tenant)))[0]!;
    await sweepAfter(w, 5 * MINUTE_MS);
    assert.ok((await progress(w))!.cursor > id.slice(4));
    await deleteJobs(w);
    await sweepAfter(w, 2 * HOUR_MS);
    assert.deepEqual(received(), [id, id]);
    await sweepAfter(w, 3 * HOUR_MS);
    assert.deepEqual(await Array.fromAsync(w.store.list({ prefix: repairKeys.rechecks() })), []);
  }, ON));

Deno.test("Q1: an old gap is repaired before the tender would skip it", () =>
  scene(ORDERED, async ({ w, tenant, drop, received }) => {
    const ids = [...await drop(), (await w.done(w.append(tenant)))[0]!.id];
    await sweepAfter(w, 3 * HOUR_MS - w.now() % HOUR_MS);
    assert.deepEqual(received(), ids);
  }, ON));

Deno.test("repair: an unused store gets no row, and an idle one is read a few times in five minutes", () =>
  world(async (w) => {
    await wake(w);
    assert.equal(await progress(w), null);
    await w.done(w.append(await w.tenant(), 50));
    await w.jump(5 * MINUTE_MS);
    await wake(w);
    const reads: unknown[] = [];
    w.first.kv.beforeRead = ([family]) => void reads.push(family);
    for (let minute = 0; minute < 5; minute++) {
      await w.jump(MINUTE_MS);
      await wake(w);
    }
    const ofCheck = reads.filter((family) => !["job", "job_wake", "instance"].includes(family as string));
    assert.deepEqual(ofCheck, ["repair", "repair_recheck", "ev", "place"]);
  }, ON));

Deno.test("repair: a slow check pauses, frees blocked owners first, and another instance resumes it", () => {
  let workedMs = 0;
  const options = { ...ON, workedMs: () => workedMs };
  return scene(ORDERED, async ({ w, tenant, drop, received }) => {
    const other = await w.tenant();
    for (let i = 0; i < 11; i++) await w.done(w.append(other, 100));
    const blocked = [...await drop(), (await w.done(w.append(tenant)))[0]!.id],
      alone = await drop(1, "alone");
    await w.jump(5 * MINUTE_MS);
    const began = w.now();
    w.first.kv.beforeRead = ([family]) => void (workedMs += family === "ev" ? SECOND_MS : 0);
    await wake(w);
    assert.deepEqual(received(), blocked);
    const { due } = (await progress(w))!, second = await w.isolate(options);
    assert.ok(due - began > MINUTE_MS, "the pause is ten times the work");
    await wake(w, second);
    assert.deepEqual(received(), blocked);
    await w.jump(due - w.now());
    await wake(w, second);
    assert.deepEqual(received(), [...blocked, ...alone]);
  }, options);
});
