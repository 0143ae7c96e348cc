/** A source's status and its incident. */
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { RETRY_MS } from "../../../../actors/core/write_behind.ts";
import { MAX_HEADER_NAMES, MAX_PERIODS } from "../../../../actors/ingest/source_activity/merge.ts";
import {
  ACTIVITY_FLUSH_MS,
  MAX_LISTED_SOURCES,
  MAX_UNSEEN_TOKENS,
  STEADY_FLUSH_MS,
} from "../../../../actors/ingest/source_activity/recorder.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import { sourceKeys } from "../../../../lib/store/rows/sources.ts";
import { complete, dump, mentioning, siteOf } from "../../../actors/accounts/deletion/support.ts";
import { HANDLER, OURS, SECRET, stripeHeader, withScene as withPlainScene } from "./support.ts";

const WRONG = { secret: "whsec_wrong" };
/** Longer than a flush, and than the cache of incidents. */
const LATER_MS = 30_000;

const stateOf = async (s, path = s.path) => {
  const { status, status_reason } = await s.ok("GET", path);
  return `${status} ${status_reason}`;
};
const countsOf = async (s, path = s.path) =>
  (await s.ok("GET", path)).refusals.map(({ count, ended_at }) => [count, ended_at !== null]);
async function incidentsOf(s, key?: string) {
  await s.w.advance(LATER_MS);
  return (await s.ok("GET", "/v1/status", undefined, key)).incidents;
}

/** Gives each request another address, because the refusals of one address are slowed down in real time. */
function spread(site) {
  const { fetch } = site;
  let n = 0;
  return Object.assign(site, { fetch: (request) => fetch(request, `10.0.${++n >> 8}.${n & 255}`) });
}
const withScene = (body) => withPlainScene((s) => body({ ...s, site: spread(s.site) }));
const second = async (s) => spread(await siteOf(s.w, await s.w.isolate(), s.site.token));

/** Makes every read of an instance fail. @returns the end of the outage */
function outage({ w }, { isolate }): () => void {
  w.expects = () => true;
  isolate.kv.beforeRead = () => Promise.reject(new Error("away"));
  return () => isolate.kv.beforeRead = null;
}

