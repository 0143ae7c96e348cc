/** Which responses are stored within the budget and past it, and what is said of the others. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { randomBytes } from "node:crypto";
import { CAUSES } from "../../../../../lib/destinations/causes.ts";
import { chatDiagnosis } from "../../../../../lib/destinations/chat/diagnosis.ts";
import { explain } from "../../../../../lib/destinations/diagnosis.ts";
import { DAY_MS, MINUTE_MS } from "../../../../../lib/limits.ts";
import { PIPELINE_DEFAULTS } from "../../../../../lib/settings/pipeline.ts";
import { attemptKeys } from "../../../../../lib/store/rows/attempts.ts";
import { svixIdOf } from "../../../../../lib/svix/ids.ts";
import { followed } from "../../../../routes/console/endpoint/support.ts";
import { Visitor } from "../../../../routes/console/support.ts";
import { refused } from "../../../../support/network.ts";
import { attempts } from "../../../../support/rows.ts";
import { world } from "../../../../support/world.ts";
import { responsesOf, responseWith } from "./support.ts";
import { sized } from "../../../../support/sizes.ts";

/** The first response overdraws it. */
const TINY = { responseBudgetBytes: 500 };

Deno.test("every failure of a burst has its own response, also where a commit takes few checks", () =>
  world(async (w) => {
    const events = sized(15, 40);
    const s = await responsesOf(w), { id } = await s.numbered(422, { events: ["*"] });
    await w.append(s.tenant, events);
    await w.advance(sized(1, 5) * MINUTE_MS);
    assert.deepEqual(
      new Set(await s.bodies(id)),
      new Set(Array.from({ length: 3 * events }, (_, i) => `no. ${i + 1}`)),
    );
  }, { checksPerCommit: 9 }));

Deno.test("the default budget holds all attempts of 10,000 deliveries, each with a page of random text", () =>
  world(async (w) => {
    const s = await responsesOf(w), { id, url } = await s.numbered(502);
    const text = (bytes: number) => Buffer.from(randomBytes(bytes)).toString("base64"), page = text(3_000);
    const headers = Object.fromEntries(Array.from({ length: 12 }, (_, i) => [`x-proxy-${i}`, text(24)]));
    w.net.at(url, responseWith(502, page, headers));
    await s.send("ada", 1);
    assert.deepEqual(await s.bodies(id), [page.slice(0, 2_048)]);
    assert.ok(
      10_000 * 13 * (await s.rows(id))[0].value.sealed.length < PIPELINE_DEFAULTS.responseBudgetBytes,
    );
  }));

Deno.test("past the budget each delivery keeps its latest failure, to which the API, Svix's API and the console point", () =>
  world(async (w) => {
    const s = await responsesOf(w), { id } = await s.numbered(422);
    const event = await s.send("ada", 1);
    await w.advance(MINUTE_MS);
    await s.send("bob", 2);
    await w.advance(MINUTE_MS);
    assert.deepEqual(await s.bodies(id), [
      "no. 1",
      "over_budget",
      "no. 3",
      "over_budget",
      "over_budget",
      "no. 6",
    ]);
    assert.equal((await s.rows(id)).length, 3);
    const quoted = async () => (await w.first.system.exchanges.latest(id)).answer.body;
    assert.equal(await quoted(), "no. 6");
    await w.store.delete((await s.rows(id))[2].key);
    assert.equal(await quoted(), "no. 1", "while the newest is not written yet");
    const [, { id: second, response_missing: { stored, message } }, third] = await s.shown(id);
    assert.deepEqual([stored, third.response.stored_with], [{ id: third.id, attempt: 3 }, undefined]);

    const { data } = await w.done(
      s.site.ok("GET", `/api/v1/app/${s.tenant.id}/attempt/msg/${svixIdOf("msg", event)}`),
    );
    assert.deepEqual(data.map((one) => one.response), [
      "no. 3",
      `${message} See the attempt ${data[0].id}.`,
      "no. 1",
    ]);

    const visitor = new Visitor(s.site);
    await visitor.signIn(s.site.token);
    const { text } = await followed(visitor, `/console/endpoints/${id}/deliveries/${second}`);
    assert.match(text, new RegExp(`${message}.*/deliveries/${third.id}">See the response to attempt 3`, "s"));
  }, TINY));

Deno.test("past the budget a refused connection does not replace the latest response", () =>
  world(async (w) => {
    const s = await responsesOf(w), { id, url } = await s.numbered(422);
    await s.send("ada", 1);
    w.net.at(url, refused);
    await w.advance(MINUTE_MS);
    assert.deepEqual(await s.bodies(id), ["no. 1", "no_response", "no_response"]);
  }, { responseBudgetBytes: 0 }));

