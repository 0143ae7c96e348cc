/** Repeated requests under an `Idempotency-Key`. */
import assert from "node:assert/strict";
import * as z from "zod";
import { DAY_MS } from "../../../lib/limits.ts";
import { IDEMPOTENCY_RUNNING_MS, type IdempotencyRow } from "../../../lib/store/rows/control.ts";
import { idOf, route } from "../../../routes/server/table.ts";
import { refused, URL_OK, withApi, world } from "../../routes/api/support.ts";
import { eventually, within } from "../../support/within.ts";

const endpoint = { url: URL_OK, events: ["*"] };
const withKey = (key: string) => ({ "idempotency-key": key });

Deno.test(
  "idempotency: the same request answers the first response again, without its secret, which is stored nowhere",
  withApi(async (api) => {
    const { platform } = await world(api);
    const call = { key: platform, body: endpoint, headers: withKey("a b~") };
    const first = await api.call("POST", "/v1/webhooks", call);
    assert.equal(first.status, 201);
    assert.equal(first.headers.get("idempotent-replayed"), null);
    const again = await api.call("POST", "/v1/webhooks", call);
    assert.equal(again.status, 201);
    assert.equal(again.headers.get("idempotent-replayed"), "true");
    const { secret, ...rest } = first.body;
    assert.deepEqual(again.body, { ...rest, secret_replayed: false });
    const list = await api.call("GET", "/v1/webhooks", { key: platform });
    assert.equal(list.body.data.length, 1);
    let stored = "";
    for await (const entry of api.kv.list({ prefix: [] })) stored += JSON.stringify(entry.value);
    assert.ok(!stored.includes(secret) && !stored.includes(secret.slice(6)));
  }),
);

Deno.test(
  "idempotency: another request under the key is a conflict; another key, scope or time is not",
  withApi(async (api) => {
    const { platform, p } = await world(api);
    const headers = withKey("one");
    const path = `/v1/tenants/${p.tenant}/webhooks`;
    assert.equal((await api.call("POST", path, { key: platform, body: endpoint, headers })).status, 201);
    const other = { ...endpoint, description: "x" };
    refused(
      await api.call("POST", path, { key: platform, body: other, headers }),
      409,
      "idempotency_conflict",
    );
    refused(
      await api.call("POST", `/v1/tenants/${p.tenant}/webhooks?x=1`, {
        key: platform,
        body: endpoint,
        headers,
      }),
      400,
      "invalid_request",
    );
    const free = async (key: string, at: string) =>
      (await api.call("POST", at, { key, body: other, headers })).status;
    assert.equal(await free(p.tenantKey, path), 201, "another calling key");
    assert.equal(await free(platform, "/v1/webhooks"), 201, "another scope");
    api.now += 30 * DAY_MS - 1;
    assert.equal(await free(platform, path), 409, "just before 30 days are over");
    api.now++;
    assert.equal(await free(platform, path), 201, "30 days later");
  }),
);

Deno.test("idempotency: a first request still running is 409, and one that died may be taken over", () => {
  const gates: PromiseWithResolvers<void>[] = [];
  const slow = route({
    method: "POST",
    path: "/v1/slow",
    permission: "events:write",
    scope: "platform",
    summary: "Slow.",
    status: 202,
    handler: async () => {
      const gate = Promise.withResolvers<void>();
      gates.push(gate);
      started?.resolve();
      await gate.promise;
      return { body: { ran: gates.length } };
    },
  });
  let started: PromiseWithResolvers<void> | null = null;
  return withApi(async (api) => {
    const { secret: key } = await api.key();
    const call = { key, headers: withKey("k") };
    started = Promise.withResolvers();
    const first = api.call("POST", "/v1/slow", call);
    await within("the handler begins", started.promise);
    const second = await api.call("POST", "/v1/slow", call);
    refused(second, 409, "request_in_progress");
    assert.equal(second.body.error.retryable, true);
    assert.equal(second.headers.get("retry-after"), "1");
    api.now += IDEMPOTENCY_RUNNING_MS;
    started = Promise.withResolvers();
    const third = api.call("POST", "/v1/slow", call);
    await within("the handler begins", started.promise);
    gates.forEach((gate) => gate.resolve());
    assert.equal((await first).status, 202);
    assert.equal((await third).status, 202);
    const replayed = await api.call("POST", "/v1/slow", call);
    assert.deepEqual([replayed.headers.get("idempotent-replayed"), replayed.text], [
      "true",
      (await third).text,
    ]);
  }, { extra: [slow] })();
});

