/** Which of a request's headers a source stores and forwards. */
import assert from "node:assert/strict";
import { isDenied } from "../../../../lib/http/denied_headers.ts";
import { patternFault, sortHeaders } from "../../../../lib/http/provider_headers.ts";
import { PROVIDER_NAMES, providerOf } from "../../../../lib/sources/providers.ts";
import { loadEvents } from "../../../../lib/store/events/event_store.ts";
import { fc } from "../../../support/runs.ts";
import { OURS, sourceOf, vectorOf, withScene } from "./support.ts";

const URL = "https://hooks.example.com/handler";

/** Sends the headers through a new source. Resolves to those that its handler gets. */
async function forwarded(s, vector, headers, more) {
  const name = `s${(await s.events()).length}`, { url, sign } = await sourceOf(s, vector, name, more);
  await s.ok("POST", `${OURS}/webhooks`, { source: name, url: URL + name });
  assert.equal((await s.post(url, vector.body, { ...headers, ...sign(vector.body) })).status, 200);
  return (await s.got(URL + name))[0].headers;
}
/** The whole stored payloads of the tenant's events. */
async function stored(s) {
  const events = await loadEvents(
    s.site.services.kv,
    (await s.events()).map(({ id }) => id.slice("evt_".length)),
  );
  return [...events.values()].map(({ extras }) => new TextDecoder().decode(extras.payload)).join();
}
const pick = (headers, names) => Object.fromEntries(Object.keys(names).map((name) => [name, headers[name]]));

Deno.test(
  "sources: a provider's whole family of headers arrives, and none of ours replaces one",
  withScene(async (s) => {
    const plain = await s.ok("POST", `${OURS}/webhooks`, { url: URL, events: ["*"] });
    const standard = {
      "webhook-api-version": "2026-04",
      "webhook-event-type": "theirs",
      "webhook-test": "true",
      "svix-new": "1",
      "x-gitlab-event": "Push Hook",
    };
    for (
      const [vector, sent] of [
        [vectorOf("standard"), standard],
        [vectorOf("github"), { "x-github-new-thing": "1" }],
        [vectorOf("shopify"), { "x-shopify-new": "1", "shopify-new": "2" }],
        [vectorOf("gitlab", 1), { "webhook-id": "theirs", "idempotency-key": "theirs" }],
      ]
    ) assert.deepEqual(pick(await forwarded(s, vector, sent), sent), sent);
    const [{ headers }] = await s.got(plain.url);
    assert.deepEqual([headers["webhook-test"], headers["x-gitlab-event"]], [undefined, "Push Hook"]);
  }),
);

Deno.test(
  "sources: a source names more headers, but gets no credential, proxy's header or retry header of Slack by a prefix",
  withScene(async (s) => {
    const vector = { ...vectorOf("slack") },
      forward_headers = ["X-Acme-*", "Traceparent", "X-Re*", "X-Gitlab-*"];
    const kept = {
      "x-acme-zone": "eu",
      traceparent: "00-1",
      "x-region": "1",
      "x-acme-idempotency-token": "1",
    };
    const withheld = {
      "x-acme-api-key": "canary",
      "x-gitlab-token": "canary",
      "x-remote-user": "canary",
      "x-real-ip": "canary",
      "x-forwarded-user": "canary",
      "x-slack-retry-num": "canary",
      authorization: "canary",
      "x-other": "canary",
    };
    const got = await forwarded(s, vector, { ...kept, ...withheld }, { forward_headers });
    assert.deepEqual(pick(got, kept), kept);
    assert.doesNotMatch(JSON.stringify(got), /canary/);
    assert.match(await stored(s), /"X-Acme-Zone":"eu"/);

    const gitlab = vectorOf("gitlab", 1);
    const echoed = await forwarded(s, gitlab, { "x-gitlab-note": `Bearer ${gitlab.secret}` });
    assert.deepEqual([echoed["x-gitlab-note"], echoed["x-gitlab-token"]], [undefined, gitlab.secret]);
    assert.doesNotMatch(await stored(s), /plain token|canary/);
  }),
);

Deno.test(
  "sources: a header that could not be forwarded is refused when it is named",
  withScene(async (s) => {
    const { path } = await sourceOf(s, vectorOf("slack"));
    for (
      const [pattern, cause] of [
        ["*", /must be a header's name/],
        ["X-*-Id", /must be a header's name/],
        ["X-*", /so short/],
        ["X-Forwarded-*", /reserved/],
        ["X_Forwarded_User", /reserved/],
        ["Authorization", /credential/],
        ["X-Api-Key", /credential/],
        ["X-Slack-Retry-Num", /drop the request/],
        ["X-Slack-Signature", /made anew/],
        ["webhook-id", /made anew/],
      ]
    ) await s.refused(400, cause, "PATCH", path, { forward_headers: [pattern] });
    await s.ok("POST", `${OURS}/webhooks`, { source: "slack", url: URL, headers: { "X-Zone": "1" } });
    await s.refused(400, /forward_headers: has X-Zone/, "PATCH", path, { forward_headers: ["X-Zone"] });
    assert.deepEqual((await s.ok("PATCH", path, { forward_headers: ["webhook-*"] })).forward_headers, [
      "webhook-*",
    ]);
  }),
);

Deno.test("sources: no list that is accepted forwards a denied header", async () => {
  const word = fc.constantFrom(
    ..."x forwarded user real ip remote gitlab token authorization host proxy content length webhook signature amz"
      .split(" "),
  );
  const name = fc.tuple(fc.array(word, { minLength: 1, maxLength: 3 }), fc.constantFrom("-", "_", ".")).map((
    [words, by],
  ) => words.join(by));
  await fc.assert(
    fc.property(
      fc.constantFrom(...PROVIDER_NAMES),
      fc.array(fc.tuple(name, fc.nat(20))),
      (provider, sent) => {
        const forward_headers = sent.map(([one, cut]) => cut < one.length ? `${one.slice(0, cut)}*` : one)
          .filter((pattern) => patternFault(providerOf({ provider }), pattern) === null);
        const { forwarded = {} } = sortHeaders(
          providerOf({ provider, forward_headers }),
          sent.map(([one]) => one),
          () => "v",
          [],
        );
        for (const one of Object.keys(forwarded)) {
          assert.ok(
            !isDenied(one.replace(/^webhook-(?!signature$)/i, "x-own-")) && !/token|authorization/i.test(one),
            one,
          );
        }
      },
    ),
    { numRuns: 300 },
  );
});
