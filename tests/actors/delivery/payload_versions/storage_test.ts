/** Whatever finds, counts or removes a payload covers its older forms and its headers. */
import assert from "node:assert/strict";
import { DAY_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { noise } from "../../../support/payloads.ts";
import { dump, mentioning } from "../../accounts/deletion/support.ts";
import { A, B, test, urlOf } from "./support.ts";

const extras = (size: number) => ({
  headers: { "X-Shop": "lindenhof" },
  versions: { [A]: { v: "marigold", pad: noise(size) } },
});

for (const size of [1, 2_000, 200_000]) {
  test(`extras of ${size} bytes are sent again, found, exported, counted and erased`, async (s) => {
    await s.list([A, B]);
    const path = await s.endpoint("e", { payload_version: A, retry_schedule: [5] });
    s.w.net.at(urlOf("e"), 500);
    const { id } = await s.send([], { ...extras(size), event_id: "given" });
    await s.w.advance(10_000);
    assert.deepEqual([s.got("e"), s.header("e", "x-shop")], [["marigold", "marigold"], [
      "lindenhof",
      "lindenhof",
    ]]);
    const exported = JSON.parse(
      (await s.site.ask("GET", "/v1/export/events?format=jsonl&payload=true&type=order.paid")).text,
    );
    assert.deepEqual({ headers: exported.headers, versions: exported.versions }, extras(size));
    const { data: [attempt] } = await s.ok("GET", `${path}/deliveries`);
    const places = async () => {
      const found = [];
      for (
        const at of [
          "/v1/events?q=marigold",
          "/v1/events?q=lindenhof",
          `/v1/events/${id}/trace`,
          `${path}/deliveries/${attempt.id}`,
        ]
      ) {
        found.push(/marigold|lindenhof/.test(JSON.stringify({ ...await s.ok("GET", at), search: null })));
      }
      return found;
    };
    const stored = async () => {
      await s.w.jump(10 * MINUTE_MS);
      await s.w.done(s.w.first.system.sweep());
      return (await s.ok("GET", s.base)).storage.bytes;
    };
    assert.deepEqual(await places(), [true, true, true, true]);
    const before = await stored();
    await s.ok("DELETE", `/v1/events/${id}/payload`);
    assert.deepEqual(await places(), [false, false, false, false]);
    assert.deepEqual(mentioning(await dump(s.w), ["marigold", "lindenhof", "ev_chunk"]), []);
    const after = await stored();
    assert.ok(before - after > size && after > 0, `${before} ${after}`);
  });
}

test("retention removes the extras with their events", async (s) => {
  await s.list([A, B]);
  for (const size of [1, 200_000]) await s.send([], extras(size));
  const rows = async () => mentioning(await dump(s.w), ["marigold", "lindenhof", "ev_chunk"]).length;
  assert.ok(await rows() > 2);
  for (const ms of [32 * DAY_MS, DAY_MS]) {
    await s.w.jump(ms);
    await s.w.done(s.w.first.system.sweep());
    await s.w.advance(5_000);
  }
  assert.equal(await rows(), 0);
});

test("all forms share an event's size limit, and a batch of large ones takes several commits", async (s) => {
  await s.list([A, B]);
  const tooLarge = s.event({ ...extras(300_000), data: noise(300_000), owner: "o" });
  assert.match(
    await s.refused(400, "POST", "/v1/events", tooLarge),
    /versions makes an event of 600\d{3} bytes/,
  );
  const { data } = await s.ok("POST", "/v1/events/batch", {
    events: Array(9).fill(s.event({ ...extras(100_000), owner: "o" })),
  });
  assert.deepEqual(data.map(({ event }) => event?.sequence), [1, 2, 3, 4, 5, 6, 7, 8, 9]);
});
