/** J1: a dropped delivery gets a job again: once, in order, and as the attempt that was lost. */
import assert from "node:assert/strict";
import { checkRange } from "../../../../actors/delivery/repair/check_range.ts";
import type { EventKey } from "../../../../lib/ids.ts";
import { DAY_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { realTimers } from "../../../../lib/runtime/ports.ts";
import { LEAST_CHECKS_PER_COMMIT } from "../../../../lib/store/kv.ts";
import { jobKeys } from "../../../../lib/store/rows/jobs.ts";
import { attempts, changeEvent, jobs } from "../../../support/rows.ts";
import { check, deleteJobs, finished, ORDERED, repairsLogged, scene, URL } from "./support.ts";

for (const [name, settings] of Object.entries({ plain: {}, ordered: ORDERED })) {
  Deno.test(`repair, ${name}: two instances that check at once queue each delivery once`, () =>
    scene(settings, async ({ w, drop, received, endpoint }) => {
      await w.isolate({ checksPerCommit: LEAST_CHECKS_PER_COMMIT });
      const ids = await drop(25);
      w.net.at(URL, () => w.later(700, 200));
      const reports = await finished(w, Promise.all(w.isolates.map(({ system }) => system.checkRange({}))));
      assert.equal(reports[0]!.repaired + reports[1]!.repaired, 25);
      await w.advance(MINUTE_MS / 2);
      assert.deepEqual(name === "ordered" ? received() : received().sort(), ids);
      assert.ok((await attempts(w, endpoint.id)).every(({ attempt }) => attempt === 1));
      assert.equal((await check(w)).dropped, 0);
    }, { checksPerCommit: LEAST_CHECKS_PER_COMMIT }));

  Deno.test(`repair, ${name}: a lost retry keeps its number and its time, also after a change of types`, () =>
    scene(settings, async ({ w, tenant, endpoint, edit }) => {
      w.net.at(URL, (_, nth) => nth === 1 ? 500 : 200);
      await w.done(w.append(tenant));
      assert.equal((await check(w)).dropped, 0, "it has a job");
      const { due } = (await jobs(w))[0]!;
      await deleteJobs(w);
      await edit({ events: ["order.sent"] });
      await check(w);
      assert.deepEqual((await jobs(w)).map((job) => job.due), [due]);
      await w.jump(due - w.now());
      const rows = await attempts(w, endpoint.id);
      assert.deepEqual(rows.map((row) => [row.attempt, row.first_attempt, row.status]), [
        [1, 1, "failed"],
        [2, 1, "succeeded"],
      ]);
      assert.deepEqual(repairsLogged(w), ["retry 1"]);
    }));

  Deno.test(`repair, ${name}: a lost replay is sent, although the event had arrived before`, () =>
    scene(settings, async ({ w, tenant, endpoint, received }) => {
      const { id } = (await w.done(w.append(tenant)))[0]!, { flow, resender } = w.first.system;
      await flow.pump.stop();
      await w.done(resender.replay(endpoint.id, { event_ids: [id] }));
      await deleteJobs(w);
      flow.pump.start();
      await check(w);
      assert.deepEqual(received(), [id, id]);
    }));

  Deno.test(`repair, ${name}: a paused endpoint's deliveries are not dropped`, () =>
    scene(settings, async ({ w, tenant, edit }) => {
      await edit({ paused: true });
      await w.done(w.append(tenant, 3));
      const { events, dropped, uncertain } = await check(w);
      assert.deepEqual([events, dropped, uncertain], [3, 0, 0]);
    }));
}

Deno.test("repair: a job that moves behind two scans is not queued a second time", () =>
  scene({}, async ({ w, tenant, endpoint }) => {
    w.net.at(URL, 500);
    await w.done(w.append(tenant));
    const { key, job } = (await jobs(w))[0]!, parked = jobKeys.parked(endpoint.id, key[3] as never);
    let escapes = 0;
    w.first.kv.beforeRead = async (read) => {
      if (read.join() === "job" && escapes++ < 2) {
        await w.store.atomic().delete(key).set(parked, job).commit();
      }
      if (read[0] === "parked") await w.store.atomic().delete(parked).set(key, job).commit();
    };
    assert.equal((await check(w)).dropped, 0);
    assert.equal(escapes, 3);
  }));

Deno.test("repair: a check does not queue what another one has queued since its last scan", () =>
  scene({}, async ({ w, drop }) => {
    const other = await w.isolate();
    await drop();
    await Promise.all(w.isolates.map(({ system }) => system.flow.pump.stop()));
    // The second check runs to its end while the first reads the audit trail, just before its commit.
    const deps = {
      ...other.system.flow.d,
      timers: realTimers,
      poke() {},
      betweenRecords: other.system.flow.recorder.between,
    };
    w.first.kv.beforeRead = async ([family]) => void (family === "audit" && await checkRange({}, deps));
    assert.equal((await check(w)).repaired, 0);
    assert.equal((await jobs(w)).length, 1);
  }));

Deno.test("repair: a dry run and a range that excludes the event write nothing", () =>
  scene({}, async ({ w, drop, received }) => {
    await drop();
    const since = w.now(), inside = await drop(), until = w.now();
    await drop();
    const { dropped, repaired } = await check(w, { dry_run: true });
    assert.deepEqual([dropped, repaired, received()], [3, 0, []]);
    await check(w, { since, until });
    assert.deepEqual(received(), inside);
  }));

Deno.test("Q1: a gap is filled in order, and an unmatched event in it only frees the line", () =>
  scene(ORDERED, async ({ w, tenant, drop, received }) => {
    const [first, _, third] = await drop([{}, { type: "order.sent" }, {}]);
    const [fourth] = await w.done(w.append(tenant));
    assert.deepEqual(received(), []);
    await check(w);
    assert.deepEqual(received(), [first, third, fourth!.id]);
    assert.deepEqual(repairsLogged(w), ["first_attempt 2", "order 1"]);
  }));

for (const fate of ["erased", "expired"]) {
  Deno.test(`Q1: a head without a job whose event has ${fate} ends without a request`, () =>
    scene(ORDERED, async ({ w, tenant, received }) => {
      w.net.at(URL, (_, nth) => nth === 1 ? 500 : 200);
      const { id } = (await w.done(w.append(tenant)))[0]!;
      await deleteJobs(w);
      if (fate === "erased") await changeEvent(w.store, id.slice(4) as EventKey, { body: null });
      else await w.jump(31 * DAY_MS);
      const [next] = await w.done(w.append(tenant));
      await check(w);
      assert.deepEqual(received(), [id, next!.id]);
    }));
}
