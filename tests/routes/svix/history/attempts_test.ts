import assert from "node:assert/strict";
import { AttemptCounter } from "../../../../actors/delivery/history/attempt_counter.ts";
import { DAY_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { svixIdOf } from "../../../../lib/svix/ids.ts";
import { iso } from "../../../../routes/server/schemas.ts";
import type { Json } from "../../api/support.ts";
import { refused } from "../../../support/network.ts";
import { failed, invalidFields, succeeded } from "../support/api.ts";
import { idsOf, responseWith, scene, urlOf } from "./scene.ts";

Deno.test(
  "attempts that share a row are listed once each, and found again by their ids",
  scene(async (s) => {
    const a = await s.endpoint("a"), b = await s.endpoint("b");
    const platform = await s.w.endpoint(null, urlOf("platform"));
    const sent = [...await s.send(5), ...await s.send(1)];
    const listed = await s.all(`/attempt/endpoint/${a.id}?limit=2`);
    assert.deepEqual(listed.map(({ msgId }) => msgId).sort(), sent);
    assert.deepEqual(idsOf(listed), idsOf(listed).sort().reverse());
    const back = await s.get(`/attempt/endpoint/${a.id}?limit=3&iterator=-${listed[4].id}`);
    assert.deepEqual([back.data, back.done], [listed.slice(1, 4), false]);
    for (const attempt of listed) {
      assert.deepEqual(await s.get(`/msg/${attempt.msgId}/attempt/${attempt.id}`), attempt);
    }
    const [{ id, msgId }, other] = listed, urls = (items: Json[]) => items.map(({ url }) => url).sort();
    for (const path of [`/attempt/msg/${msgId}`, `/msg/${msgId}/attempt`]) {
      assert.deepEqual(urls(await s.all(`${path}?limit=1`)), [a.url, b.url]);
      assert.deepEqual(urls(await s.all(`${path}?endpoint_id=${b.id}`)), [b.url]);
      failed(await s.call("GET", `${path}?endpoint_id=${platform.id}`), 404, "not_found");
    }
    assert.deepEqual(idsOf(await s.all(`/msg/${msgId}/endpoint/${a.id}/attempt`)), [id]);
    const { body } = await s.api.call("GET", `/v1/webhooks/${platform.id}/deliveries`, { key: s.token });
    const ofPlatform = body.data[0],
      strangers = [
        `/msg/${other.msgId}/attempt/${id}`,
        `/msg/${msgId}/attempt/nonsense`,
        `/msg/${ofPlatform.event_id}/attempt/${svixIdOf("atmpt", ofPlatform.id)}`,
        `/attempt/endpoint/${platform.id}`,
        `/endpoint/${platform.id}/stats`,
      ];
    for (const path of strangers) failed(await s.call("GET", path), 404, "not_found");
  }),
);

Deno.test(
  "an attempt shows its response, its trigger and its URL, and each filter is obeyed",
  scene(async (s) => {
    const endpoint = await s.endpoint("a", { retry_schedule: [1, 1] });
    const responses = [responseWith(503, "busy"), refused, 200, responseWith(404, "who?"), 204];
    s.w.net.at(endpoint.url, (_, nth) => responses[nth - 1]!);
    const [id] = await s.send([{ type: "a.x", channels: ["eu"] }]);
    await s.w.advance(5_000);
    const resentAt = iso(s.w.now());
    assert.deepEqual(succeeded(await s.call("POST", `/msg/${id}/endpoint/${endpoint.id}/resend`), 202), {});
    await s.w.advance(5_000);
    const all = await s.all(`/attempt/msg/${id}`),
      summary = (one: Json) =>
        [one.responseStatusCode, one.statusText, one.triggerType, one.response.slice(0, 21)].join(" ").trim();
    assert.deepEqual(all.map(summary), [
      "204 success 0",
      "404 fail 1 who?",
      "200 success 0",
      "0 fail 0 The connection failed",
      "503 fail 0 busy",
    ]);
    const filters: [query: string, codes: number[]][] = [
      ["status=0", [204, 200]],
      ["status=2&status_code_class=400", [404]],
      ["status=1", []],
      ["status_code_class=0", [0]],
      [`after=${resentAt}`, [204, 404]],
      [`before=${resentAt}&channel=eu&event_types=a.x`, [200, 0, 503]],
      ["channel=us", []],
      ["event_types=b.x", []],
    ];
    for (const path of [`/attempt/msg/${id}`, `/attempt/endpoint/${endpoint.id}`]) {
      for (const [query, codes] of filters) {
        const found = await s.all(`${path}?limit=2&${query}`);
        assert.deepEqual(found.map((one) => one.responseStatusCode), codes, query);
      }
      const [, bare] = (await s.get(`${path}?with_content=false&with_msg=true`)).data;
      assert.deepEqual([bare.response, bare.msg], ["", await s.get(`/msg/${id}?with_content=false`)]);
      const answer = await s.call("GET", `${path}?status=5&status_code_class=404&tag=a`);
      assert.deepEqual(invalidFields(answer).sort(), [
        "query.status",
        "query.status_code_class",
        "query.tag",
      ]);
    }
    await s.patch(endpoint, { url: urlOf("moved") });
    assert.equal((await s.get(`/msg/${id}/attempt/${all[1].id}`)).url, endpoint.url);
    succeeded(await s.api.call("POST", `/v1/webhooks/${endpoint.id}/test`, { key: s.token, body: {} }));
    const [test] = (await s.get(`/attempt/endpoint/${endpoint.id}?limit=1`)).data;
    assert.deepEqual([test.triggerType, test.url], [1, urlOf("moved")]);
    assert.deepEqual(await s.all(`/attempt/msg/${test.msgId}`), [test]);
  }),
);

Deno.test(
  "a key that may not change endpoints sees no chat URL, and one that may not read events no response",
  scene(async (s) => {
    const url = "https://hooks.slack.com/services/T01/B02/verysecretpart";
    const endpoint = await s.w.endpoint(s.tenant, url, { body: "data" });
    s.w.net.at(url, (_, nth) => nth === 1 ? responseWith(500, "said") : 200);
    const [id] = await s.send(), path = `/attempt/endpoint/${endpoint.id}`;
    await s.send();
    const { secret } = await s.api.key({ permissions: ["webhooks:read"] });
    const seen = async (key: string) =>
      (await s.get(path, key)).data.map((one: Json) => one.url + one.response);
    assert.deepEqual(await seen(s.token), [url, url + "said"]);
    assert.deepEqual(await seen(secret), Array(2).fill(url.replace("verysecretpart", "***")));
    assert.ok(!JSON.stringify(await s.get(`/msg/${id}/endpoint`, secret)).includes("verysecret"));
  }),
);

Deno.test(
  "stats count the attempts of a window, and its messages that wait",
  scene(async (s) => {
    const endpoint = await s.endpoint("a"), path = `/endpoint/${endpoint.id}/stats`;
    await s.send(3);
    s.w.net.at(endpoint.url, 500);
    const [resent] = await s.send(2), second = iso(s.w.now());
    s.w.net.at(endpoint.url, 200);
    await s.w.advance(10);
    await s.call("POST", `/msg/${resent}/endpoint/${endpoint.id}/resend`);
    await s.patch(endpoint, { paused: true });
    await s.send(4);
    await s.w.advance(10);
    const none = { success: 0, pending: 0, sending: 0, fail: 0, canceled: 0 };
    assert.deepEqual(await s.get(path), { ...none, success: 4, fail: 2, sending: 1, pending: 4 });
    assert.deepEqual(await s.get(`${path}?until=${second}`), { ...none, success: 3 });
    assert.deepEqual((await s.get(`${path}?since=${second}`)).success, 1);
    failed(await s.call("GET", `${path}?since=${iso(s.w.now() - 29 * DAY_MS)}`), 400, "invalid_range");
  }),
);

Deno.test(
  "counts are exact for any window, and what is too much for one request is continued by the next",
  scene(async (s) => {
    const endpoint = await s.endpoint("a", { retry_schedule: [] }), start = s.w.now();
    s.w.net.at(endpoint.url, (_, nth) => nth % 4 === 0 ? s.w.later(25, 500) : 200);
    for (let i = 0; i < 12; i++) await s.send(5);
    await s.w.advance(100);
    await s.w.jump(3 * MINUTE_MS);
    const attempts = await s.all(`/attempt/endpoint/${endpoint.id}?limit=250`);
    const counter = new AttemptCounter(s.api.services, { segmentAttempts: 7, newSegments: 2 });
    let refusals = 0;
    for (const [from, to] of [[50, 90], [0, 5_000], [20, 21], [31, 110], [0, 60], [0, 5_000], [70, 30]]) {
      const window = { since: start + from!, until: start + to! }, before = refusals;
      let counts = null;
      while (counts === null && refusals < 20) {
        counts = await counter.count(endpoint.id, window).catch(() => (refusals++, null));
      }
      const within = attempts.filter(({ timestamp }) => timestamp >= iso(window.since))
        .filter(({ timestamp }) => timestamp < iso(window.until));
      const count = (status: number) => within.filter((one) => one.status === status).length;
      assert.deepEqual(counts, { succeeded: count(0), failed: count(2), cancelled: 0, skipped: 0 });
      if (from === 31) assert.equal(refusals, before, "all of it is cached by now");
    }
    assert.deepEqual([attempts.length, refusals > 0], [60, true]);
  }),
);
