/** A provider's batch reaches each handler that subscribes to the type of any of its items. */
import assert from "node:assert/strict";
import { OURS, type sceneOf, sourceOf, vectorOf, withScene } from "./support.ts";

type Scene = Awaited<ReturnType<typeof sceneOf>>;

const urlOf = (type: string): string => `https://hooks.example.com/${type.replace("*", "all")}`;
const hubspot = (...types: string[]): string =>
  JSON.stringify(types.map((subscriptionType, eventId) => ({ eventId, subscriptionType })));

async function handlersOf(s: Scene, source: string, types: string[], more?: object): Promise<string[]> {
  const paths: string[] = [];
  for (const type of types) {
    const { id } = await s.ok("POST", `${OURS}/webhooks`, {
      source,
      url: urlOf(type),
      events: [type],
      ...more,
    });
    paths.push(`/v1/webhooks/${id}`);
  }
  await s.w.advance(10);
  return paths;
}

const bodiesAt = async (s: Scene, type: string): Promise<string[]> =>
  (await s.got(urlOf(type))).map(({ body }: { body: string }) => body);

Deno.test(
  "sources: a batch arrives once at each handler of one of its items' types, and at no other",
  withScene(async (s: Scene) => {
    const changes = (...fields: string[]) => ({ changes: fields.map((field) => ({ field })) });
    const cases = [
      ["hubspot", hubspot("contact.creation", "deal.deletion", "deal.creation"), [
        "contact.creation",
        "deal.deletion",
        "deal.*",
      ]],
      ["meta", JSON.stringify({ object: "page", entry: [changes("feed"), changes("feed", "leadgen")] }), [
        "page.feed",
        "page.leadgen",
      ]],
    ] as const;
    for (const [provider, body, names] of cases) {
      const { url, sign } = await sourceOf(s, vectorOf(provider)),
        types = names.map((name) => `${provider}.${name}`);
      await handlersOf(s, provider, [...types, `${provider}.other`]);
      assert.equal((await s.post(url, body, sign(body))).status, 200);
      for (const type of types) assert.deepEqual(await bodiesAt(s, type), [body], type);
      assert.deepEqual(await bodiesAt(s, `${provider}.other`), []);
      assert.equal((await s.events())[0].type, types[0]);
    }
  }),
);

Deno.test(
  "sources: a batch with more types than a row holds reaches every handler of its source, and none of another",
  withScene(async (s: Scene) => {
    const { url, sign } = await sourceOf(s, vectorOf("hubspot"));
    await handlersOf(s, "hubspot", ["hubspot.t299"]);
    await s.ok("POST", `${OURS}/webhooks`, { url: urlOf("order.paid"), events: ["order.paid"] });
    await s.w.advance(10);
    const body = hubspot(...Array.from({ length: 300 }, (_, i) => `t${i}`));
    await s.post(url, body, sign(body));
    assert.deepEqual([await bodiesAt(s, "hubspot.t299"), await bodiesAt(s, "order.paid")], [[body], []]);
  }),
);

Deno.test(
  "sources: a repeat, a resend and a listener also find a batch by a later item's type",
  withScene(async (s: Scene) => {
    const { url, sign } = await sourceOf(s, vectorOf("hubspot")),
      type = "hubspot.b",
      body = hubspot("a", "b");
    const [hook] = await handlersOf(s, "hubspot", [type], { retry_schedule: [] });
    const listen = `/v1/listen?tenant_id=ours&source=hubspot&events=${type}`,
      { after } = await s.ok("GET", listen);
    s.w.net.at(urlOf(type), 500);
    await s.post(url, body, sign(body));
    await s.w.advance(20_000);
    s.w.net.at(urlOf(type), 200);
    await s.post(url, body, sign(body));
    await s.w.advance(20_000);
    assert.equal((await bodiesAt(s, type)).length, 2);
    assert.equal(
      (await s.ok("POST", `${hook}/resend`, { status: "all", since: new Date(s.w.now() - 60_000) })).count,
      1,
    );
    await s.w.advance(20_000);
    assert.equal((await bodiesAt(s, type)).length, 3);
    assert.equal((await s.ok("GET", `${listen}&after=${after}`)).requests[0].body, body);
  }),
);
