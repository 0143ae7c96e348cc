/** An incident names the change before it, within what its reader may see. */
import assert from "node:assert/strict";
import { HOUR_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { FAILS_ON_FIRST } from "../../../actors/delivery/transform/support.ts";
import { inPortal, type Portal, URL } from "../backlog/support.ts";
import { fieldsOf } from "../endpoint_form/support.ts";
import { look, press } from "./support.ts";
import { signedIn } from "../support.ts";

const WRONG = `${URL}/wrong`, TYPE = "/v1/event-types/order.paid";

const incident = async (p: Portal, key = p.key) =>
  (await p.w.done(p.api.call("GET", `${p.base}/incident`, { key }))).body.incident;
const kind = async (p: Portal): Promise<string | null> => (await incident(p)).change?.kind ?? null;
const line = async (p: Portal): Promise<string> => (await look(p)).text("incident-change");

async function breakUrl(p: Portal, status = 404): Promise<void> {
  await p.send(1, 200);
  p.w.net.at(WRONG, status);
  await p.call("PATCH", p.base, { url: WRONG });
  await p.send(6, 200);
}

Deno.test(
  "change: a wrong URL is named to each reader, and Undo delivers what waits",
  inPortal(async (p) => {
    await breakUrl(p);
    assert.partialDeepStrictEqual(await incident(p), {
      cause: "failing",
      http_status: 404,
      change: { kind: "url", by: "the key “Operations”" },
    });
    const { secret: reader } = await p.api.key({ permissions: ["webhooks:read"] });
    assert.equal((await incident(p, reader)).change.by, "a platform key");
    assert.match(
      await line(p),
      /^Failing since \S+ UTC\. The URL was changed at \S+ UTC by a platform key\. It was \S+\/in/,
    );
    assert.match(await p.first(), /The URL was changed at \S+ by a platform key/);
    const { html } = await look(p);
    assert.doesNotMatch(html, /Operations/);
    await press(p, "settings", fieldsOf((await look(p, /href="([^"]+)">Undo/.exec(html)![1])).html));
    await p.w.advance(3 * SECOND_MS);
    assert.deepEqual([p.bodies().length, await incident(p)], [7, null]);
  }),
);

Deno.test(
  "change: each kind is named hours later at a quiet endpoint, and its correction is tried",
  inPortal(async (p) => {
    p.w.secrets.delete(p.id);
    const cases: [kind: string, method: string, path: string, body: (n: number) => object][] = [
      ["auth", "PATCH", "", (n) => ({ auth: { type: "bearer", token: `t${n}` } })],
      ["headers", "PATCH", "", (n) => ({ headers: { "x-a": `${n}` } })],
      ["secret", "POST", "/rotate-secret", () => ({ overlap_hours: 0 })],
      ["format", "PATCH", "", (n) => ({ svix_headers: n === 1 })],
      ["timeout", "PATCH", "", (n) => ({ timeout_seconds: n })],
      ["code", "PUT", "/transformation", (n) => ({ code: `export default () => ({ body: ${n} })` })],
    ];
    for (const [expected, method, path, body] of cases) {
      await p.call(method, p.base + path, body(1));
      await p.call("PATCH", p.base, { description: expected });
      await p.w.jump(5 * HOUR_MS);
      await p.send(1, 401);
      assert.equal(await kind(p), expected);
      p.w.net.at(URL, 200);
      await p.call(method, p.base + path, body(2));
      await p.w.advance(3 * SECOND_MS);
      assert.equal(await incident(p), null, expected);
    }
  }),
);

Deno.test(
  "change: one that a success has followed is not blamed, even within the same second",
  inPortal(async (p) => {
    p.w.net.at(URL, 200);
    await p.w.done(p.w.append(p.tenant));
    await p.w.advance(100);
    await p.call("PATCH", p.base, { headers: { a: "1" } });
    await p.send(1, 200);
    await p.send(6, 500);
    assert.equal(await kind(p), null);
    await p.call("PATCH", p.base, { headers: { a: "2" } });
    assert.equal(await kind(p), null, "nor is one after the first failure");
  }),
);

Deno.test(
  "change: it stays named through many vain corrections, and after the endpoint is disabled",
  inPortal(async (p) => {
    await breakUrl(p);
    for (let i = 0; i < 7; i++) await p.call("PATCH", p.base, { headers: { a: `${i}` } });
    p.w.net.at(WRONG, 410);
    await p.send(1, 200);
    assert.partialDeepStrictEqual(await incident(p), { cause: "disabled", change: { kind: "url" } });
  }),
);

Deno.test(
  "change: the end of an overlap is named, also after another rotation",
  inPortal(async (p) => {
    p.w.secrets.delete(p.id);
    await p.call("POST", `${p.base}/rotate-secret`, { overlap_hours: 1 });
    await p.send(1, 200);
    await p.w.jump(2 * HOUR_MS);
    await p.send(6, 401);
    const { change } = await incident(p);
    assert.partialDeepStrictEqual(change, { kind: "overlap", by: null });
    await p.call("POST", `${p.base}/rotate-secret`, { overlap_hours: 1 });
    assert.deepEqual((await incident(p)).change, change);
  }),
);

Deno.test(
  "change: a secret is not blamed for a refused connection",
  inPortal(async (p) => {
    p.w.secrets.delete(p.id);
    await p.call("POST", `${p.base}/rotate-secret`, { overlap_hours: 0 });
    await p.send(6, {
      kind: "failed",
      error: "connect",
      detail: "ECONNREFUSED",
      cause: "connection_refused",
    });
    assert.equal(await kind(p), null);
  }),
);

Deno.test(
  "change: failing code is named and then resolved, and a rejected output is said to stay",
  inPortal(async (p) => {
    await p.send(1, 200);
    await p.set(FAILS_ON_FIRST);
    await p.send(3, 200);
    assert.partialDeepStrictEqual(await incident(p), { cause: "code", change: { kind: "code" } });
    assert.match(await line(p), /The transformation was changed.*View versions/);
    assert.doesNotMatch(await line(p), /only new events/);
    await p.set("export default () => ({ body: 1 })");
    await p.w.advance(3 * SECOND_MS);
    await p.set("export default () => ({ body: 2 })");
    const { text } = await p.w.done(p.visitor.get(`/console/${p.tenant.id}/incidents/resolved`));
    assert.equal(text.match(/The transformation failed/g)?.length, 1);
    await p.send(6, 422);
    assert.match(await line(p), /New code corrects only new events/);
  }),
);

Deno.test(
  "change: a type's schema is named while other types succeed, unless the type is hidden",
  inPortal(async (p) => {
    await p.call("PUT", TYPE, { schema: {} });
    await p.send(1, 200);
    await p.call("PUT", TYPE, { schema: { type: "object" } });
    await p.call("PATCH", TYPE, { description: "Paid" });
    for (let i = 0; i < 14; i++) {
      await p.send([{}, { type: "order.sent" }], ({ body }) => body.includes("order.paid") ? 422 : 200);
    }
    assert.partialDeepStrictEqual(await incident(p), {
      cause: "degraded",
      change: { kind: "schema", by: "the key “Operations”" },
    });
    assert.match(await line(p), /^Degraded since .* The schema of order\.paid was changed at \S+ UTC\.$/);
    await p.call("PATCH", TYPE, { feature_flags: ["beta"] });
    assert.equal(await line(p), "");
    p.w.net.at(URL, 200);
    await p.call("PATCH", p.base, { headers: { "x-version": "2" } });
    await p.w.advance(15 * SECOND_MS);
    assert.equal(await incident(p), null);
  }),
);

Deno.test(
  "change: a type that has succeeded with a change does not blame it",
  inPortal(async (p) => {
    await p.call("PATCH", p.base, { headers: { a: "1" } });
    await p.w.advance(SECOND_MS);
    await p.send(1, 200);
    for (let i = 0; i < 14; i++) {
      await p.send([{ type: "order.sent" }], 200);
      await p.send(1, 422);
    }
    assert.partialDeepStrictEqual(await incident(p), { cause: "degraded", change: null });
  }),
);

Deno.test(
  "change: a new URL is not blamed until it has been tried",
  inPortal(async (p) => {
    await p.send(6, 502);
    p.w.net.at(WRONG, () => p.w.later(5 * SECOND_MS, 404));
    await p.call("PATCH", p.base, { url: WRONG });
    const page = await look(p);
    assert.match(page.text("incident"), /^URL changed, not tried yet/);
    assert.equal(page.facts["Response before the change"], "502");
    assert.partialDeepStrictEqual(await incident(p), { untried: true, http_status: null });
    assert.partialDeepStrictEqual((await p.call("GET", "/v1/status")).incidents[0], {
      summary: "URL changed, not tried yet",
      http_status: null,
    });
    assert.match(await p.first(), /URL changed, not tried yet/);
    await p.w.advance(6 * SECOND_MS);
    assert.match((await look(p)).text("incident"), /^All requests fail with 404/);
  }),
);

Deno.test(
  "change: an incident of several endpoints names the one that was changed",
  inPortal(async (p) => {
    await breakUrl(p);
    await p.w.endpoint(p.tenant, `${URL}/other`);
    p.w.net.at(`${URL}/other`, 404);
    await p.send(6, 200);
    const [{ endpoints, change }] = (await p.call("GET", "/v1/status")).incidents;
    assert.deepEqual([endpoints.length, change.webhook_id, change.by], [2, p.id, "the key “Operations”"]);
    const dashboard = await p.w.done((await signedIn(p.api, p.key)).get("/console/platform"));
    assert.match(dashboard.text, /wrong: The URL was changed at \S+ by the key “Operations”/);
  }),
);
