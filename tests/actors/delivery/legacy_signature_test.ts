/** The signature of an old system goes with every request to an endpoint that asks for it. */
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import type { DialResult } from "../../../lib/runtime/ports.ts";
import { attempts } from "../../support/rows.ts";
import { world } from "../../support/world.ts";

const URL = "https://hooks.example.com/in", SECRET = "shop-secret-of-2019";
const stripe = {
  header: "Stripe-Signature",
  value: "t={timestamp},v1={hex}",
  signs: "{timestamp}.{body}",
  algorithm: "sha256",
  timestamp_header: null,
  secret: SECRET,
} as const;

Deno.test("legacy signature: attempts, retries, replays and tests carry one of their own time", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { deliveries, resender } = w.first.system;
    const { id } = await w.endpoint(tenant, URL, {
      legacy_signature: stripe,
    });
    await w.endpoint(tenant, "https://new.example.com/in");
    w.net.at(URL, (_, nth) => nth === 1 ? 500 : 200);
    const [event] = await w.append(tenant);
    await w.advance(40_000);
    await w.done(resender.replay(id, { event_ids: [event!.id] }));
    await w.advance(5_000);
    await w.done(deliveries.test(id));
    const requests = w.net.to(URL);
    assert.equal(requests.length, 4);
    for (const { headers, timestamp, body } of requests) {
      const hmac = createHmac("sha256", SECRET).update(`${timestamp}.${body}`).digest("hex");
      assert.equal(headers["stripe-signature"], `t=${timestamp},v1=${hmac}`);
    }
    assert.equal(new Set(requests.map(({ timestamp }) => timestamp)).size, 4);
    assert.equal(w.net.to("https://new.example.com/in")[0]!.headers["stripe-signature"], undefined);
  }));

Deno.test("legacy signature: what is kept of an exchange does not have it", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    const { id } = await w.endpoint(tenant, URL, { legacy_signature: stripe });
    w.net.at(URL, ({ headers }) => {
      const value = headers["stripe-signature"]!, text = `got ${value.split("v1=")[1]} in "${value}"`;
      const body = new TextEncoder().encode(text);
      return { kind: "response", status: 400, retryAfter: null, body, headers: {} } as DialResult;
    });
    await w.append(tenant);
    await w.settle();
    const [row] = await attempts(w, id);
    const kept = await w.done(w.first.system.exchanges.of(id, row!));
    assert.equal(kept!.request.headers["stripe-signature"], "***");
    assert.equal(kept!.answer!.body, 'got *** in "***"');
  }));
