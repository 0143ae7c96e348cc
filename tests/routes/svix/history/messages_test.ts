import assert from "node:assert/strict";
import { MAX_PAGE_PAYLOAD_BYTES } from "../../../../actors/delivery/history/list_events.ts";
import { MAX_LOADED, MAX_SCANNED, readPage } from "../../../../actors/delivery/history/page.ts";
import { readJson } from "../../../../lib/json/json.ts";
import { iso } from "../../../../routes/server/schemas.ts";
import { showPage } from "../../../../routes/svix/history/lists.ts";
import type { Json } from "../../api/support.ts";
import { failed, invalidFields, succeeded } from "../support/api.ts";
import { idsOf, scene, urlOf } from "./scene.ts";

Deno.test(
  "messages are listed newest first, each once, forwards and backwards",
  scene(async (s) => {
    const sent = [...await s.send(4), ...await s.send(3)].reverse();
    await s.send(2, await s.w.tenant());
    const { id } = await s.endpoint("a");
    succeeded(await s.api.call("POST", `/v1/webhooks/${id}/test`, { key: s.token, body: {} }));
    for (const limit of [1, 3, 7, 250]) assert.deepEqual(idsOf(await s.all(`/msg?limit=${limit}`)), sent);
    const page = async (query: string) => {
      const { data, iterator, prevIterator, done } = await s.get(`/msg?${query}`);
      return [idsOf(data), iterator, prevIterator, done];
    };
    const slice = (from: number, to: number) => [sent.slice(from, to), sent[to - 1], `-${sent[from]}`];
    assert.deepEqual(await page("limit=7"), [...slice(0, 7), true]);
    assert.deepEqual(await page(`limit=2&iterator=${sent[1]}`), [...slice(2, 4), false]);
    assert.deepEqual(await page(`limit=2&iterator=-${sent[5]}`), [...slice(3, 5), false]);
    assert.deepEqual(await page(`limit=2&iterator=-${sent[2]}`), [...slice(0, 2), true]);
    assert.deepEqual(await page(`iterator=${sent[6]}`), [[], null, null, true]);
  }),
);

Deno.test(
  "each filter of a list of messages is obeyed or refused",
  scene(async (s) => {
    const { id } = await s.endpoint("all");
    const [a, b] = await s.send([{ type: "a.x", channels: ["eu", "us"] }, { type: "b.x" }]);
    const [c] = await s.send([{ type: "c.x", channels: ["us"] }]), last = iso(s.w.now());
    const obeyed: [query: string, ids: unknown[]][] = [
      ["event_types=a.x,c.x", [c, a]],
      ["event_types=b.x&event_types=c.x", [c, b]],
      ["event_types=a.*", []],
      ["channel=us", [c, a]],
      ['channel=any("eu","ap")', [a]],
      ['channel=all("us", "eu")', [a]],
      ['channel=not("eu")', [c, b]],
      ['channel=all("us", not(any("eu", "ap")))', [c]],
      ["channel=eu&event_types=c.x", []],
      [`before=${last}`, [b, a]],
      [`after=${last}`, [c]],
      [`after=${last.replace("Z", "000%2B00:00")}`, [c]],
      [`before=${last}&iterator=-${a}`, [b]],
      [`after=${last}&iterator=${c}`, []],
    ];
    const refused = ["tag=a", "limit=251", "iterator=x", "before=soon", "channel=a%20b", "with_content=1"];
    for (
      const filter of ["any()", 'any("a"', 'any("a")x', 'not("a","b")', 'none("a")', "any(a)", 'any("a",)']
    ) {
      refused.push(`channel=${filter}`);
    }
    for (const path of ["/msg", `/endpoint/${id}/msg`]) {
      for (const [query, ids] of obeyed) {
        assert.deepEqual(idsOf((await s.get(`${path}?${query}`)).data), ids, `${path}?${query}`);
      }
      for (const query of refused) {
        assert.deepEqual(invalidFields(await s.call("GET", `${path}?${query}`)), [
          `query.${query.split("=")[0]}`,
        ]);
      }
    }
  }),
);

