/** Attempts that got the same response share its row, and each shows only what is true of itself. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../../../lib/limits.ts";
import { attemptKeys } from "../../../../../lib/store/rows/attempts.ts";
import { dump, mentioning, siteOf } from "../../../accounts/deletion/support.ts";
import type { Json } from "../../../../routes/api/support.ts";
import { Visitor } from "../../../../routes/console/support.ts";
import { attempts } from "../../../../support/rows.ts";
import { type World, world } from "../../../../support/world.ts";
import { followed } from "../../../../routes/console/endpoint/support.ts";

const URL = "https://hooks.example.com/in";

/** An endpoint that responds 502 with one body, and with headers that differ each time. */
async function failing(w: World) {
  const site = await siteOf(w), tenant = await w.tenant();
  const { id } = await w.endpoint(tenant, URL, { retry_schedule: [36_000] });
  w.net.at(URL, (_, nth) => ({
    kind: "response",
    status: 502,
    retryAfter: null,
    body: new TextEncoder().encode("Bad gateway"),
    headers: { "x-request-id": `request-${nth}`, date: `day-${nth}`, "set-cookie": `visit-${nth}` },
  }));
  const fail = async () => {
    w.time.now++;
    await w.append(tenant, 1);
    await w.settle();
    return (await attempts(w, id)).at(-1)!;
  };
  const shown = async (attempt: Json) =>
    (await site.ok("GET", `/v1/webhooks/${id}/deliveries/${attempt.id}`)).response;
  return { site, tenant, id, fail, shown };
}

Deno.test("a repeated failure shows its own request id, and links to the attempt with all headers", () =>
  world(async (w) => {
    const { site, id, fail, shown } = await failing(w), first = await fail(), second = await fail();
    const [one, two] = [await shown(first), await shown(second)];
    assert.deepEqual(one.headers, { "x-request-id": "request-1", date: "day-1", "set-cookie": "visit-1" });
    assert.equal(one.stored_with, undefined);
    assert.deepEqual([two.body, two.headers], ["Bad gateway", { "x-request-id": "request-2" }]);
    assert.deepEqual(two.stored_with, { delivery_id: first.id });
    assert.deepEqual(mentioning(await dump(w), ["request-[12]"]), [], "it is sealed");

    const visitor = new Visitor(site);
    await visitor.signIn(site.token);
    const { text } = await followed(visitor, `/console/endpoints/${id}/deliveries/${second.id}`);
    assert.match(text, new RegExp(`request-2.*only the request IDs.*/deliveries/${first.id}"`, "s"));
    assert.doesNotMatch(text, /request-1|day-1/);
  }));

Deno.test("a repeated failure shows a request header that the endpoint got since the first", () =>
  world(async (w) => {
    const { site, id, fail } = await failing(w), first = await fail();
    await w.done(site.ok("PATCH", `/v1/webhooks/${id}`, { headers: { "x-api-key": "added-later" } }));
    const shown = [first, await fail()].map((row) =>
      site.ok("GET", `/v1/webhooks/${id}/deliveries/${row.id}`)
    );
    const keys = (await Promise.all(shown)).map(({ request }) => request.headers["x-api-key"]);
    assert.deepEqual(keys, [undefined, "***"]);
  }));

Deno.test("a repeated failure that an older release recorded shows no headers", () =>
  world(async (w) => {
    const { id, fail, shown } = await failing(w), first = await fail(), second = await fail();
    const { request_ids: _, ...exchange } = second.exchange!;
    await w.store.set(attemptKeys.attempt(id, second.id), { ...second, exchange });
    const { headers, stored_with } = await shown(second);
    assert.deepEqual([headers, stored_with], [{}, { delivery_id: first.id }]);
  }));

Deno.test("a response that a later attempt stored is not shown as the first attempt's", () =>
  world(async (w) => {
    const { site, tenant, fail, shown } = await failing(w);
    const keep = (keep_answers: boolean) =>
      site.ok("PATCH", `/v1/tenants/${tenant.id}`, { policy: { keep_answers } });
    await keep(false);
    const first = await fail();
    assert.equal(first.exchange!.request_ids, undefined, "the policy covers request ids");
    await keep(true);
    await w.jump(2 * MINUTE_MS);
    await fail();
    const { headers, stored_with } = await shown(first);
    assert.deepEqual([headers, stored_with], [{}, { delivery_id: null }]);
  }));
