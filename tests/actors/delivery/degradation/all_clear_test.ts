/** No all-clear is sent while a type still fails, whichever way it failed before, and however slowly it fails. */
import assert from "node:assert/strict";
import { BAD, GOOD, shop, times } from "./support.ts";
import { sized } from "../../../support/sizes.ts";

const SCHEDULE = [30, 600, 3_600];

/** Sends the types every two seconds. @returns the statuses that were seen */
async function traffic(e, seconds, types = []) {
  const seen = new Set();
  for (let passed = 0; passed < seconds; passed += 2) {
    if (types.length > 0) await e.send(types);
    await e.s.w.advance(2_000);
    seen.add(await e.status());
  }
  return [...seen];
}

const AFTER = [422, 503, "hang"];
for (const [i, before] of ["hang", 503, 500].entries()) {
  for (const after of sized([AFTER[i]], AFTER)) {
    Deno.test(
      `after an outage with ${before}, a type that gets ${after} prevents the all-clear`,
      shop(async (e, { w }) => {
        e.respond(before, before);
        await e.send(times(12, GOOD, BAD));
        await w.advance(before === "hang" ? 240_000 : 70_000);
        e.respond(after);
        await e.send([GOOD]);
        await w.advance(sized(120_000, 240_000));
        assert.deepEqual(e.told, ["endpoint.failing", "endpoint.degraded"]);
        assert.equal(await e.status(), "degraded");
      }, SCHEDULE),
    );
  }
}

for (const types of sized([[]], [[], [GOOD, BAD]])) {
  Deno.test(
    `a burst of timeouts of one type gets no all-clear, with ${types.length} types sent later`,
    shop(async (e, { w }) => {
      e.respond("hang");
      await e.send(times(5, GOOD));
      await e.send(times(12, BAD));
      await w.advance(types.length === 0 ? 25_000 : 70_000);
      await e.send(times(3, GOOD));
      await traffic(e, 300, types); // a failing endpoint gets one request at a time, and the invoices are first
      assert.deepEqual(e.told, ["endpoint.failing", "endpoint.degraded"]);
      assert.equal(await e.status(), "degraded");
    }, SCHEDULE),
  );
}

Deno.test(
  "timeouts that overlap the successes of another type are one incident",
  shop(async (e) => {
    e.respond("hang");
    for (const type of times(12, BAD, GOOD)) await e.send([type]);
    assert.deepEqual(await traffic(e, 70), ["healthy", "degraded"]);
    assert.deepEqual(e.told, ["endpoint.degraded"]);
  }, SCHEDULE),
);

Deno.test(
  "requests that time out after the fix do not make the endpoint failing, and are retried early",
  shop(async (e, { w, site }) => {
    e.respond("hang");
    await traffic(e, 90, [GOOD, BAD]);
    assert.equal(await e.status(), "degraded");
    e.respond(200);
    await w.done(site.ok("POST", `${e.path}/resend`, {}));
    assert.ok(!(await traffic(e, 40)).includes("failing"));
    assert.deepEqual(e.told, ["endpoint.degraded", "endpoint.recovered"]);
    assert.equal((await w.done(site.ok("POST", `${e.path}/resend`, { dry_run: true }))).count, 0);
  }, SCHEDULE),
);

for (const [events, expected] of [[1, []], [3, [`${BAD} 422 12`]]]) {
  Deno.test(
    `${events} rejections after an outage make ${expected.length} incidents`,
    shop(async (e, { w, site }) => {
      await site.ok("PATCH", e.path, { catch_up: false });
      e.respond(502, 502);
      await e.send(times(12, GOOD, BAD));
      await w.advance(15_000);
      e.respond(422);
      for (const type of times(events, GOOD, BAD)) await e.send([type]);
      await e.reviewed();
      assert.deepEqual(await e.failing(), expected);
    }),
  );
}

Deno.test(
  "timeouts in a row are no failing share, although they end between later successes",
  shop(async (e, { w }) => {
    e.respond("hang");
    for (const type of [...times(5, GOOD), ...times(12, BAD)]) await e.send([type]);
    e.respond(200);
    await w.advance(15_000 - 125);
    for (const type of times(12, BAD)) await e.send([type]);
    assert.deepEqual(await traffic(e, 20), ["healthy"]);
  }),
);

Deno.test(
  "timeouts between successes of the same type are a failing share",
  shop(async (e) => {
    for (const response of times(12, "hang", 200, 200)) {
      e.respond(response);
      await e.send([BAD]);
    }
    assert.deepEqual(await traffic(e, 30), ["healthy", "degraded"]);
  }),
);
