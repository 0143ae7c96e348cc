/** Requests to a source's URL, and what its endpoint gets of them. */
import assert from "node:assert/strict";
import { Webhook } from "standardwebhooks";
import { rejectionsIn } from "../../../../actors/ingest/rejections/read.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import { challengeResponse, parseChallengeKey } from "../../../../lib/signing/challenge.ts";

import { siteOf } from "../../../actors/accounts/deletion/support.ts";
import { keysOf, verdictOn } from "../../../lib/sources/support.ts";
import { SIGNED_AT, VECTORS } from "../../../lib/sources/vectors.ts";
import { API, HANDLER, OURS, SECRET, sourceOf, stripeHeader, vectorOf, withScene } from "./support.ts";
import { eventually, within } from "../../../support/within.ts";

const OTHER = "https://hooks.example.com/other";

Deno.test(
  "sources: each provider's request becomes an event, and is forwarded with its bytes and headers",
  withScene(async (s) => {
    await s.ok("PATCH", OURS, { policy: { max_endpoints: 50 } });
    for (const [i, vector] of VECTORS.entries()) {
      const { provider } = vector,
        { url, sign } = await sourceOf(s, vector, `s${i}`),
        type = `s${i}.${vector.type}`;
      const body = provider === "linear" ? vector.body.replace(SIGNED_AT, s.w.now()) : vector.body;
      const hash = vector.url?.match(/bodySHA256=.*/)?.[0], sentTo = `${url}/?${hash ?? "a=b"}`;
      const handler = [OTHER + i, hash ?? []].flat().join("?");
      await s.ok("POST", `${OURS}/webhooks`, { source: `s${i}`, url: OTHER + i, events: [type] });
      const headers = { "content-type": "text/x; a=b", ...vector.headers, "user-agent": "Hookshot/1" };
      const signature = sign(body, s.w.now(), API + sentTo);
      const { status, text } = await s.post(sentTo, body, { ...headers, ...signature, "x-other": "1" });
      assert.equal(status, 200, text);
      const [got] = await s.got(handler), [event] = await s.events();
      assert.deepEqual(
        [event.type, event.event_id ?? undefined, got.body, got.headers["x-other"]],
        [type, vector.id, body, undefined],
      );
      for (const [name, value] of Object.entries({ ...headers, ...sign(body, got.at, handler) })) {
        assert.equal(got.headers[name].replace(/ v1,.*/, ""), value, `${provider} ${name}`);
      }
    }
    assert.deepEqual(await s.got(), []);
  }),
);

Deno.test(
  "sources: a resend next week is signed anew with the secret of that day, which no attempt shows",
  withScene(async (s) => {
    s.w.net.at(HANDLER, (_, nth) => nth === 1 ? 500 : 200);
    await s.send("evt_1");
    const [first] = await s.got(), [{ id }] = (await s.ok("GET", `${s.hook}/deliveries`)).data;
    assert.equal(
      (await s.ok("GET", `${s.hook}/deliveries/${id}`)).request.headers["stripe-signature"],
      "***",
    );
    await s.w.advance(120_000);
    await s.w.jump(7 * DAY_MS);
    await s.ok("PATCH", s.path, { secrets: ["whsec_new"] });
    await s.ok("POST", `${s.hook}/deliveries/${id}/redeliver`);
    await s.w.advance(2_000);
    const got = await s.got();
    assert.deepEqual(
      got.map(({ headers }) => headers["stripe-signature"]),
      [SECRET, SECRET, "whsec_new"].map((secret, i) => stripeHeader(secret, first.body, got[i].at)),
    );
  }),
);

Deno.test(
  "S2: only what the source verified reaches its endpoint, and gets the provider's signature",
  withScene(async (s) => {
    const plain = await s.ok("POST", `${OURS}/webhooks`, { url: OTHER, events: ["stripe.*"] });
    await s.send("evt_1");
    assert.equal(JSON.parse((await s.got(OTHER))[0].body).data.id, "evt_1");
    s.w.net.at(OTHER, 500);
    const forged = {
      tenant: "ours",
      owner: s.source.id,
      type: "stripe.invoice.paid",
      event_id: "evt_2",
      data: {},
    };
    const { event } = await s.ok("POST", "/v1/events", forged);
    await s.got();
    await s.site.ask("POST", `${s.hook}/replay`, { event_ids: [event.id] });
    await s.ok("POST", `${s.hook}/test`, { type: forged.type, data: {} });
    await s.ok("PATCH", `/v1/webhooks/${plain.id}`, { source: "stripe" }); // while the forged event waits for its retry
    await s.w.advance(60_000);
    const signed = (requests) => requests.map(({ headers }) => "stripe-signature" in headers);
    assert.deepEqual(signed(await s.got()), [true, false]);
    assert.deepEqual(signed(await s.got(OTHER)).slice(0, 3), [false, false, false]);
    assert.equal(JSON.parse((await s.send("evt_2")).text).duplicate, false);
  }),
);

