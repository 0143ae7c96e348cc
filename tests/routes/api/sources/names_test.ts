/** A source may have any name, and its events never have a built-in type. */
import assert from "node:assert/strict";
import { catalogue } from "../../../../actors/owner_kinds.ts";
import { OURS, type sceneOf, SECRET, withScene } from "./support.ts";

type Scene = Awaited<ReturnType<typeof sceneOf>>;
const OWN = "https://own.example.com/in", WATCHER = "https://watcher.example.com/in";
const FAMILY = "https://family.example.com/in";

const sourceNamed = (s: Scene, name: string): Promise<{ url: string }> =>
  s.ok("POST", `${OURS}/sources`, { name, provider: "stripe", secrets: [SECRET] });
const typesAt = async (s: Scene, url: string): Promise<string[]> =>
  (await s.got(url)).map(({ body }: { body: string }) => JSON.parse(body).type);

for (const [name, types] of Map.groupBy(catalogue.keys(), (type) => type.split(".")[0]!)) {
  Deno.test(
    `sources: the source ${name} delivers every type, and none passes for a built-in one`,
    withScene(async (s: Scene) => {
      const { url } = await sourceNamed(s, name), sent = types.map((type) => type.slice(name.length + 1));
      await s.ok("POST", `${OURS}/webhooks`, { source: name, url: OWN });
      await s.ok("POST", `${OURS}/webhooks`, { events: [`${name}.*`], url: FAMILY });
      await s.ok("POST", "/v1/webhooks", { events: types, url: WATCHER });
      await s.w.advance(10);
      for (const type of [...sent, "other"]) assert.equal((await s.send(type, { url, type })).status, 200);
      await s.w.advance(2_000);
      const stored = [...types.map((type) => `${type}:source`), `${name}.other`].sort();
      assert.deepEqual((await typesAt(s, OWN)).sort(), [...sent, "other"].sort());
      assert.deepEqual((await typesAt(s, FAMILY)).sort(), stored);
      assert.deepEqual(await typesAt(s, WATCHER), []);
      const registered = (await s.ok("GET", `${OURS}/event-types?limit=100`)).data
        .map((type: { name: string }) => type.name).filter((type: string) => type.startsWith(`${name}.`));
      assert.deepEqual(registered.sort(), stored);
    }),
  );
}

Deno.test(
  "sources: the service's own billing events go on beside a source of that name, and stay out of its endpoint",
  withScene(async (s: Scene) => {
    const { url } = await sourceNamed(s, "billing"), type = "billing.plan_changed";
    const exact = { source: "billing", url: OWN, events: [type] },
      advice = /Write "billing.plan_changed:source"/;
    await s.refused(400, advice, "POST", `${OURS}/webhooks`, exact);
    await s.refused(400, advice, "GET", `/v1/listen?tenant_id=ours&source=billing&events=${type}`);
    await s.ok("POST", `${OURS}/webhooks`, { ...exact, events: [`${type}:source`] });
    await s.ok("POST", `${OURS}/webhooks`, { events: [type], url: WATCHER });
    await s.w.advance(10);
    await s.send("evt_1", { url, type: "plan_changed" });
    await s.ok("POST", `${OURS}/platform-events`, { type, data: catalogue.get(type)!.example });
    assert.deepEqual([await typesAt(s, OWN), await typesAt(s, WATCHER)], [["plan_changed"], [type]]);
  }),
);