Deno.test(
  "a payload keeps its bytes, and a message is found by id or eventId in its own application only",
  scene(async (s) => {
    const text = '{"n": 12345678901234567890, "2":1.50,"1":"é"}';
    const [id] = await s.send([{ data: readJson(text), event_id: "order-1" as never }]);
    for (const path of [`/msg/${id}`, "/msg/order-1", "/msg"]) {
      const { text: shown } = await s.call("GET", path);
      assert.ok(shown.includes(`"payload":${text}`) && shown.includes('"eventId":"order-1"'), shown);
      assert.ok((await s.call("GET", `${path}?with_content=false`)).text.includes('"payload":{}'));
    }
    await s.send([{ data: "<a/>", raw_type: "text/xml" }]);
    assert.deepEqual((await s.get("/msg?limit=1")).data[0].payload, { raw: "<a/>" });
    const [foreign] = await s.send([{ event_id: "theirs" as never }], await s.w.tenant());
    for (const name of [foreign, "theirs"]) {
      for (const path of [`/msg/${name}`, `/msg/${name}/endpoint`, `/attempt/msg/${name}`]) {
        failed(await s.call("GET", path), 404, "not_found");
      }
      failed(await s.call("DELETE", `/msg/${name}/content`), 404, "not_found");
    }
  }),
);

Deno.test(
  "L1: a page of large payloads ends early, and the next one goes on behind it",
  scene(async (s) => {
    const sent: string[] = [], data = { text: "x".repeat(500_000) };
    for (let i = 0; i < 19; i++) sent.unshift(...await s.send([{ data }]));
    const first = await s.call("GET", "/msg?limit=250");
    assert.ok(first.text.length < MAX_PAGE_PAYLOAD_BYTES + 510_000 && !first.body.done);
    const rest = await s.get(`/msg?limit=250&iterator=${first.body.iterator}`);
    assert.deepEqual([idsOf([...first.body.data, ...rest.data]), rest.done], [sent, true]);
    assert.deepEqual(rest.data.at(-1).payload, data);
    assert.equal((await s.get("/msg?limit=250&with_content=false")).data.length, 19);
  }),
);

Deno.test("L1: a filter that rarely matches gives short pages of bounded work, and loses nothing", async () => {
  const key = (n: number) => String(n).padStart(26, "0");
  for (const [bound, needsRead] of [[MAX_SCANNED, false], [MAX_LOADED, true]] as const) {
    const total = 3.5 * bound, wanted = [0, bound, total - 1], found: number[] = [];
    let emptyPages = 0;
    for (let start = -1, done = false; !done;) {
      let seen = 0;
      const page = await readPage<number, number>({
        candidates: Array.from({ length: total - start - 1 }, (_, i) => start + 1 + i),
        positionOf: key,
        fits: (n) => (seen++, needsRead || wanted.includes(n)),
        load: (batch) => batch.filter((n) => wanted.includes(n)),
      }, 50);
      const shown = showPage("msg", { limit: 50, reverse: true }, page, key, page.items);
      assert.ok(seen <= bound + 50);
      found.push(...shown.data);
      if (shown.data.length === 0) emptyPages++;
      done = shown.done, start = Number(shown.iterator?.slice("msg_".length));
    }
    assert.deepEqual([found, emptyPages > 0], [wanted, true]);
  }
});