Deno.test(
  "sources: repeats at two instances make one event, and are no rejections",
  withScene(async (s) => {
    const two = await siteOf(s.w, await s.w.isolate(), s.site.token), long = "x".repeat(300);
    for (const id of ["evt_1", `${long}a`, `${long}b`]) {
      const answers = await Promise.all([s.site, two, s.site, two].map((at) => s.send(id, { at })));
      assert.deepEqual(answers.map(({ text }) => JSON.parse(text).duplicate).sort(), [
        false,
        true,
        true,
        true,
      ]);
    }
    await s.send(undefined);
    await s.send(undefined);
    assert.equal((await s.got()).length, 5);
    await two.services.rejections.flush();
    assert.equal((await rejectionsIn(s.site.services, { level: "platform" }, 0, s.source.id)).count, 9);
    assert.deepEqual(await s.rejected(), []);
  }),
);

Deno.test(
  "sources: each refusal is listed with its cause, and stores no event",
  withScene(async (s) => {
    const { url } = s.source, github = await sourceOf(s, vectorOf("github"));
    const cases = [
      [401, /secret is probably wrong.*live mode\.$/, () => s.send("e", { secret: "whsec_x" })],
      [401, /no secret set/, () => s.post(url, "{}")],
      [401, /signature of GitHub/, () => s.post(url, "{}", github.sign("{}"))],
      [401, /another length/, () => s.post(url, "{}", { "stripe-signature": `t=1,v1=${"a".repeat(40)}` })],
      [401, /replay/, () => s.post(url, "{}", { "stripe-signature": stripeHeader(SECRET, "{}", 1e12) })],
      [503, /no secret yet/, () => s.ok("PATCH", s.path, { secrets: [] }).then(() => s.send("e"))],
      [
        413,
        /over 5242880 bytes/,
        () => s.post(github.url, "x".repeat(5 * 2 ** 20 + 1), { "x-github-delivery": "d-9" }),
      ],
    ];
    for (const [status, cause, send] of cases) {
      assert.equal((await send()).status, status);
      assert.match((await s.rejected())[0].reason, cause);
      assert.equal((await s.ok("GET", "/v1/status")).incidents[0].status, "rejected");
    }
    for (const wrong of ["/in/x", url.slice(0, -1), url.split("_")[0]]) {
      assert.equal((await s.send("e", { url: wrong })).status, 404);
    }
    const rejected = await s.rejected();
    assert.deepEqual([rejected.length, rejected[0].event_id, rejected[0].tenant_id], [
      cases.length,
      "d-9",
      s.source.tenant_id,
    ]);
    assert.deepEqual(await s.events(), []);
  }),
);

Deno.test(
  "F1: unverified requests and repeats use up neither a source's rate nor the log",
  withScene(async (s) => {
    await s.ok("PATCH", OURS, { policy: { events_per_second: 1 } });
    await Promise.all(Array.from({ length: 100 }, (_, i) => s.send(`bad_${i}`, { secret: "whsec_x" })));
    assert.equal((await s.rejected()).length, 20);
    for (let i = 0; i < 30; i++) assert.equal((await s.send(`evt_${i % 10}`)).status, 200);
    assert.equal((await s.send("evt_10")).status, 429);
    assert.equal((await s.rejected())[0].event_id, "evt_10");
  }),
);

Deno.test(
  "sources: no type or schema refuses an event, its type stays private, and filters see its fields",
  withScene(async (s) => {
    await s.ok("PATCH", OURS, { policy: { unknown_types: "refuse" } });
    await s.ok("PUT", `${OURS}/event-types/stripe.strict`, {
      schema: { required: ["x"] },
      example: { x: 1 },
    });
    await s.ok("PATCH", s.hook, { filter: { id: "2" } });
    for (const [i, type] of ["strict", 'a "b"\n', {}, "x".repeat(999)].entries()) {
      await s.send(`${i}`, { type });
    }
    const types = ["x".repeat(249), "event", "a__b__", "strict"].map((type) => `stripe.${type}`);
    assert.deepEqual((await s.events()).map(({ type }) => type), types);
    assert.deepEqual((await s.got()).map(({ body }) => JSON.parse(body).id), ["2"]);
    await s.ok("GET", `${OURS}/event-types/stripe.event`);
    await s.refused(404, /event type/, "GET", "/v1/event-types/stripe.event");
  }),
);

