/** No row holds a chat's URL in plain text, while deliveries and responses have all of it. */
import assert from "node:assert/strict";
import { ROWS_PER_STEP } from "../../../../migrations/format_8/seal_urls.ts";
import { openResponse } from "../../../../actors/accounts/endpoints/chat/sealed_responses.ts";
import { withWholeUrl } from "../../../../actors/accounts/endpoints/chat/sealed_url.ts";
import type { System } from "../../../../actors/system.ts";
import { setRow, type Write } from "../../../../lib/store/kv.ts";
import { joinResponse, splitResponse } from "../../../../lib/store/response_chunks.ts";
import { HOUR_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { controlKeys } from "../../../../lib/store/rows/control.ts";
import { endpointKeys, type EndpointRow, isTrustedUrl } from "../../../../lib/store/rows/endpoints.ts";
import { storeKeys } from "../../../../lib/store/rows/store.ts";
import { dump, familyOf, mentioning, type Site, siteOf } from "../../../actors/accounts/deletion/support.ts";
import type { Json } from "../../../routes/api/support.ts";
import { HASH_KEY } from "../../../support/isolate.ts";
import { migrateSteps, migrateStore } from "../../../support/migrations.ts";
import { World, world } from "../../../support/world.ts";
import { DIALLED, responding, TOKEN, URLS } from "./support.ts";

const PROXIED = URLS.slack.replace("hooks.slack.com", "proxy.example.com/slack");

const leaks = async (
  w: World,
): Promise<string[]> => [...new Set(mentioning(await dump(w), [TOKEN]).map(familyOf))];
const rowOf = async (w: World, id: EndpointRow["id"]): Promise<EndpointRow> =>
  (await w.first.system.kv.get(endpointKeys.endpoint(id))).value!;
const once = (site: Site, key: string, path: string, body: Json = {}): Promise<Json> =>
  site.ok("POST", path, body, undefined, { "idempotency-key": key });

async function dialledBy(w: World, site: Site, id: string): Promise<string> {
  await w.done(site.ok("POST", `/v1/webhooks/${id}/test`));
  return String(w.net.received.at(-1)!.url);
}

for (const [name, url] of Object.entries({ ...DIALLED, proxied: PROXIED })) {
  Deno.test(`a ${name} URL is in no row from its creation to its deletion`, () =>
    world(async (w) => {
      const site = await siteOf(w), tenant = await w.tenant(), list = `/v1/tenants/${tenant.id}/webhooks`;
      const create = (): Promise<Json> => once(site, "create", list, { url, events: ["*"], body: "data" });
      const { id, warnings } = await create(), path = `/v1/webhooks/${id}`, svix = `/api/v1/app/${tenant.id}`;
      const rotate = (): Promise<Json> => once(site, "rotate", `${path}/rotate-secret`);
      w.net.at(url, responding(429, `Too much for ${url}`, { "retry-after": "600" }));
      await w.done(once(site, "test", `${path}/test`));
      await w.append(tenant);
      await w.advance(2 * SECOND_MS);
      assert.deepEqual(w.net.received.map((one) => String(one.url)), [url, url]);
      const same = await site.ok("PATCH", path, { url });
      assert.deepEqual([same.warnings, same.throttled_until !== null], [warnings, true]);
      const responses = [
        same,
        await create(),
        await rotate(),
        await rotate(),
        await site.ok("GET", path),
        (await site.ok("GET", list)).data[0],
        await site.ok("PUT", `${svix}/endpoint/${id}`, { url }),
        (await site.ok("GET", `${svix}/endpoint`)).data[0],
        (await site.ok("GET", `${svix}/attempt/endpoint/${id}`)).data[0],
      ];
      assert.deepEqual(responses.map((one) => one.url), responses.map(() => url));
      assert.deepEqual([await leaks(w), isTrustedUrl(await rowOf(w, id))], [[], true]);
      await site.ok("PATCH", path, { enabled: false });
      await site.ok("DELETE", path);
      await w.settle();
      assert.deepEqual(await leaks(w), []);
    }));
}

Deno.test("a new URL replaces a sealed one, also one with the same mask or that cannot be decrypted", () =>
  world(async (w) => {
    const site = await siteOf(w),
      { id } = await w.endpoint(await w.tenant(), URLS.slack, { body: "data" }),
      path = `/v1/webhooks/${id}`;
    await w.store.set(endpointKeys.endpoint(id), { ...await rowOf(w, id), url_enc: "lost" });
    assert.match((await site.ok("PATCH", path, { description: "x" })).url, /\*\*\*$/);
    assert.equal((await rowOf(w, id)).url_enc, "lost");
    for (const url of [URLS.slack, `${URLS.slack}2`, "https://example.com/plain", PROXIED]) {
      await site.ok("PATCH", path, { url });
      assert.deepEqual([await dialledBy(w, site, id), await leaks(w)], [url, []]);
    }
  }));

/** Unseals every endpoint, and the responses of the platform's requests with these idempotency keys. */
async function toFormat7(system: System, names: string[]): Promise<void> {
  const { kv, committer, random } = system, writes: Write[] = [];
  for await (const { key, value } of kv.list({ prefix: endpointKeys.endpoints() })) {
    const { url_enc: _, url_traits: __, ...plain } = await withWholeUrl(system, value);
    writes.push(setRow(key, plain));
  }
  const [caller] = await Array.fromAsync(kv.list({ prefix: controlKeys.apiKeysById() }));
  for (const name of names) {
    const id = [caller!.key[1] as string, "platform", name] as const;
    const { key, value }: Json = await kv.get(controlKeys.request(...id));
    const sealed = await joinResponse(kv, id, value.response);
    const body = await openResponse({ hashKey: HASH_KEY, random }, id, sealed!);
    const { response, chunks } = splitResponse(id, 201, body, { expireIn: HOUR_MS });
    writes.push(
      { op: "delete", key },
      setRow(controlKeys.idempotency(...id), { ...value, response }),
      ...chunks,
    );
  }
  await committer.commit({ checks: [], writes });
}

Deno.test("migration: the URLs of format 7 are sealed", async () => {
  using store = await Deno.openKv(":memory:");
  const w = new World(store, 1);
  const site = await siteOf(w, await w.isolate()), { system } = site.isolate;
  const create = (key: string, more: Json = {}): Promise<Json> =>
    once(site, key, "/v1/webhooks", { url: URLS.slack, events: ["*"], body: "data", ...more });
  const large = { events: Array.from({ length: 100 }, (_, i) => `t${i}.`.padEnd(250, "x")) };
  for (const type of large.events) {
    await site.ok("PUT", `/v1/event-types/${type}`, { schema: true, example: 1 });
  }
  const repeats = async (): Promise<Json[]> => [await create("small"), await create("large", large)];
  await repeats();
  const before = await repeats(), { id } = before[0], moved = await create("moved");
  await site.ok("DELETE", `/v1/webhooks/${before[1].id}`);
  await toFormat7(system, ["small", "moved", "large"]);
  await store.set(endpointKeys.endpoint(moved.id), {
    ...await rowOf(w, moved.id),
    url: "https://example.com/",
  });
  for (let i = 0; i < ROWS_PER_STEP; i++) {
    await store.set(controlKeys.idempotency("a", "", `${i}`), { response: null });
  }
  assert.deepEqual(await leaks(w), ["endpoint", "idem", "idem_chunk"]);

  await store.set(storeKeys.schema(), { version: 10, job_shards: 4, raised_at: 0 });
  await migrateSteps(store, "chat_urls", 2, { now: w.now });
  assert.deepEqual(await leaks(w), ["idem", "idem_chunk"]);
  await migrateStore(store, { now: w.now });
  assert.deepEqual([await leaks(w), await repeats()], [[], before]);
  assert.equal(await dialledBy(w, site, id), URLS.slack);
  await w.done(system.stop(0));
});
