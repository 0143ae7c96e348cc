/** Which requests have `webhook-api-version`, and what that costs. */
import assert from "node:assert/strict";
import { eventHeadersFor } from "../../../../actors/delivery/model/event_request.ts";
import { siteOf } from "../../accounts/deletion/support.ts";
import { A, B, needing, test, TYPE, urlOf } from "./support.ts";

test("payload versions: an endpoint from before the list gets the header as soon as any instance sets one", async (s) => {
  const path = await s.endpoint("old"), other = await siteOf(s.w, await s.w.isolate(), s.site.token);
  await s.send([]);
  await other.ok("PUT", "/v1/payload-versions", { versions: [A, B] });
  await s.send([]);
  await s.ok("POST", `${path}/test`, {});
  await s.site.ask("POST", `${path}/verify`, {});
  assert.deepEqual(s.header("old"), [undefined, A, A, A]);
});

test("payload versions: a source's requests name no version, and its handler is on none", async (s) => {
  await s.list([A, B]);
  const custom = { header: "X-Token", value: "{secret}" };
  const source = await s.ok("POST", `${s.base}/sources`, {
    name: "shop",
    provider: "custom",
    secrets: ["k"],
    custom,
  });
  const handler = await s.endpoint("handler", { source: source.id, events: ["*"] });
  await s.endpoint("all", { events: ["*"] });
  await s.ok("POST", source.url, {}, undefined, { "x-token": "k" });
  await s.ok("POST", `${handler}/test`, {});
  assert.deepEqual([s.header("handler"), s.header("all")], [[undefined, undefined], [undefined]]);
  assert.deepEqual((await s.ok("GET", "/v1/payload-versions")).endpoints, { [A]: 0, [B]: 1 });
});

Deno.test("payload versions: a full queue from before the list keeps its event's attributes", () => {
  const row = { destination: { kind: "sqs" } };
  const namesFor = (count: number): string[] => {
    const headers = Object.fromEntries(Array.from({ length: count }, (_, i) => [`h${i}`, "1"]));
    return Object.keys(eventHeadersFor(row, { type: "t", version: A, extras: { headers } }));
  };
  assert.deepEqual(namesFor(1), ["webhook-api-version", "h0"]);
  assert.deepEqual(namesFor(6), ["h0", "h1", "h2", "h3", "h4", "h5"]);
});

for (const versions of [[], [A, B]]) {
  test(`payload versions: with ${versions.length} listed, an event that lacks no form reads no list`, async (s) => {
    await s.w.endpoint(s.tenant, urlOf("old"));
    await s.list(versions);
    await s.ok("PUT", TYPE, { schemas: { [A]: needing("v") } });
    await s.send([]);
    const { kv } = s.w.first, get = kv.get.bind(kv), read = [];
    kv.get = (key, ...rest) => (read.push(key[0]), get(key, ...rest));
    for (let i = 0; i < 5; i++) {
      await s.w.advance(2_000);
      await s.send([]);
    }
    assert.equal(s.got("old").length, 6);
    assert.ok(read.length > 0);
    assert.deepEqual(
      read.filter((family) => /payload_versions|missing_forms|event_type|^endpoint$/.test(family)),
      [],
    );
  });
}