Deno.test(
  "sources: a challenge gets its response only when it is signed, and is no event",
  withScene(async (s) => {
    const slack = await sourceOf(s, vectorOf("slack")),
      body = '{"type":"url_verification","challenge":"<b>"}';
    assert.equal((await s.post(slack.url, body)).status, 401);
    const { text, headers } = await s.post(slack.url, body, slack.sign(body));
    assert.deepEqual([text, headers.get("content-type")], ["<b>", "text/plain; charset=utf-8"]);
    const vector = vectorOf("standard"),
      { url, sign } = await sourceOf(s, vector),
      challenge = { "webhook-challenge": "abc" };
    assert.equal((await s.post(url, "{}", challenge)).status, 401);
    assert.equal(
      (await s.post(url, "{}", { ...challenge, ...sign("{}") })).headers.get("webhook-challenge-response"),
      challengeResponse(parseChallengeKey(vector.secret), "abc"),
    );
    assert.deepEqual(await s.events(), []);
  }),
);

Deno.test(
  "sources: a Standard Webhooks request has the provider's id, under both secrets",
  withScene(async (s) => {
    const vector = vectorOf("standard"), { url, sign } = await sourceOf(s, vector);
    const { id, secret } = await s.ok("POST", `${OURS}/webhooks`, { source: "standard", url: OTHER });
    s.w.net.at(OTHER, 500);
    await s.post(url, "{}", sign("{}"));
    const [got] = await s.got(OTHER), attempts = `/v1/webhooks/${id}/deliveries`;
    assert.deepEqual(
      got.signature.split(" "),
      [vector.secret, secret].map((one) => new Webhook(one).sign(vector.id, new Date(got.at), "{}")),
    );
    const { request } = await s.ok("GET", `${attempts}/${(await s.ok("GET", attempts)).data[0].id}`);
    assert.equal(request.headers["svix-id"], vector.id);
  }),
);

Deno.test(
  "sources: a listener gets only the source's events, signed with its own secret",
  withScene(async (s) => {
    const listen = "/v1/listen?tenant_id=ours&source=stripe", { after } = await s.ok("GET", listen);
    await s.w.advance(10);
    await s.ok("POST", "/v1/events", { tenant: "ours", owner: s.source.id, type: "order.paid", data: 1 });
    await s.send("evt_1");
    const [{ body }] = await s.got(),
      heard = await s.ok("GET", `${listen}&after=${encodeURIComponent(after)}`);
    assert.deepEqual(
      heard.requests.map((one) => [one.body, one.headers["stripe-signature"]]),
      [[body, stripeHeader(heard.signing_secret, body, s.w.now())]],
    );
  }),
);

Deno.test(
  "sources: a listener's secret has the shape that its provider's handlers take",
  withScene(async (s) => {
    for (const [provider, nth, keeps] of [["postmark", 0], ["adyen", 1, true]]) {
      const vector = vectorOf(provider, nth), { url, sign } = await sourceOf(s, vector);
      await s.post(url, vector.body, sign(vector.body));
      const heard = await s.ok(
        "GET",
        `/v1/listen?tenant_id=ours&source=${provider}&replay=${(await s.events())[0].id}`,
      );
      const { signed } = await verdictOn(keysOf(vector, heard.signing_secret), {
        ...vector,
        signature: heard.requests[0].headers,
      });
      assert.deepEqual([signed !== undefined, heard.keeps_signature], [true, keeps]);
    }
  }),
);

Deno.test(
  "F1: stalled uploads are bounded, and hold up neither another address nor another source",
  withScene(async (s) => {
    const github = await sourceOf(s, vectorOf("github")),
      large = "x".repeat(100_000),
      end = Promise.withResolvers();
    let beingRead = 0;
    async function* stalled() {
      yield new Uint8Array(large.length);
      beingRead++;
      await end.promise;
    }
    const post = (url, body, headers) =>
      s.site.fetch(
        new Request(`http://api.pylota.dev${url}`, { method: "POST", body, headers }),
        "192.0.2.9",
      );
    const uploads = Array.from({ length: 30 }, () => post(s.source.url, ReadableStream.from(stalled())));
    await eventually("two bodies of up to 5 MiB are being read", () => beingRead >= 2);
    const others = [s.send("evt_1", { large }), post(github.url, large, github.sign(large))];
    assert.deepEqual((await within("the others pass", Promise.all(others))).map(({ status }) => status), [
      200,
      200,
    ]);
    assert.equal(beingRead, 2);
    end.resolve();
    for (const { status } of await within("the uploads end", Promise.all(uploads))) assert.equal(status, 401);
  }),
);
