/** A retention period that is shorter than the retry schedule does not end the retries. */
import assert from "node:assert/strict";
import { retain } from "../../../../actors/delivery/retention/retain.ts";
import { HOUR_MS } from "../../../../lib/limits.ts";
import { test, urlOf } from "../payload_versions/support.ts";

const kinds = {
  plain: {},
  ordered: { ordering: "owner" },
  transformed: { transformation: { code: "export default (event) => ({ body: event });" } },
};

for (const [name, settings] of Object.entries(kinds)) {
  test(`retention keeps the events that an endpoint (${name}) still retries, and no others`, async (s) => {
    await s.ok("PATCH", s.base, { policy: { retention: { events_days: 1 } } });
    await s.endpoint("e", { ...settings, retry_schedule: Array(3).fill(20 * 3_600) });
    const send = async (v) =>
      (await s.ok("POST", "/v1/events", s.event({ owner: "o", data: { v } }))).event.id;
    const isStored = async (id) => (await s.site.ask("GET", `/v1/events/${id}`)).status === 200;
    const pass = async (hours) => {
      for (let i = 0; i < hours; i++) await s.w.jump(HOUR_MS);
      await s.w.done(retain(s.w.first.system));
    };
    const delivered = await send(0);
    s.w.net.at(urlOf("e"), 500);
    const waiting = [await send(1), await send(2)];
    await pass(50);
    assert.equal(await isStored(delivered), false);

    s.w.net.at(urlOf("e"), 200);
    const before = s.got("e").length;
    await pass(22);
    assert.deepEqual(s.got("e").slice(before).sort(), [1, 2]);
    for (const id of waiting) assert.equal(await isStored(id), false);
  });
}
