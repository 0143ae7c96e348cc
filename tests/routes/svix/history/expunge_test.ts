import assert from "node:assert/strict";
import { retain } from "../../../../actors/delivery/retention/retain.ts";
import { HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import type { Json } from "../../api/support.ts";
import { failed, succeeded } from "../support/api.ts";
import { responseWith, type Scene, scene, urlOf } from "./scene.ts";
import { storedText } from "../../../support/payloads.ts";
import type { KeySpec } from "../../../../actors/accounts/keys/api_keys.ts";

/** The families of the rows that hold a text in their bytes. */
async function familiesWith({ w }: Scene, text: string): Promise<unknown[]> {
  const rows = await Array.fromAsync(w.store.list({ prefix: [] }));
  const holding = rows.filter(({ value }) => value instanceof Uint8Array && storedText(value).includes(text));
  return [...new Set(holding.map(({ key }) => key[0]))];
}

Deno.test(
  "an expunged payload leaves the store with its chunks, outputs and echoes, and is not sent again",
  scene(async (s) => {
    const echo = await s.endpoint("echo"), platform = await s.w.endpoint(null, urlOf("platform"));
    await s.endpoint("coded", { code: "export default (event) => ({ body: { copy: event.data } });" });
    for (const { url } of [echo, platform]) s.w.net.at(url, () => responseWith(500, "got PRIVATE"));
    const [small] = await s.send([{ data: { text: "PRIVATE" }, channels: ["eu"] }]);
    const [large] = await s.send([{ data: { text: "PRIVATE".repeat(10_000) } }]);
    await s.w.advance(1_000);
    assert.deepEqual(await familiesWith(s, "PRIVATE"), ["ev", "ev_chunk", "output"]);
    const kept = () => Promise.all([echo, platform].map(({ id }) => s.api.services.exchanges.latest(id)));
    assert.deepEqual((await kept()).map((one) => one?.answer?.body), ["got PRIVATE", "got PRIVATE"]);

    for (const id of [small, large, small]) succeeded(await s.call("DELETE", `/msg/${id}/content`), 204);
    assert.deepEqual(await familiesWith(s, "PRIVATE"), []);
    assert.deepEqual((await kept()).map((one) => one?.answer), [null, null]);
    const shown = (await s.all("/msg")).map(({ payload, channels }) => [payload, channels]);
    assert.deepEqual(shown, [[{ expired: true }, null], [{ expired: true }, ["eu"]]]);
    failed(await s.call("POST", `/msg/${small}/endpoint/${echo.id}/resend`), 400, "missing_payload");
    const sent = s.w.net.received.length;
    await s.w.jump(10 * MINUTE_MS);
    assert.equal(s.w.net.received.length, sent);
    assert.equal((await s.get(`/endpoint/${echo.id}/msg?status=2`)).data.length, 2);
    const audit = await s.api.call("GET", "/v1/audit-events?action=event.payload_erased", { key: s.token });
    assert.equal(audit.body.data.length, 2);
  }),
);

for (const way of ["expunged", "past its retention"]) {
  Deno.test(
    `a payload that is ${way} leaves no response that repeats it, also at a deleted endpoint`,
    scene(async (s) => {
      const endpoints = [await s.endpoint("live"), await s.endpoint("deleted")];
      for (const { url } of endpoints) s.w.net.at(url, () => responseWith(500, "got PRIVATE"));
      const message = { eventType: "a.b", payload: { text: "PRIVATE" }, payloadRetentionHours: 1 };
      const { id } = succeeded(await s.call("POST", "/msg", message), 202);
      await s.w.advance(1_000);
      succeeded(await s.call("DELETE", `/endpoint/${endpoints[1]!.id}`), 204);
      const copies = async () => {
        const kept = await Promise.all(endpoints.map(({ id }) => s.api.services.exchanges.latest(id)));
        return JSON.stringify(kept).match(/PRIVATE/g)?.length ?? 0;
      };
      assert.equal(await copies(), 2);
      if (way === "expunged") succeeded(await s.call("DELETE", `/msg/${id}/content`), 204);
      else await s.w.done(retain({ ...s.w.first.system, now: () => s.w.now() + HOUR_MS }));
      assert.deepEqual([await copies(), await familiesWith(s, "PRIVATE")], [0, []]);
    }),
  );
}

Deno.test(
  "a delivery that waits in memory is not sent after its payload was expunged",
  scene(async (s) => {
    const { url } = await s.endpoint("slow", { max_per_second: 2 });
    const ids = await s.send(4), waiting = ids.find((id) => !s.w.net.to(url).some((r) => isOf(r.id, id)))!;
    succeeded(await s.call("DELETE", `/msg/${waiting}/content`), 204);
    await s.w.advance(5_000);
    assert.deepEqual(ids.filter((id) => !s.w.net.to(url).some((request) => isOf(request.id, id))), [waiting]);
  }),
);

const isOf = (wireId: string, messageId: string): boolean => wireId.endsWith(messageId.slice(-26));

Deno.test(
  "an expunged response stays erased when the receiver repeats it, and others are kept",
  scene(async (s) => {
    const endpoint = await s.endpoint("a", { retry_schedule: [1, 120] });
    s.w.net.at(endpoint.url, (_, nth) => responseWith(500, nth === 2 ? "harmless" : "PRIVATE"));
    const [id] = await s.send();
    await s.w.advance(2_000);
    const attempts = () => s.all(`/attempt/msg/${id}`), [, first] = await attempts();
    const path = `/msg/${id}/attempt/${first.id}/content`;
    const { secret } = await s.api.key({ permissions: ["webhooks:manage", "events:read"] });
    failed(await s.call("DELETE", path, undefined, secret), 403, "insufficient access");
    succeeded(await s.call("DELETE", path), 204);
    await s.w.jump(3 * MINUTE_MS);
    assert.deepEqual((await attempts()).map((one: Json) => one.response), [
      "EXPUNGED",
      "harmless",
      "EXPUNGED",
    ]);
  }),
);

Deno.test(
  "erasing content needs erasure:manage, or a key that may delete the application",
  scene(async (s) => {
    await s.endpoint("a");
    s.w.net.at(urlOf("a"), () => responseWith(500, "PRIVATE"));
    const own = { level: "tenant", tenant_id: s.tenant.id } as const;
    const keys: [Partial<KeySpec>, number][] = [
      [{ ...own, permissions: ["tenants:manage", "webhooks:manage", "events:write"] }, 403],
      [{ permissions: ["webhooks:manage", "events:write"] }, 403],
      [{ ...own, permissions: ["erasure:manage"] }, 204],
      [{ permissions: ["tenants:manage"] }, 204],
    ];
    for (const [spec, status] of keys) {
      const { secret } = await s.api.key(spec), [id] = await s.send([{ data: { text: "PRIVATE" } }]);
      await s.w.advance(1_000);
      const [attempt] = await s.all(`/attempt/msg/${id}`);
      for (const path of [`/msg/${id}/attempt/${attempt.id}`, `/msg/${id}`]) {
        assert.equal((await s.call("DELETE", `${path}/content`, undefined, secret)).status, status, path);
        assert.equal(JSON.stringify(await s.get(path)).includes("PRIVATE"), status === 403, path);
      }
    }
  }),
);