Deno.test(
  "T1: each state of a delivery has one status, the same by endpoint and by message",
  scene(async (s) => {
    const { w } = s,
      cancel = (id: string) =>
        s.api.call("POST", `/v1/webhooks/${id}/cancellations`, { key: s.token, body: {} });
    const code = "export default () => ({ cancel: true });";
    const endpoints = {
      ok: await s.endpoint("ok"),
      retrying: await s.endpoint("retrying"),
      dead: await s.endpoint("dead", { retry_schedule: [] }),
      gone: await s.endpoint("gone"),
      disabledLater: await s.endpoint("disabled"),
      cancelled: await s.endpoint("cancelled"),
      skipped: await s.endpoint("skipped", { code }),
      paused: await s.endpoint("paused"),
      narrowedWhilePaused: await s.endpoint("narrowed"),
      inFlight: await s.endpoint("hangs"),
      missed: await s.endpoint("missed"),
      otherChannel: await s.endpoint("other", { channels: ["eu"] }),
      widenedLater: await s.endpoint("widened", { channels: ["eu"] }),
      filtered: await s.endpoint("filtered", { filter: { n: 7 } as never }),
    };
    await w.endpoint(null, urlOf("platform"));
    for (const name of ["retrying", "dead", "cancelled", "disabled"]) w.net.at(urlOf(name), 500);
    w.net.at(urlOf("gone"), 410);
    const inFlight = Promise.withResolvers<number>();
    w.net.at(urlOf("hangs"), inFlight.promise);
    await s.patch(endpoints.paused, { paused: true });
    await s.patch(endpoints.narrowedWhilePaused, { paused: true });
    await s.patch(endpoints.missed, { enabled: false });
    const [id] = await s.send();
    await w.advance(2_600);
    succeeded(await cancel(endpoints.cancelled.id), 202);
    await s.patch(endpoints.narrowedWhilePaused, { channels: ["eu"] });
    await s.patch(endpoints.disabledLater, { enabled: false });
    await s.patch(endpoints.widenedLater, { channels: null });
    await w.advance(1_000);
    const all = { ...endpoints, createdLater: await s.endpoint("late") };
    const expected: Record<keyof typeof all, [plain: string, expanded?: string] | null> = {
      ok: ["success"],
      retrying: ["sending"],
      dead: ["fail"],
      gone: ["fail"],
      disabledLater: ["fail"],
      cancelled: ["fail", "canceled"],
      skipped: ["success", "canceled"],
      paused: ["pending"],
      narrowedWhilePaused: ["pending"],
      inFlight: ["pending"],
      missed: ["fail"],
      otherChannel: null,
      widenedLater: null,
      filtered: null,
      createdLater: null,
    };
    const names = ["success", "pending", "fail", "sending", "canceled"];
    const byMessage = await s.all(`/msg/${id}/endpoint?limit=4`);
    assert.equal(byMessage.length, Object.values(expected).filter(Boolean).length);
    for (const [name, endpoint] of Object.entries(all)) {
      const [plain, expanded = plain] = expected[name as keyof typeof all] ?? [];
      const path = `/endpoint/${endpoint.id}/msg`, [shown] = (await s.get(path)).data;
      const ofMessage = byMessage.find(({ url }: Json) => url === endpoint.url);
      assert.deepEqual([shown?.statusText, ofMessage?.statusText], [plain, plain], name);
      assert.equal(Boolean(shown?.nextAttempt), name === "retrying", name);
      assert.equal(ofMessage?.nextAttempt, shown?.nextAttempt, name);
      for (const [status, text] of names.entries()) {
        const { data } = await s.get(`${path}?status=${status}&expanded_statuses=true`);
        assert.deepEqual(data.map((one: Json) => one.status), text === expanded ? [status] : [], name);
      }
    }
    for (const name of ["retrying", "gone", "disabledLater"] as const) {
      const { sending } = await s.get(`/endpoint/${endpoints[name].id}/stats`);
      assert.equal(sending > 0, name === "retrying", name);
    }
    inFlight.resolve(200);
  }),
);

Deno.test(
  "in every list, after alone gives the page next to that time, and both iterators reach the rest",
  scene(async (s) => {
    const { id } = await s.endpoint("a"), [resent] = await s.send(), after = iso(s.w.now() + 1);
    for (let i = 0; i < 5; i++) {
      await s.w.advance(5_000);
      await s.send();
      succeeded(await s.call("POST", `/msg/${resent}/endpoint/${id}/resend`), 202);
    }
    await s.w.advance(5_000);
    const lists = [
      "/msg",
      `/endpoint/${id}/msg`,
      `/attempt/endpoint/${id}`,
      `/attempt/msg/${resent}`,
      `/msg/${resent}/attempt`,
      `/msg/${resent}/endpoint/${id}/attempt`,
    ];
    for (const list of lists) {
      const newer = idsOf(await s.all(list)).slice(0, -1), path = `${list}?after=${after}&limit=2`;
      const first = await s.get(path);
      assert.deepEqual([idsOf(first.data), first.done], [newer.slice(-2), false], list);
      assert.match(first.iterator, /^(msg|atmpt)_[A-Za-z0-9]{27}$/);
      assert.deepEqual(
        idsOf((await s.get(`${path}&iterator=${first.prevIterator}`)).data),
        newer.slice(-4, -2),
      );
      assert.deepEqual(idsOf(await s.all(path)).sort(), newer.toSorted(), list);
      assert.deepEqual(idsOf((await s.get(`${path}&before=${iso(s.w.now())}`)).data), newer.slice(0, 2));
    }
  }),
);
