/** When OAuth2 tokens are fetched, and what an attempt does while it waits for one. */
import assert from "node:assert/strict";
import { deleteEndpoint, updateEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import {
  MAX_TOKEN_BACKOFF_MS,
  MAX_TOKEN_RENEWALS_PER_MINUTE,
  MAX_TOKEN_WAIT_MS,
  TOKEN_RENEWAL_PAUSE_MS,
} from "../../../../lib/http/auth/token_cache.ts";
import { DEADLINE_MS } from "../../../../lib/limits.ts";
import { JOB_RETRY_MS } from "../../../../lib/store/rows/jobs.ts";
import { endpointRow } from "../../../support/rows.ts";
import { type World, world } from "../../../support/world.ts";
import { CLIENT, HOOK, reply, token, TOKEN_URL, withOAuth2 } from "./support.ts";

const NO_RETRY = { retry_schedule: [86_400], catch_up: false };
const slowTokens = (w: World, ms: number) =>
  w.net.at(TOKEN_URL, (_, n) => w.later(ms, 0).then(() => token(n)));

/** The world takes an attempt without an open request for a leak, so that check is made once the backoff is over. */
async function duringBackoff(w: World, work: () => Promise<unknown>): Promise<void> {
  w.net.open++;
  await work();
  await w.advance(MAX_TOKEN_BACKOFF_MS + 1_000);
  w.net.open--;
  await w.settle();
}

Deno.test("oauth2: 50 events share one token, and one renewal when all of them get a 401", () =>
  world(async (w) => {
    const e = await withOAuth2(w);
    slowTokens(w, 100);
    await e.send(50);
    await w.advance(200);
    assert.deepEqual([e.fetches(), e.tokens()], [1, Array(50).fill("t1")]);

    w.net.at(HOOK, ({ headers }, n) => w.later(n * 5, headers.authorization === "Bearer t1" ? 401 : 200));
    await e.send(50);
    await w.advance(10_000);
    assert.ok(e.tokens().filter((one) => one === "t1").length > 51, "several were rejected together");
    assert.equal(e.fetches(), 2);
    const results = (await e.attempts()).map(({ attempt, status }) => `${attempt} ${status}`);
    assert.deepEqual(results, Array(100).fill("1 succeeded"));
  }));

Deno.test("oauth2: a token is renewed before it expires, and used while the renewal fails", () =>
  world(async (w) => {
    const e = await withOAuth2(w, NO_RETRY);
    await e.send();
    await w.jump(3_545_000);
    await e.send();
    await e.send();
    assert.deepEqual([e.fetches(), e.tokens()], [2, ["t1", "t1", "t2"]]);

    w.net.at(TOKEN_URL, 503);
    await w.jump(3_545_000);
    await e.send(3);
    assert.deepEqual([e.fetches(), e.tokens().slice(3)], [3, ["t2", "t2", "t2"]]);
    await w.jump(30_000);
    await e.send();
    assert.equal(e.tokens().length, 6, "a token that is about to expire is not sent");
  }));

Deno.test("oauth2: tokens are kept by endpoint, and dropped when the credentials change", () =>
  world(async (w) => {
    const a = await withOAuth2(w), b = await withOAuth2(w);
    await a.send();
    await b.send();
    await w.done(updateEndpoint(w.first.system, a.id, { description: "other" }, null));
    await a.send();
    await w.done(updateEndpoint(w.first.system, a.id, { auth: { ...CLIENT, scopes: "more" } }, null));
    await a.send();
    assert.deepEqual([a.tokens(), b.tokens()], [["t1", "t1", "t3"], ["t2"]]);
  }));

for (const status of [401, 403]) {
  Deno.test(`oauth2, ${status}: a receiver that rejects every token causes ever fewer token requests`, () =>
    world(async (w) => {
      const e = await withOAuth2(w, NO_RETRY);
      w.net.at(HOOK, status);
      await e.send();
      assert.deepEqual(e.tokens(), ["t1", "t2"]);
      assert.deepEqual((await e.attempts()).map(({ http_status }) => http_status), [status]);
      await e.send(20);
      assert.equal(e.fetches(), 2);
      for (const fetches of [3, 3, 4]) {
        await w.advance(TOKEN_RENEWAL_PAUSE_MS);
        await e.send();
        assert.equal(e.fetches(), fetches);
      }
    }));

  Deno.test(`oauth2, ${status}: a receiver that accepts each token once gets a bounded number of them`, () =>
    world(async (w) => {
      const e = await withOAuth2(w, NO_RETRY), used = new Set<unknown>();
      w.net.at(HOOK, ({ headers }) => used.size < used.add(headers.authorization).size ? 200 : status);
      for (let i = 0; i < 15; i++) await e.send();
      assert.equal(e.fetches(), 1 + MAX_TOKEN_RENEWALS_PER_MINUTE);
    }));
}

Deno.test("oauth2: a role that is granted later reaches the retry, and the cause names roles until then", () =>
  world(async (w) => {
    const e = await withOAuth2(w, { retry_schedule: [2] });
    w.net.at(HOOK, ({ headers }) => headers.authorization === "Bearer t3" ? 200 : 403);
    await e.send();
    assert.deepEqual((await e.attempts()).map(({ cause }) => cause), ["oauth2_token_forbidden"]);
    await w.advance(5_000);
    assert.deepEqual((await e.attempts()).map(({ http_status }) => http_status).sort(), [200, 403]);
  }));

Deno.test("oauth2: each test gets one new token, which later deliveries use", () =>
  world(async (w) => {
    const e = await withOAuth2(w);
    await e.send();
    for (const status of [403, 401, 200]) {
      w.net.at(HOOK, status);
      await w.done(w.first.system.deliveries.test(e.id));
    }
    await e.send();
    assert.deepEqual(e.tokens(), ["t1", "t2", "t3", "t4", "t4"]);
  }));

Deno.test("oauth2: a 403 that counts as delivered is not sent again", () =>
  world(async (w) => {
    const e = await withOAuth2(w, { success_statuses: [403] });
    w.net.at(HOOK, 403);
    await e.send();
    assert.deepEqual([e.fetches(), e.tokens()], [1, ["t1"]]);
  }));

Deno.test("oauth2: a 403 for one event stops no other while the token server is down", () =>
  world(async (w) => {
    const e = await withOAuth2(w, NO_RETRY);
    w.net.at(TOKEN_URL, (_, n) => n === 1 ? token(1) : 503);
    w.net.at(HOOK, (_, n) => n === 1 ? 403 : 200);
    await e.send();
    await e.send();
    assert.deepEqual((await e.attempts()).map(({ http_status }) => http_status).sort(), [200, 403]);
  }));

Deno.test("oauth2: a token that is revoked again at once is renewed again, whatever else was responded", () =>
  world(async (w) => {
    const e = await withOAuth2(w, { ...NO_RETRY, success_statuses: [302] });
    await e.send();
    for (const [i, status] of [200, 302, 422, 200].entries()) {
      w.net.at(HOOK, ({ headers }) => headers.authorization === `Bearer t${i + 1}` ? 401 : status);
      await e.send();
      assert.deepEqual(e.tokens().slice(-2), [`t${i + 1}`, `t${i + 2}`], `before ${status}`);
    }
  }));

Deno.test("oauth2: short tokens that end early, at a whole second, fail no attempt", () =>
  world(async (w) => {
    const e = await withOAuth2(w, NO_RETRY), ends = new Map<unknown, number>();
    w.net.at(TOKEN_URL, (_, n) => {
      ends.set(`Bearer t${n}`, w.now() + 1_100);
      return token(n, 2);
    });
    w.net.at(HOOK, ({ headers }) => w.now() < ends.get(headers.authorization)! ? 200 : 401);
    const events = MAX_TOKEN_RENEWALS_PER_MINUTE + 3;
    for (let i = 0; i < events; i++) {
      await e.send();
      await w.advance(1_200);
    }
    assert.deepEqual((await e.attempts()).map(({ status }) => status), Array(events).fill("succeeded"));
  }));

Deno.test("oauth2: the first attempt after a token server's outage succeeds", () =>
  world(async (w) => {
    const e = await withOAuth2(w, NO_RETRY);
    w.net.at(TOKEN_URL, 503);
    await e.send();
    await w.jump(600_000);
    await e.send();
    w.net.at(TOKEN_URL, token(1));
    await duringBackoff(w, async () => {
      await e.send(3);
      assert.equal(e.fetches(), 2, "they wait for the backoff");
    });
    assert.deepEqual([e.fetches(), e.tokens(), (await e.attempts()).length], [3, ["t1", "t1", "t1"], 5]);
  }));

Deno.test("D2: the credentials of an endpoint that is deleted during a backoff are not sent", () =>
  world(async (w) => {
    const e = await withOAuth2(w, NO_RETRY);
    w.net.at(TOKEN_URL, 503);
    await e.send();
    await duringBackoff(w, async () => {
      await e.send();
      await w.done(deleteEndpoint(w.first.system, e.id, null));
    });
    assert.equal(e.fetches(), 1);
  }));

Deno.test("D3: a token URL is not trusted when the endpoint moved while it was checked", () =>
  world(async (w) => {
    const e = await withOAuth2(w), { system } = w.first, id = system.ids.next("key");
    const auth = { ...CLIENT, token_url: `${TOKEN_URL}/internal` }, tenant = { id, level: "tenant" } as const;
    await w.done(updateEndpoint(system, e.id, { auth }, { id, level: "platform" }));
    w.net.name("login.example.com", () => w.later(500, 0).then(() => ({ a: ["93.184.216.34"], aaaa: [] })));
    await w.done(Promise.all([
      updateEndpoint(system, e.id, { auth }, tenant),
      updateEndpoint(system, e.id, { url: "https://other.example.com/", auth: null }, tenant),
      w.advance(2_000),
    ]));
    const row = await endpointRow(w, e.id);
    assert.deepEqual([row.auth?.type, row.platform_token_url], ["oauth2", undefined]);
  }));

Deno.test("oauth2: a failing token server is left alone, except by a test", () =>
  world(async (w) => {
    const e = await withOAuth2(w, NO_RETRY);
    w.net.at(TOKEN_URL, 500);
    await duringBackoff(w, () => e.send(5));
    assert.ok(e.fetches() <= 2);
    assert.equal((await e.attempts()).length, 5);
    const before = e.fetches();
    w.net.at(TOKEN_URL, reply(429, "", "60"));
    await w.advance(1_000);
    await e.send();
    w.net.at(TOKEN_URL, token(1));
    await w.advance(50_000);
    await e.send();
    assert.deepEqual([e.fetches(), e.tokens()], [before + 1, []]);
    assert.equal((await w.done(w.first.system.deliveries.test(e.id))).row.status, "succeeded");
    await e.send();
    assert.deepEqual([e.fetches(), e.tokens()], [before + 2, ["t1", "t1"]]);
  }));

Deno.test("oauth2: no attempt is used while the token server's Retry-After lasts", () =>
  world(async (w) => {
    const e = await withOAuth2(w, { retry_schedule: [2, 2, 2] });
    w.net.at(TOKEN_URL, (_, n) => n === 1 ? reply(429, "", "60") : token(n));
    await e.send();
    await e.send(2);
    await w.advance(50_000);
    assert.deepEqual([e.fetches(), (await e.attempts()).length], [1, 1]);
    await w.advance(15_000);
    assert.deepEqual([e.fetches(), e.tokens()], [2, ["t2", "t2", "t2"]]);
  }));

Deno.test("oauth2: deliveries stop waiting for a token server that always asks for a pause", () =>
  world(async (w) => {
    const e = await withOAuth2(w, NO_RETRY);
    w.net.at(TOKEN_URL, reply(429, "", "300"));
    await e.send();
    for (let ms = 0; ms < MAX_TOKEN_WAIT_MS; ms += 301_000) {
      await w.jump(301_000);
      await e.send();
    }
    const before = [e.fetches(), (await e.attempts()).length] as const;
    await e.send();
    await w.advance(60_000);
    assert.deepEqual([e.fetches(), (await e.attempts()).length], [before[0], before[1] + 1]);
  }));

Deno.test("J3: token requests and deliveries share the attempt's deadline", () =>
  world(async (w) => {
    const e = await withOAuth2(w, NO_RETRY), hung = await withOAuth2(w, NO_RETRY);
    const last = async (of: typeof e) => {
      const [{ error, cause, duration_ms }] = await of.attempts() as [
        Awaited<ReturnType<typeof of.attempts>>[0],
      ];
      return [error, cause, Math.round(duration_ms / 1_000) * 1_000];
    };
    slowTokens(w, 5_000);
    w.net.at(HOOK, (_, n) => n === 1 ? w.later(2_000, 401) : "hang");
    await e.send();
    await w.advance(DEADLINE_MS + 1_000);
    assert.deepEqual([e.tokens(), await last(e)], [["t1", "t2"], ["timeout", undefined, DEADLINE_MS]]);

    w.net.at(TOKEN_URL, (_, n) => n === 3 ? token(n) : "hang");
    w.net.at(hung.url, () => w.later(10_000, 401));
    await hung.send();
    await w.advance(2 * DEADLINE_MS);
    assert.deepEqual(await last(hung), ["timeout", "token_timeout", DEADLINE_MS]);
  }));

Deno.test("D2: an endpoint that is disabled or deleted while its token is fetched is not dialled", () =>
  world(async (w) => {
    const changes = [
      (id: Parameters<typeof deleteEndpoint>[1]) =>
        updateEndpoint(w.first.system, id, { enabled: false }, null),
      (id: Parameters<typeof deleteEndpoint>[1]) => deleteEndpoint(w.first.system, id, null),
    ];
    for (const change of changes) {
      const e = await withOAuth2(w);
      w.net.at(TOKEN_URL, () => w.later(1_000, 0).then(() => token(1)));
      w.net.name("hooks.example.com", () => assert.fail("the request is withdrawn before its lookup"));
      await e.send();
      await w.done<unknown>(change(e.id));
      await w.advance(2_000);
      assert.deepEqual(e.tokens(), []);
      assert.ok(!w.first.lines.some(({ event }) => event === "delivery_fault"));
    }
  }));

Deno.test("D4: our own fault in a token request uses no attempt, however short the timeout", () =>
  world(async (w) => {
    const e = await withOAuth2(w, { timeout_seconds: 1 });
    w.net.name(
      "login.example.com",
      () => w.later(5_000, 0).then(() => Promise.reject(new Error("no resolver"))),
    );
    await e.send();
    await w.advance(6_000);
    assert.deepEqual(await e.attempts(), []);
    w.net.name("login.example.com", () => ({ a: ["93.184.216.34"], aaaa: [] }));
    await w.advance(JOB_RETRY_MS + 5_000);
    assert.deepEqual((await e.attempts()).map(({ attempt, status }) => [attempt, status]), [[
      1,
      "succeeded",
    ]]);
  }));
