/** The page of a delivery: what was sent and what came back, beside each other. */
import assert from "node:assert/strict";
import type { EventKey } from "../../../lib/ids.ts";
import { encodeEvent } from "../../../lib/store/events/event_row.ts";
import { attemptKeys, type AttemptRow } from "../../../lib/store/rows/attempts.ts";
import { eventKeys, type EventRow } from "../../../lib/store/rows/events.ts";
import { type ApiOptions, URL_OK, withApi, world } from "../api/support.ts";
import { indexedAttemptWrites } from "../../../actors/delivery/attempts/failure_index.ts";
import { signedIn } from "./support.ts";
import { followed } from "./endpoint/support.ts";

const EVIL = `</pre><script>alert(1)</script> "quoted" ${"x".repeat(500)}`;

/** Every receiver answers like this. */
const FAILING: ApiOptions = {
  dialer: {
    dial: () =>
      Promise.resolve({
        kind: "response",
        status: 500,
        retryAfter: null,
        body: new TextEncoder().encode(EVIL),
      }),
  },
};

Deno.test(
  "deliveries: an attempt shows the address that was dialled then, the receiver's words as text, and no secret",
  withApi(async (api) => {
    const { loneKey, lone } = await world(api);
    const { body: made } = await api.call(
      "POST",
      `/v1/tenants/${lone}/webhooks`,
      {
        key: loneKey,
        body: {
          url: URL_OK,
          events: ["*"],
          headers: { authorization: "Bearer abc" },
        },
      },
    );
    const visitor = await signedIn(api, loneKey),
      base = `/console/endpoints/${made.id}`;
    const tested = await visitor.post(`${base}/test`, {
      once: api.services.ids.ulid(),
    });
    const location = tested.location!.replace(/\/test\?type=[\w.]+&/, "?");
    api.now += 60_000;
    const moved = "https://new.example.com/in";
    await api.call("PATCH", `/v1/webhooks/${made.id}`, {
      key: loneKey,
      body: { url: moved, headers: { authorization: "Bearer abc" } },
    });
    const { text } = await visitor.get(location);
    assert.match(text, /application probably threw an error/);
    assert.ok(
      text.includes(`Sent to <code>${URL_OK}</code>`),
      "dialled then",
    );
    assert.match(text, /URL has changed since/);
    assert.ok(
      text.includes("&lt;script&gt;alert(1)") &&
        !text.includes("<script>alert"),
    );
    assert.ok(text.includes(`curl --globoff &#39;${URL_OK}&#39;`), text);
    assert.ok(
      !text.includes("abc") && !/v1,[A-Za-z0-9+/]{40}/.test(text),
      "neither its header nor a signature",
    );

    const reader = await api.key({
      level: "tenant",
      tenant_id: lone,
      permissions: ["webhooks:read"],
    });
    const seen = await (await signedIn(api, reader.secret)).get(location);
    assert.equal(seen.status, 200);
    assert.ok(
      !seen.text.includes("alert(1)"),
      "an answer may repeat the event, which this key does not read",
    );
  }, FAILING),
);

Deno.test(
  "deliveries: an identity-level key sees no answer, for that may be to an event of another identity",
  withApi(async (api) => {
    const { p, identity, identityKey } = await world(api);
    const { body: made } = await api.call(
      "POST",
      `/v1/tenants/${p.tenant}/webhooks`,
      {
        key: p.tenantKey,
        body: { url: URL_OK, events: ["*"] },
      },
    );
    const { body: test } = await api.call(
      "POST",
      `/v1/webhooks/${made.id}/test`,
      { key: p.tenantKey },
    );
    const { value: attempt } = await api.kv.get<AttemptRow>(
      attemptKeys.attempt(made.id, test.id),
    );
    // An attempt with an event of its identity got the same answer.
    const event = api.services.ids.ulid() as EventKey,
      id = `dlv_${event}` as AttemptRow["id"];
    const own: EventRow = {
      ...{
        type: "message.received",
        tenant: p.tenant,
        partner: p.id,
        identity,
        kind: "mailbox",
      },
      ...{
        owner: identity,
        seq: 1,
        at: api.now,
        body: new TextEncoder().encode('{"own":true}'),
      },
    };
    await api.kv.set(eventKeys.event(event), encodeEvent(event, own, "plain").value);
    const row = {
      ...attempt!,
      id,
      event,
      event_id: `evt_${event}`,
      event_type: own.type,
    };
    await api.services.committer.commit({
      checks: [],
      writes: indexedAttemptWrites(made.id, null, row),
    });
    const see = async (key: string) =>
      (await followed(await signedIn(api, key), `/console/endpoints/${made.id}/deliveries/${id}`)).text;
    assert.match(await see(p.tenantKey), /alert\(1\)/);
    const text = await see(identityKey);
    assert.match(text, /&quot;own&quot;/, "its own event");
    assert.doesNotMatch(text, /alert\(1\)/);
  }, FAILING),
);
