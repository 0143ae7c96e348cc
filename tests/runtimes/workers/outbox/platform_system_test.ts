/** What the client assumes of Durable Objects, in the real workerd. The outbox sends through a service binding. */
import assert from "node:assert/strict";
import { v1aCases } from "../../../clients/js/v1a/cases.ts";
import { FIRST_KEY } from "../../../e2e/process/support/process.ts";
import { eventually } from "../../../support/within.ts";
import { Application, PROBE, startOrderedService } from "./support/application.ts";

Deno.test("outbox in workerd", async (t) => {
  await using service = await startOrderedService(["order.paid"]);
  await using app = await Application.start(PROBE, service);
  const dataOf = async (owner: string, count: number) =>
    (await service.received(owner, count)).map(({ data: { order_id: _, ...data } }) => data);
  const idle = (object: string) =>
    eventually(`${object} is idle`, async () => {
      const state = await app.probe(object, "state");
      return state.pending === 0 && state.alarm === null && state;
    });

  await t.step("O1: an event follows its transaction: implicit, synchronous or asynchronous", async () => {
    for (const action of ["undoSync", "undoAsync"]) {
      assert.deepEqual(await app.probe("kinds", action), { thrown: "undo" });
      const { tables, alarm } = await app.probe("kinds", "state");
      assert.deepEqual([tables, alarm], [0, null], action);
    }
    await app.probe("kinds", "emitAsync", { n: 1 });
    await idle("kinds");
    await app.probe("kinds", "undoSync");
    await app.probe("kinds", "emit", [{ n: 2 }]);
    assert.deepEqual(await dataOf("kinds", 2), [{ n: 1 }, { n: 2 }]);
  });

  await t.step("an event writes two rows, and a batch two more for its alarm", async () => {
    const written = [0];
    for (const count of [1, 1, 20]) {
      await app.probe("rows", "emit", Array(count).fill({}));
      written.push((await idle("rows")).rowsWritten);
    }
    assert.deepEqual(written.slice(1).map((rows, i) => rows - written[i]!), [11, 4, 42]);
  });

  await t.step("after either deleteAll nothing is left, and later events are new ones", async () => {
    for (const action of ["deleteAll", "deleteStorage"]) {
      await app.probe("emptied", "emit", [{ action }]);
      await idle("emptied");
      await app.probe("emptied", "setAlarm", { inMs: 3_600_000 });
      assert.equal(await app.probe("emptied", action), null);
      const { tables, alarm, ownAlarm } = await app.probe("emptied", "state");
      assert.deepEqual([tables, alarm, ownAlarm], [0, null, null], action);
    }
    await app.probe("emptied", "emit", [{}]);
    assert.deepEqual(await dataOf("emptied", 3), [{ action: "deleteAll" }, { action: "deleteStorage" }, {}]);
  });

  await t.step(
    "the application's alarm survives a handler that throws, crashes or is killed",
    async () => {
      await app.probe("early", "setPlatformAlarm", { inMs: 3_600_000 });
      const { alarm } = await app.probe("early", "state");
      await app.probe("throws", "setAlarm", { inMs: 1, firstRun: "throws" });
      await app.process.says(/alarm handler failed.*the first run fails/);
      await app.probe("hangs", "setAlarm", { inMs: 1, firstRun: "hangs" });
      await app.process.says(/the handler hangs/);
      assert.ok(!app.process.output.includes(FIRST_KEY));
      await app.restart();
      // The crash may come before the response.
      await app.call("POST", "/crashes/setAlarm", { inMs: 100, firstRun: "crashes" });
      for (const object of ["throws", "hangs", "crashes"]) {
        assert.ok(
          (await dataOf(object, 1))[0].retryCount >= 1,
          object,
        );
      }

      // This one was set without the outbox, by an earlier instance.
      await app.probe("early", "emit", [{}]);
      await eventually("the alarm is back", async () => (await app.probe("early", "state")).alarm === alarm);
      assert.deepEqual(await dataOf("early", 1), [{}]);
    },
  );

  await t.step("the plain client sends, and verifies with a secret or a public key", async () => {
    const { event } = await app.probe("plain", "send", { n: 1 });
    const { headers, body } = await eventually(
      "it arrives",
      () => service.receiver.arrivals.find(({ id }) => id === event.id),
    );
    const verified = await app.probe("plain", "verify", { key: service.secret, headers, body });
    assert.deepEqual(verified.data, { n: 1 });
    for (const { why, refusal, ...request } of v1aCases()) {
      const { thrown } = await app.probe("plain", "verify", request);
      assert.equal(thrown !== undefined, refusal !== null, `${why}: ${thrown}`);
    }
  });
});
