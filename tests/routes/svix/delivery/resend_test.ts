/** What `recover` selects, and the resend of one event during a throttle. */
import assert from "node:assert/strict";
import { HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { iso } from "../../../../routes/server/schemas.ts";
import { type Scene, scene } from "../history/scene.ts";
import { succeeded } from "../support/api.ts";
import { eventIdOf, sentTo, v1, WAIT_AN_HOUR } from "./support.ts";

Deno.test(
  "recover selects by the times of failed attempts, to the millisecond",
  scene(async (s) => {
    // The rate makes the second message's first attempt begin after the time in its id.
    const endpoint = await s.endpoint("a", { retry_schedule: [60], max_per_second: 1 });
    s.w.net.at(endpoint.url, (_, nth) => nth === 1 ? 200 : 500);
    const [, id] = await s.send(2), createdAt = s.w.now();
    await s.w.advance(2 * MINUTE_MS);
    const attempts = await s.all(`/attempt/msg/${id}`);
    const [retry, first] = attempts.map(({ timestamp }) => Date.parse(timestamp)) as [number, number];
    assert.ok(first > createdAt);
    await s.patch(endpoint, { retry_schedule: [] });
    const table: [string, number, number, boolean][] = [
      ["only its creation", createdAt, first, false],
      ["between its attempts", first + 1, retry, false],
      ["its first attempt", first, first + 1, true],
      ["its retry", retry, retry + 1, true],
    ];
    for (const [reason, since, until, isSent] of table) {
      const before = sentTo(s, endpoint).length, window = { since: iso(since), until: iso(until) };
      succeeded(await s.call("POST", `/endpoint/${endpoint.id}/recover`, window), 202);
      await s.w.advance(5_000);
      assert.deepEqual(sentTo(s, endpoint).slice(before), isSent ? [id] : [], reason);
    }
  }),
);

/** The console and the portal call `resend`. */
const WAYS: Record<string, (s: Scene, endpoint: string, message: string) => Promise<unknown>> = {
  svix: (s, endpoint, id) => s.call("POST", `/msg/${id}/endpoint/${endpoint}/resend`),
  resend: (s, endpoint, id) => v1(s, "POST", `/webhooks/${endpoint}/resend`, { event_ids: [eventIdOf(id)] }),
  replay: (s, endpoint, id) => v1(s, "POST", `/webhooks/${endpoint}/replay`, { event_ids: [eventIdOf(id)] }),
};

for (const [way, resend] of Object.entries(WAYS)) {
  for (const settings of [{}, { ordering: "owner" }, { max_per_second: 0.5 }] as const) {
    Deno.test(
      `T1: one resent event passes a throttle, and the others wait: ${way}, ${JSON.stringify(settings)}`,
      scene(async (s) => {
        const endpoint = await s.endpoint("a", settings);
        s.w.net.at(endpoint.url, (_, nth) => nth === 2 ? WAIT_AN_HOUR : 200);
        const [delivered, refused] = [...await s.send(), ...await s.send()];
        await s.w.advance(5_000);
        const [pending, other] = await s.send(2);
        for (const id of [delivered!, refused!, pending!]) {
          const before = sentTo(s, endpoint).length;
          await resend(s, endpoint.id, id);
          await s.w.advance(3_000);
          assert.deepEqual(sentTo(s, endpoint).slice(before), [id]);
        }
        const { throttled_until, backlog } = await v1(s, "GET", `/webhooks/${endpoint.id}`);
        assert.deepEqual([throttled_until !== null, backlog.waiting], [true, 1]);
        await s.w.jump(HOUR_MS);
        await s.w.advance(MINUTE_MS);
        assert.deepEqual(sentTo(s, endpoint).slice(5), [other]);
      }),
    );
  }

  Deno.test(
    `Q1: an event that is resent before its predecessor follows it through a throttle: ${way}`,
    scene(async (s) => {
      const endpoint = await s.endpoint("a", { ordering: "owner" });
      s.w.net.at(endpoint.url, (_, nth) => nth === 1 ? WAIT_AN_HOUR : 200);
      const ids = await s.send(4);
      for (const i of [0, 2, 2, 1]) {
        await resend(s, endpoint.id, ids[i]!);
        await s.w.advance(3_000);
      }
      assert.deepEqual(sentTo(s, endpoint).slice(1), ids.slice(0, 3));
      await s.w.jump(HOUR_MS);
      await s.w.advance(MINUTE_MS);
      assert.deepEqual(sentTo(s, endpoint).slice(1), ids);
    }),
  );
}

Deno.test(
  "a resend passes a throttle once: its retries wait, until it is resent again",
  scene(async (s) => {
    const endpoint = await s.endpoint("a", { retry_schedule: [5, 5] }),
      path = `/webhooks/${endpoint.id}/deliveries`;
    s.w.net.at(endpoint.url, (_, nth) => nth === 1 ? WAIT_AN_HOUR : 500);
    const [id] = await s.send();
    await v1(s, "POST", `${path}/${(await v1(s, "GET", path)).data[0].id}/redeliver`);
    await s.w.advance(MINUTE_MS);
    assert.deepEqual(sentTo(s, endpoint), [id, id]);
    await WAYS.resend!(s, endpoint.id, id!);
    assert.deepEqual(sentTo(s, endpoint), [id, id, id]);
  }),
);