Deno.test(
  "source status: each source has its own incident, which ends with the next accepted request",
  withScene(async (s) => {
    assert.equal(await stateOf(s), "new no_request");
    await s.send("first");
    for (const _ of [1, 2]) {
      await s.site.ask("POST", "/v1/events", { tenant: "ours", type: "no.such", data: {} });
    }
    await s.w.advance(1_000);
    const since = new Date(s.w.now()).toISOString();
    for (let i = 0; i < 4; i++) {
      await s.send("e", WRONG);
    }
    await s.w.advance(1_000);
    const last = new Date(s.w.now()).toISOString();
    assert.equal(
      (await s.site.fetch(new Request(new URL(s.source.url, "http://api.pylota.dev")))).status,
      405,
    );
    const [own, ofApi, ...others] = await incidentsOf(s);
    assert.deepEqual([
      own.status,
      own.events,
      own.events_exact,
      own.since,
      ofApi.events,
      ofApi.source,
      others,
    ], ["rejected", 5, true, since, 2, undefined, []]);
    assert.match(own.summary, /uses GET/);
    assert.deepEqual([own.source.id, own.source.tenant_external_id, own.source.last_refused_at], [
      s.source.id,
      "ours",
      last,
    ]);
    assert.match(own.source.recovery, /Stripe's dashboard/);
    assert.equal(await stateOf(s), "failing requests_refused");

    assert.match((await s.send("first")).text, /"duplicate":true/);
    assert.deepEqual((await incidentsOf(s)).map(({ source }) => source), [undefined]);
    const { status, refusals: [period], duplicates } = await s.ok("GET", s.path);
    assert.deepEqual([status, period.count, period.first_at, period.last_at], ["healthy", 5, since, last]);
    assert.deepEqual(duplicates.map(({ event_id }) => event_id), ["first"]);
    await s.w.jump(31 * DAY_MS);
    assert.deepEqual(await countsOf(s), []);
  }),
);

Deno.test(
  "source status: an unsigned handshake ends no incident",
  withScene(async (s) => {
    const meta = await s.ok("POST", `${OURS}/sources`, {
      name: "meta",
      provider: "meta",
      secrets: ["secret"],
    });
    await s.post(meta.url, "{}");
    await s.w.advance(10);
    const query = `?hub.mode=subscribe&hub.challenge=1&hub.verify_token=${meta.handshake_token}`;
    assert.equal(
      (await s.site.fetch(new Request(new URL(meta.url + query, "http://api.pylota.dev")))).status,
      200,
    );
    assert.equal((await incidentsOf(s))[0].source.name, "meta");
  }),
);

Deno.test(
  "source status: two instances count exactly, and either ends the incident, whichever writes first",
  withScene(async (s) => {
    const at = await second(s);
    for (let i = 0; i < 150; i++) await Promise.all([s.send("e", WRONG), s.send("e", { ...WRONG, at })]);
    assert.equal((await incidentsOf(s))[0].events, 300);
    await s.send("a", { at });
    await s.w.advance(ACTIVITY_FLUSH_MS);
    assert.deepEqual([await countsOf(s), await incidentsOf(s)], [[[300, true]], []]);

    // The second instance writes its acceptance after the first has written a later refusal.
    await s.send("b", { at });
    await s.w.advance(ACTIVITY_FLUSH_MS);
    await s.send("c", { at });
    await s.w.advance(10);
    await s.send("e", WRONG);
    assert.equal((await incidentsOf(s))[0].events, 1);
  }),
);

Deno.test(
  "source status: many periods are joined without losing a count",
  withScene(async (s) => {
    for (let i = 0; i < 12; i++) {
      await s.send("e", WRONG);
      await s.send(`e${i}`);
      await s.w.advance(700);
    }
    await s.w.advance(LATER_MS);
    assert.deepEqual(await countsOf(s), [...Array(MAX_PERIODS - 1).fill([1, true]), [
      13 - MAX_PERIODS,
      true,
    ]]);
  }),
);

Deno.test(
  "T2: refusals during an outage of the store are counted, and made-up URLs are not",
  withScene(async (s) => {
    const cold = await second(s), { url } = s.source;
    await s.send("before");
    await s.w.advance(LATER_MS);
    const ends = [s.site, cold].map((site) => outage(s, site)), since = new Date(s.w.now()).toISOString();
    // They fill the room for unseen tokens before the provider's first request.
    for (let i = 0; i < MAX_UNSEEN_TOKENS; i++) await s.send("e", { url: `${url.split("_")[0]}_${i}` });
    await s.send("e", { url: `${url}0`, at: cold });
    for (let i = 0; i < 103; i++) {
      assert.ok((await s.send(`e${i}`, { at: i % 2 ? cold : s.site })).status >= 500);
      if (i % 20 === 0) await s.w.advance(RETRY_MS);
    }
    assert.ok(s.w.first.failures.filter(({ what }) => what.startsWith("source_")).length < MAX_UNSEEN_TOKENS);
    await s.w.advance(10);
    for (const end of ends) end();
    assert.equal((await s.send("after")).status, 200);
    assert.deepEqual([await incidentsOf(s), await countsOf(s)], [[], [[103, true]]]);
    assert.equal((await s.ok("GET", s.path)).refusals[0].first_at, since);
  }),
);

Deno.test(
  "source status: an outage's made-up URLs take bounded memory",
  withScene(async (s) => {
    await s.w.advance(LATER_MS);
    const end = outage(s, s.site);
    for (let i = 0; i < MAX_UNSEEN_TOKENS + 50; i++) {
      await s.send("e", { url: `/in/${s.w.first.ids.ulid()}_0` });
    }
    end();
    let checked = 0;
    s.w.first.kv.beforeRead = ([family]) => void (checked += Number(family === "source"));
    await s.w.advance(LATER_MS);
    assert.equal(checked, MAX_UNSEEN_TOKENS);
  }),
);

for (const hook of ["beforeCommit", "afterCommit"]) {
  Deno.test(
    `source status: a write that fails in ${hook} is counted once`,
    withScene(async (s) => {
      const { kv } = s.w.first;
      s.w.expected.add("source_activity");
      kv[hook] = (...given) => {
        if (given.at(-1).some(([family]) => family === "source_activity")) throw new Error("no result");
      };
      for (let i = 0; i < 3; i++) {
        await s.send("e", WRONG);
        await s.w.advance(RETRY_MS);
      }
      assert.deepEqual(await countsOf(s), [[3, false]]);
      kv[hook] = null;
      assert.equal((await incidentsOf(s))[0].events, 3);
    }),
  );
}

Deno.test(
  "source status: a stop writes what the instance has counted",
  withScene(async (s) => {
    const at = await second(s);
    await s.send("e", { ...WRONG, at });
    await s.w.done(at.isolate.system.stop(0));
    assert.deepEqual(await countsOf(s), [[1, false]]);
  }),
);

Deno.test(
  "K1: a refusal from a clock that was ahead ends with the next accepted request",
  withScene(async (s) => {
    s.w.skewMs = DAY_MS;
    await s.send("e", WRONG);
    await s.w.advance(ACTIVITY_FLUSH_MS);
    s.w.skewMs = 0;
    await s.send("e");
    assert.deepEqual(await countsOf(s), [[1, true]]);
  }),
);

Deno.test(
  "source status: a busy source costs a write now and then, and an idle one nothing",
  withScene(async (s) => {
    let calls = 0;
    const count = ([family]) => void (calls += Number(family === "source_activity"));
    s.w.first.kv.beforeCommit = (keys) => keys.forEach(count);
    for (let ms = 0; ms < 3 * STEADY_FLUSH_MS; ms += 500) {
      await s.send(`e${ms}`);
      await s.w.advance(500);
    }
    await s.w.advance(LATER_MS);
    assert.equal(calls, 4);
    s.w.first.kv.beforeRead = count;
    await s.w.advance(LATER_MS);
    assert.equal(calls, 4);
  }),
);

Deno.test(
  "source status: the incidents of any number of sources take one read",
  withScene(async (s) => {
    const { kv } = s.w.first;
    async function statusReads() {
      await s.w.advance(LATER_MS);
      const families: string[] = [];
      kv.beforeRead = ([family]) => void families.push(family);
      const report = await s.ok("GET", "/v1/status");
      kv.beforeRead = null;
      return { ...report, reads: families.filter((family) => family?.startsWith("source")).length };
    }
    for (let i = 0; i <= MAX_LISTED_SOURCES; i++) {
      const { url } = await s.ok("POST", `/v1/tenants/t${i % 6}/sources`, {
        name: `s${i}`,
        provider: "stripe",
      });
      await s.send("e", { url });
    }
    const { incidents, complete, reads } = await statusReads();
    assert.deepEqual([incidents.length, complete, reads], [MAX_LISTED_SOURCES, false, 1]);
    assert.equal((await s.ok("GET", "/v1/status?tenant_id=t5")).incidents.length, 83);
  }),
);

Deno.test(
  "source status: only a platform key learns more than the log of rejections tells",
  withScene(async (s) => {
    await s.send("e", WRONG);
    const other = await s.ok("PUT", "/v1/tenants/other", {});
    const keyOf = async (tenant_id, permissions) =>
      (await s.ok("POST", "/v1/keys", { name: "k", level: "tenant", tenant_id, permissions })).secret;
    const both = ["webhooks:read", "events:read"], { tenant_id } = s.source;
    const [seen] = await incidentsOf(s, await keyOf(tenant_id, both));
    assert.deepEqual([seen.status, seen.events, seen.source], ["rejected", 1, undefined]);
    assert.deepEqual(await incidentsOf(s, await keyOf(tenant_id, ["webhooks:read"])), []);
    assert.deepEqual(await incidentsOf(s, await keyOf(other.id, both)), []);
    const { secret } = await s.site.key({ permissions: ["webhooks:read"] });
    assert.equal((await incidentsOf(s, secret))[0].source.name, "stripe");
    assert.equal((await s.ok("GET", s.path, undefined, secret)).duplicates, undefined);
  }),
);

Deno.test(
  "T2: a source is not healthy while its handler fails or is absent, or while it cannot verify",
  withScene(async (s) => {
    s.w.net.at(HANDLER, 500);
    await s.send("e");
    await s.w.advance(LATER_MS);
    assert.equal(await stateOf(s), "degraded endpoint_degraded");
    await s.ok("PATCH", s.hook, { enabled: false });
    assert.equal(await stateOf(s), "failing endpoint_failing");
    await s.ok("DELETE", s.hook);
    assert.equal(await stateOf(s), "pending no_endpoint");
    await s.ok("POST", `${OURS}/webhooks`, { url: `${HANDLER}/plain`, events: ["stripe.invoice.paid"] });
    assert.equal(await stateOf(s), "healthy no_incident");
    await s.ok("PATCH", s.path, { secrets: [] });
    assert.equal(await stateOf(s), "pending no_secret");
    const key = sourceKeys.source(s.source.id), { value } = await s.w.store.get(key);
    const other = await s.ok("POST", `${OURS}/sources`, { name: "other", provider: "stripe" });
    const { secrets_enc } = (await s.w.store.get(sourceKeys.source(other.id))).value;
    await s.w.store.set(key, { ...value, secrets_enc });
    assert.equal(await stateOf(s), "failing secrets_undecryptable");
  }),
);

Deno.test(
  "source status: a configured id or type that is never found shows until it is found or changed",
  withScene(async (s) => {
    const custom = { header: "X-Token", value: "{hex}", id_field: "data.id", type_field: "kind" };
    const { id, url } = await s.ok("POST", `${OURS}/sources`, {
      name: "acme",
      provider: "custom",
      custom,
      secrets: [SECRET],
    });
    await s.ok("POST", `${OURS}/webhooks`, { source: "acme", url: `${HANDLER}/acme` });
    const path = `/v1/sources/${id}`;
    async function notFoundAfter(body: string) {
      const headers = {
        "content-type": "application/json",
        "x-token": createHmac("sha256", SECRET).update(body).digest("hex"),
      };
      assert.equal((await s.post(url, body, headers)).status, 200);
      await s.w.advance(LATER_MS);
      return (await s.ok("GET", path)).not_found.map(({ path, consequence }) => `${path}: ${consequence}`)
        .join("\n");
    }
    assert.match(await notFoundAfter("{}"), /data\.id: Repeats are not.*\nthe field kind: .* acme\.event/);
    assert.equal(await stateOf(s, path), "degraded field_not_found");
    const report = async () => (await s.w.advance(LATER_MS), await s.ok("GET", "/v1/status"));
    const { state, source_warnings } = await report();
    assert.deepEqual([state, source_warnings.map(({ name }) => name)], ["ok", ["acme", "acme"]]);
    assert.doesNotMatch(await notFoundAfter('{"kind":"a"}'), /kind/);
    assert.match(await notFoundAfter("{}"), /^the field data\.id[^\n]*$/);
    assert.deepEqual((await s.ok("PATCH", path, { custom: { id_field: "uid" } })).not_found, []);
    assert.equal(await stateOf(s, path), "healthy no_incident");
    assert.match(await notFoundAfter("{}"), /^the field uid/);
    assert.equal(await notFoundAfter('{"uid":1}'), "");
    assert.equal((await report()).source_warnings, undefined);
    await s.send(undefined, { type: undefined });
    assert.equal(await stateOf(s), "healthy no_incident", "a built-in provider's request may lack both");
  }),
);

Deno.test(
  "source status: unforwarded headers are named, bounded, and dropped once they are forwarded",
  withScene(async (s) => {
    const send = async (headers, secret = SECRET) => {
      await s.post(s.source.url, "{}", {
        ...headers,
        "stripe-signature": stripeHeader(secret, "{}", s.w.now()),
      });
      await s.w.advance(LATER_MS);
    };
    const seen = async () =>
      (await s.ok("GET", s.path)).unforwarded_headers.map(({ name, withheld }) =>
        withheld ? `${name}!` : name
      );
    await send({ "x-unverified": "1" }, "wrong");
    await send({
      "X-Acme-Region": "canary-value",
      "x-other": "1",
      authorization: "Basic eA==",
      ["x".repeat(65)]: "1",
    });
    assert.deepEqual(await seen(), ["authorization!", "x-acme-region", "x-other"]);
    assert.deepEqual(mentioning(await dump(s.w), ["canary-value"]), []);
    await s.ok("PATCH", s.path, { forward_headers: ["X-Acme-*"] });
    assert.deepEqual(await seen(), ["authorization!", "x-other"]);
    await s.w.advance(LATER_MS);
    await send({ "x-acme-key": SECRET });
    assert.deepEqual(await seen(), ["authorization!", "x-acme-key!", "x-other"]);
    await send(Object.fromEntries(Array.from({ length: 60 }, (_, i) => [`x-h${i}`, "1"])));
    assert.equal((await seen()).length, MAX_HEADER_NAMES);
  }),
);

for (const what of ["source", "tenant"]) {
  Deno.test(
    `source status: deleting the ${what} ends the incident at once, and leaves no row`,
    withScene(async (s) => {
      await s.send("e", WRONG);
      assert.equal((await incidentsOf(s)).length, 1);
      await s.send("e", WRONG);
      s.w.first.system.background.disable("tenant_deletions");
      const purger = await s.w.isolate(), thaw = purger.freeze();
      for (const path of what === "source" ? [s.hook, s.path] : [OURS]) await s.ok("DELETE", path);
      assert.deepEqual(await incidentsOf(s), []);
      thaw();
      await complete(s.w, purger);
      assert.deepEqual([...(await dump(s.w)).keys()].filter((key) => key.startsWith("source")), []);
    }),
  );
}