Deno.test(
  "idempotency: a refusal or a fault frees the key; a malformed key is refused; a key on another method is nothing",
  withApi(async (api) => {
    const { platform } = await world(api);
    const headers = withKey("k");
    const bad = await api.call("POST", "/v1/webhooks", {
      key: platform,
      body: { ...endpoint, events: ["no name"] },
      headers,
    });
    refused(bad, 400, "invalid_request", ["events.0"]);
    assert.equal(
      (await api.call("POST", "/v1/webhooks", { key: platform, body: endpoint, headers })).status,
      201,
    );
    for (
      const [reason, text] of [["empty", ""], ["too long", "x".repeat(256)], [
        "not ASCII",
        "caf\u00e9",
      ]] as const
    ) {
      const answer = await api.call("POST", "/v1/webhooks", {
        key: platform,
        body: endpoint,
        headers: withKey(text),
      });
      assert.equal(answer.status, 400, reason);
      refused(answer, 400, "invalid_request", ["Idempotency-Key"]);
    }
    const longest = { key: platform, body: endpoint, headers: withKey("x".repeat(255)) };
    assert.equal((await api.call("POST", "/v1/webhooks", longest)).status, 201);
    assert.equal(
      (await api.call("GET", "/v1/webhooks", { key: platform, headers: withKey("\u00e9") })).status,
      200,
    );
  }),
);

Deno.test("idempotency: an answer over a value's size is kept whole", () => {
  const big = route({
    method: "POST",
    path: "/v1/tenants/{tenant_id}/big",
    permission: "events:write",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Big.",
    params: { tenant_id: idOf("tenant") },
    body: z.strictObject({ n: z.int() }),
    status: 200,
    handler: ({ body }) => ({ body: { text: "\u{1f9ea}x".repeat(body.n) } }),
  });
  return withApi(async (api) => {
    const { lone, loneKey: key } = await world(api);
    const call = { key, body: { n: 40_000 }, headers: withKey("k") };
    const first = await api.call("POST", `/v1/tenants/${lone}/big`, call);
    const again = await api.call("POST", `/v1/tenants/${lone}/big`, call);
    assert.equal(again.headers.get("idempotent-replayed"), "true");
    assert.ok(again.text === first.text);
    // A failover can lose a chunk after the key's row was read.
    const [chunk] = await Array.fromAsync(api.kv.list({ prefix: ["idem_chunk"] }));
    await api.kv.atomic().delete(chunk!.key).commit();
    refused(await api.call("POST", `/v1/tenants/${lone}/big`, call), 503, "unavailable");
  }, { extra: [big] })();
});

Deno.test(
  "W1: when a process dies before it kept its answer, the same request under its key finds its event and sends no other",
  withApi(async (api) => {
    const { lone, loneKey: key } = await world(api), at = `/v1/tenants/${lone}`;
    const type = { schema: true, example: {}, description: "An order was paid." };
    assert.equal((await api.call("PUT", `${at}/event-types/order.paid`, { key, body: type })).status, 201);
    const events = `${at}/owners/order-1/events/batch`;
    const call = { key, body: { events: [{ type: "order.paid", data: {} }] }, headers: withKey("k") };
    const { committer } = api.services;
    let died = false;
    api.services.committer = {
      ...committer,
      commit: (unit) => {
        const [write] = unit.writes;
        died = write?.op === "set" && (write.value as IdempotencyRow).response !== null;
        return died ? Promise.reject(new Error("killed")) : committer.commit(unit);
      },
    };
    const first = await api.call("POST", events, call);
    assert.ok(died, "its answer was not kept");
    api.services.committer = committer;
    const again = await api.call("POST", events, call);
    assert.deepEqual([again.status, again.text], [first.status, first.text]);
    const kept = await api.call("POST", events, call);
    assert.deepEqual([kept.headers.get("idempotent-replayed"), kept.text], ["true", first.text]);
    assert.equal((await api.call("GET", `${at}/events`, { key })).body.data.length, 1);
  }),
);

for (const elsewhere of [false, true]) {
  const where = elsewhere ? "in another process" : "in the same process";
  Deno.test(
    `W1: a request that waits for its owner until another one ${where} has its key sends no event and harms no neighbour`,
    withApi(async (api) => {
      const { loneKey: key, lone: tenant } = await world(api), at = `/v1/tenants/${tenant}`;
      const type = { schema: { type: "object" }, example: {} };
      await api.call("PUT", `${at}/event-types/order.paid`, { key, body: type });
      const append = (headers = {}) =>
        api.call("POST", `${at}/owners/cart-7/events/batch`, {
          key,
          headers,
          body: { events: [{ type: "order.paid", data: {} }] },
        });
      const rowOf = async () => {
        for await (const row of api.kv.list<IdempotencyRow>({ prefix: ["req"] })) return row;
        return null;
      };
      const gate = Promise.withResolvers<void>();
      const busy = api.services.owners.run({ kind: "custom", tenant, id: "cart-7" }, () => gate.promise);

      const first = append(withKey("k"));
      const claim = await eventually("the first request has the key", rowOf);
      api.now += IDEMPOTENCY_RUNNING_MS;
      const requests = [append()];
      if (elsewhere) await api.kv.set(claim.key, { ...claim.value, started_at: api.now });
      else {
        requests.push(append(withKey("k")));
        const isTaken = async () => (await rowOf())!.versionstamp !== claim.versionstamp;
        await eventually("the second request has the key", isTaken);
      }
      gate.resolve();
      await busy;
      refused(await first, 409, "request_in_progress");
      for (const { status, text } of await Promise.all(requests)) assert.equal(status, 201, text);
      const events = await api.call("GET", `${at}/events`, { key });
      assert.equal(events.body.data.length, requests.length);
    }),
  );
}
