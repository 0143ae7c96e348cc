/** After a change to what an endpoint is sent, one waiting retry is tried at once, and the others follow its success. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import { MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { catchUpKeys } from "../../../../lib/store/rows/catch_up.ts";
import { response } from "../../../support/network.ts";
import { type World, world } from "../../../support/world.ts";
import { bad, endpointOf, isBad, URL } from "./support.ts";

const FIXED = `${URL}/fixed`;

async function edit(w: World, { id }, patch: object, deps = w.first.system): Promise<void> {
  await w.done(updateEndpoint(deps, id, patch, null));
  await w.advance(2 * SECOND_MS);
}

Deno.test("C2: a corrected URL delivers what waits, with or without an outage, and leaves no row", async () => {
  for (const events of [1, 2, 20]) {
    await world(async (w) => {
      const e = await endpointOf(w);
      await e.fail(events, 500);
      w.net.at(FIXED, 200);
      await edit(w, e, { url: FIXED });
      assert.deepEqual([await e.delivered(), (await e.early()).length], [events, events]);
      await w.jump(MINUTE_MS);
      await w.advance(10);
      assert.deepEqual(await Array.fromAsync(w.store.list({ prefix: catchUpKeys.all() })), []);
    });
  }
});

Deno.test("C1: each wrong correction costs one request on two instances, and no scheduled attempt", () =>
  world(async (w) => {
    const e = await endpointOf(w), second = await w.isolate();
    await e.fail(2, 401);
    for (let i = 1; i <= 7; i++) {
      await w.done(
        updateEndpoint(w.first.system, e.id, { auth: { type: "bearer", token: `wrong${i}` } }, null),
      );
      await w.done(second.system.catchUps.resumeAll());
      await w.advance(2 * SECOND_MS);
      assert.equal(w.net.received.length, 2 + i);
    }
    assert.equal(new Set((await e.log()).map((one) => `${one.event} ${one.next_attempt_at}`)).size, 2);
    w.net.at(URL, 200);
    await edit(w, e, { auth: null });
    assert.equal(await e.delivered(), 2);
  }));

Deno.test("C2: a bad event neither is the probe nor is tried twice after it", () =>
  world(async (w) => {
    const e = await endpointOf(w);
    await e.fail(bad(1), 500);
    await e.fail(6);
    w.net.at(FIXED, (request) => isBad(request) ? 500 : 200);
    await edit(w, e, { url: FIXED });
    assert.deepEqual([await e.delivered(), (await e.early()).length], [6, 7]);
  }));

Deno.test("a correction is tried after a catch-up has stopped", () =>
  world(async (w) => {
    const e = await endpointOf(w);
    await e.fail(bad(12));
    await e.mend((request) => isBad(request) ? 502 : 200);
    assert.equal((await w.store.get(catchUpKeys.run(e.id))).value.state, "stopped");
    w.net.at(FIXED, 200);
    await edit(w, e, { url: FIXED });
    assert.equal(await e.delivered(), 13);
  }));

Deno.test("Q1: a probe keeps the order", () =>
  world(async (w) => {
    const e = await endpointOf(w, { ordering: "owner" }), sequences: number[] = [];
    await e.fail(4, 404);
    w.net.at(FIXED, ({ body }) => (sequences.push(JSON.parse(body).sequence), 200));
    await edit(w, e, { url: FIXED });
    assert.deepEqual(sequences, [1, 2, 3, 4]);
  }));

Deno.test("a probe waits while the endpoint is paused or disabled", async () => {
  for (
    const [hold, release] of [[{ paused: true }, { paused: false }], [{ enabled: false }, { enabled: true }]]
  ) {
    await world(async (w) => {
      const e = await endpointOf(w);
      await e.fail(2);
      w.net.at(FIXED, 200);
      await edit(w, e, { url: FIXED, ...hold });
      assert.equal(w.net.received.length, 2);
      await edit(w, e, release);
      assert.equal(await e.delivered(), 2);
    });
  }
});

Deno.test("a probe obeys Retry-After, unless the URL is new", () =>
  world(async (w) => {
    const e = await endpointOf(w);
    await e.fail(2, response(503, "600"));
    await edit(w, e, { headers: { a: "1" } });
    assert.deepEqual(await e.early(), []);
    w.net.at(FIXED, 200);
    await edit(w, e, { url: FIXED });
    assert.equal(await e.delivered(), 2);
  }));

Deno.test("an attempt that is in flight at the correction is followed by the probe", () =>
  world(async (w) => {
    const e = await endpointOf(w, { retry_schedule: [1, 3_600] });
    await e.fail(1);
    w.net.at(URL, () => w.later(5 * SECOND_MS, 504));
    await w.advance(2 * SECOND_MS);
    w.net.at(FIXED, 200);
    await edit(w, e, { url: FIXED });
    await w.advance(10 * SECOND_MS);
    assert.deepEqual([await e.delivered(), w.net.received.length], [1, 3]);
  }));

Deno.test("C2: a crash right after the change loses no probe", () =>
  world(async (w) => {
    const e = await endpointOf(w), { first } = w;
    await e.fail(2);
    w.net.at(FIXED, 200);
    first.system.catchUps.probe = () => first.crash();
    await edit(w, e, { url: FIXED });
    assert.equal(await e.delivered(), 0);
    await w.isolate();
    await w.advance(15 * SECOND_MS);
    assert.equal(await e.delivered(), 2);
  }));

Deno.test("no probe follows a change that leaves the request alone, nor one with catch-up off", () =>
  world(async (w) => {
    const e = await endpointOf(w, { headers: { a: "1" } });
    await e.fail(2);
    await edit(w, e, { url: URL, headers: { a: "1" }, description: "Billing" });
    await edit(w, e, { headers: { a: "3" }, catch_up: false });
    assert.equal(w.net.received.length, 2);
  }));