Deno.test("F1: a tenant uses up only its own response budget, also at the platform's endpoint, and it refills", () =>
  world(async (w) => {
    const s = await responsesOf(w), other = await w.tenant(), twice = { retry_schedule: [10] };
    const [own, others] = [await s.numbered(500, twice), await s.numbered(500, twice, other)];
    const platform = await s.numbered(500, twice, null);
    const fail = async ({ id }) => (await s.send("ada", 1, { tenant: id }), await w.advance(MINUTE_MS));
    for (const tenant of [s.tenant, s.tenant, other]) await fail(tenant);
    assert.deepEqual(await s.bodies(others.id), ["no. 1", "no. 2"]);
    assert.deepEqual(await s.bodies(platform.id), [
      "no. 1",
      "no. 2",
      "over_budget",
      "no. 4",
      "no. 5",
      "no. 6",
    ]);
    w.net.at(own.url, 200);
    await w.jump(7 * DAY_MS);
    await s.send("ada", 1);
    w.net.at(own.url, (_, nth) => responseWith(500, `no. ${nth}`));
    await fail(s.tenant);
    assert.deepEqual((await s.bodies(own.id)).slice(2), [
      "over_budget",
      "no. 4",
      "success",
      "no. 6",
      "no. 7",
    ]);
  }, TINY));

Deno.test("successful responses are stored on request, without secrets, and leave the failures' budget alone", () =>
  world(async (w) => {
    const s = await responsesOf(w), auth = { type: "bearer", token: "a-long-secret-token" };
    const { id, url } = await s.numbered(200, { auth, success_statuses: [409] });
    await s.send("ada", 1);
    await w.done(s.site.ok("PATCH", `/v1/webhooks/${id}`, { keep_successful_responses: true }));
    for (const status of [200, 409, 200, 500]) {
      w.net.at(url, ({ headers }, nth) => responseWith(status, `${nth} ${headers["authorization"]}`));
      await s.send("ada", 1);
    }
    await w.advance(MINUTE_MS);
    const stored = (nth: number) => `${nth} Bearer ***`;
    assert.deepEqual(await s.bodies(id), [
      "success",
      ...[2, 3].map(stored),
      "over_budget",
      ...[5, 6, 7].map(stored),
    ]);
  }, { responseBudgetBytes: 1_000 }));

Deno.test("an attempt without a response says why", () =>
  world(async (w) => {
    const s = await responsesOf(w), { id } = await s.numbered(500, { retry_schedule: [] });
    const event = await s.send("ada", 1), [{ key, value }] = await s.rows(id), [row] = await attempts(w, id);
    const { secret } = await s.site.ok("POST", "/v1/keys", {
      name: "k",
      level: "platform",
      permissions: ["webhooks:read"],
    });
    assert.deepEqual(await s.bodies(id, secret), ["forbidden"]);
    const exchange = { ...row.exchange, id: undefined };
    const steps = {
      pending: () => w.store.delete(key),
      not_stored: () => w.advance(MINUTE_MS),
      expired: async () => {
        await s.site.ok("PATCH", s.base, { policy: { retention: { events_days: 90 } } });
        await w.jump(32 * DAY_MS);
      },
      unreadable: () =>
        w.store.set(key, { ...value, sealed: value.sealed.replace(/\w{16}/, "0".repeat(16)) }),
      earlier_release: () => w.store.set(attemptKeys.attempt(id, row.id), { ...row, exchange }),
      policy: () => s.site.ok("PATCH", s.base, { policy: { keep_answers: false } }),
      erased: () => s.erase(event),
    };
    for (const [reason, step] of Object.entries(steps)) {
      await step();
      assert.deepEqual(await s.bodies(id), [reason]);
    }
    const { warnings } = await s.site.ok("PATCH", `/v1/webhooks/${id}`, { keep_successful_responses: true });
    assert.match(warnings[0].message, /no effect.*keep_answers/);
  }));

Deno.test("no diagnosis refers to a response body, which may be missing", () => {
  const chat = { url: "https://chat.example.com/services/T/B/x", integration: "slack" };
  const texts = Array.from({ length: 200 }, (_, i) => 400 + i).flatMap((http_status) => [
    explain({ error: http_status < 500 ? "status_4xx" : "status_5xx", http_status }),
    chatDiagnosis(chat, { http_status })?.help,
  ]);
  assert.doesNotMatch([...texts, ...CAUSES.values().map(({ text }) => text)].join(), /response (body|names)/);
});
