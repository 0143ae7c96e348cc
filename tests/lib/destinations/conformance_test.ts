/** What every destination kind promises. A kind without a file in `kinds/` fails here. */
import assert from "node:assert/strict";
import { Webhook } from "standardwebhooks";
import { DESTINATION_KINDS } from "../../../lib/destinations/kinds.ts";
import { dump, mentioning } from "../../actors/accounts/deletion/support.ts";
import type { Json } from "../../routes/api/support.ts";
import { responding } from "./chat/support.ts";
import { refused } from "../../support/network.ts";
import { returning } from "../../actors/delivery/transform/support.ts";
import { fixtureOf, isSampled, type Site, withEndpoint } from "./support.ts";

const DATA_ALONE = { transformation: { code: returning("{ body: event.data }") } };
const statuses = (attempts: Json[]) => attempts.map(({ status }) => status);

for (const kind of Object.keys(DESTINATION_KINDS)) {
  const fixture = await fixtureOf(kind);
  const test = (name: string, settings: Json, body: (site: Site) => Promise<void>) =>
    Deno.test(`${kind}: ${name}`, withEndpoint(fixture, settings, body));
  const sampledTest: typeof test = isSampled(kind) ? test : () => {};

  test("an event arrives once, with its text intact and a signature that verifies", {}, async (site) => {
    const [event] = await site.send([{ data: { note: "Grüße 世界" } }]);
    const [{ body, attributes }, ...more] = site.messages();
    assert.deepEqual([body.includes("Grüße 世界"), body.includes(event!.id), more], [true, true, []]);
    assert.deepEqual(statuses(await site.attempts()), ["succeeded"]);
    if (attributes === null) return;
    const at = new Date(Number(attributes["webhook-timestamp"]) * 1_000);
    assert.equal(attributes["webhook-signature"], new Webhook(site.made.secret).sign(event!.id, at, body));
  });

  sampledTest("a filter and a transformation apply", { ...DATA_ALONE, filter: { n: 1 } }, async (site) => {
    await site.send(3);
    assert.deepEqual(site.messages().map(({ body }) => body), ['{"n":1}']);
  });

  sampledTest(
    "O3: a retry carries the same message, and health follows",
    { retry_schedule: [5] },
    async (site) => {
      site.respond((_, nth) => nth === 1 ? responding(500, "Internal Server Error") : fixture.accepted);
      await site.send();
      assert.equal((await site.call("GET", site.path)).consecutive_failures, 1);
      await site.w.advance(10_000);
      const [first, second] = site.messages(), attempts = await site.attempts();
      assert.equal(second!.body, first!.body);
      assert.deepEqual(attempts.map(({ error }) => error), ["status_5xx", null]);
      assert.equal((await site.call("GET", site.path)).consecutive_failures, 0);
    },
  );

  const ordered = { ...DATA_ALONE, ordering: "owner", retry_schedule: [5] };
  sampledTest("Q1: an owner's next event waits for the one that fails", ordered, async (site) => {
    site.respond((_, nth) => nth === 1 ? refused : fixture.accepted);
    await site.send(3);
    await site.w.advance(10_000);
    assert.deepEqual(site.messages().map(({ body }) => JSON.parse(body).n), [0, 0, 1, 2]);
  });

  sampledTest("a test and a replay arrive", {}, async (site) => {
    const [event] = await site.send();
    assert.equal((await site.call("POST", `${site.path}/test`)).status, "succeeded");
    await site.call("POST", `${site.path}/replay`, { event_ids: [event!.id] });
    await site.w.advance(20_000);
    const [first, test, replayed] = site.messages().map(({ body }) => body);
    assert.deepEqual([test!.includes("webhook.test"), replayed], [true, first]);
  });

  sampledTest("a Retry-After throttles the endpoint", { retry_schedule: [1] }, async (site) => {
    site.respond((_, nth) =>
      nth === 1 ? responding(429, "Slow down", { "retry-after": "30" }) : fixture.accepted
    );
    await site.send();
    await site.send();
    await site.w.advance(25_000);
    assert.equal(site.requests().length, 1);
    await site.w.advance(20_000);
    assert.deepEqual(statuses(await site.attempts()), ["failed", "succeeded", "succeeded"]);
  });

  sampledTest("a dead delivery is reported to the other endpoints", { retry_schedule: [] }, async (site) => {
    const url = "https://on-call.example.com/";
    await site.w.endpoint(site.tenant, url, { events: ["endpoint.deliveries_dead"] });
    site.respond(() => responding(403, "Forbidden"));
    await site.send();
    await site.w.advance(1_000);
    assert.deepEqual(site.w.net.to(url).map(({ body }) => JSON.parse(body).data.webhook_id), [site.made.id]);
  });

  test("D3: a host that now resolves to a private address is not dialled", {}, async (site) => {
    site.w.net.name(site.host, () => ({ a: ["10.0.0.7"], aaaa: [] }));
    await site.send();
    assert.deepEqual([site.requests(), (await site.attempts())[0].error], [[], "ssrf_blocked"]);
  });

  test("credentials are in no row and no response, though the service repeats them", {}, async (site) => {
    site.respond(({ url, headers }) => responding(403, `Refused ${url} ${JSON.stringify(headers)}`));
    await site.send();
    const [{ id }] = await site.attempts(),
      { secret: key } = await site.api.key({
        permissions: ["webhooks:read", "events:read"],
      });
    const read = [site.list, site.path, `${site.path}/deliveries/${id}`];
    const responses = await Promise.all(read.map((path) => site.api.call("GET", path, { key })));
    assert.match(responses.at(-1)!.body.response.body, /^Refused/);
    for (const secret of fixture.secrets) {
      assert.deepEqual(responses.filter(({ text }) => text.includes(secret)), []);
    }
    assert.deepEqual(mentioning(await dump(site.w), fixture.secrets), []);
  });
}
