/**
 * Opens the snapshot of each release (`tests/support/snapshots`, made by its `make.ts`) with this code. Each
 * row has the shape its family declares, and what was still to be delivered is delivered once.
 */
import assert from "node:assert/strict";
import { keyMatches, parseKey } from "../../lib/api_key_text.ts";
import type { EventId, TenantId } from "../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import { checkShapes, FAMILIES } from "../support/row_shapes.ts";
import { digestOf, type Facts } from "../support/snapshots/facts.ts";
import { opened, RELEASES } from "../support/snapshots/opened.ts";
import { World } from "../support/world.ts";
import { tenantKeys, type TenantRow } from "../../lib/store/rows/tenants.ts";
import { controlKeys, type KeyRow } from "../../lib/store/rows/control.ts";
import { sampleOf } from "../support/sizes.ts";
import { checkOwedIsDelivered } from "./support/owed.ts";
import { oldRowsIn } from "./support/old_rows.ts";

/** The `webhook-id` of the event that its producer gave an id. Before 0.4.0 it was that id itself. */
function webhookIdOfSeen({ seen, bodies }: Facts): string {
  if (seen.id in bodies) return seen.id;
  return Object.keys(bodies).sort().find((id) => id > seen.id)!; // the next one that was drawn
}

Deno.test("upgrade: there is a snapshot of a release, with its facts", () => assert.ok(RELEASES.length > 1));

for (const release of sampleOf(RELEASES)) {
  Deno.test(`upgrade from ${release}: every row has the shape its family declares`, () =>
    opened(release, async (kv) => {
      const seen = await checkShapes(kv);
      const younger = [
        "ev_given",
        "ev_id",
        "exchange",
        "certificates",
        "transformation",
        "search_state",
        "search_batch",
        "past_url",
      ];
      assert.deepEqual(FAMILIES.filter((family) => !seen.has(family) && !younger.includes(family)), []);
    }));

  Deno.test(`upgrade from ${release}: O2, counters go on and an event seen before is a duplicate; keys still open`, () =>
    opened(release, async (kv, facts) => {
      const w = new World(kv, 1);
      w.time.now = facts.now + MINUTE_MS;
      await w.isolate();
      const { tenant, id, sequence } = facts.owner;
      const { value } = await kv.get<TenantRow>(tenantKeys.tenant(tenant as TenantId));
      const again = await w.done(w.append(value!, [{ event_id: facts.seen.id as EventId }, {}], id));
      assert.deepEqual(again.map((event) => [event.duplicate, event.sequence]), [
        [true, facts.seen.sequence],
        [false, sequence + 1],
      ]);
      assert.equal(again[0]!.id, webhookIdOfSeen(facts));

      const { lookup } = parseKey(facts.apiKey.text)!;
      const { value: key } = await kv.get<KeyRow>(controlKeys.apiKey(lookup));
      const pepper = Uint8Array.fromBase64(facts.apiKey.pepper);
      assert.ok(keyMatches(facts.apiKey.text, key!.hash, pepper));
    }));

  Deno.test(`upgrade from ${release}: types are read as they were written, and check data`, () =>
    opened(release, async (kv, facts) => {
      const { eventTypes } = (await new World(kv, 1).isolate()).system, tenant = facts.tenant as TenantId;
      assert.equal((await eventTypes.get(tenant, "order.paid"))!.exampleText, '{"n":1}');
      await assert.rejects(eventTypes.check(tenant, "order.paid", 1), /data: must be of type object/);
      for (const { tenant, name, sha256, refused } of facts.types ?? []) {
        assert.equal(digestOf((await eventTypes.get(tenant as TenantId, name))!), sha256, name);
        await assert.rejects(eventTypes.check(tenant as TenantId, name, refused), /data\S*: must be/, name);
      }
    }));

  Deno.test(`upgrade from ${release}: O4, an event keeps its id; another owner's of that id has its own`, () =>
    opened(release, async (kv, facts) => {
      const w = new World(kv, 1);
      w.time.now = facts.now + MINUTE_MS;
      await w.isolate();
      const { value } = await kv.get<TenantRow>(
        tenantKeys.tenant(facts.owner.tenant as TenantId),
      );
      const seen = facts.seen.id as EventId, sent = webhookIdOfSeen(facts);
      const [other] = await w.done(w.append(value!, [{ event_id: seen }], "another owner"));
      assert.deepEqual([other!.duplicate, other!.event_id], [false, seen]);
      assert.ok(![seen, sent].includes(other!.id));
      const url = "https://late.example.com/in";
      w.time.now += 1;
      const { id } = await w.done(w.endpoint(value!, url));
      await w.done(w.first.system.resender.replay(id, { event_ids: [seen] }));
      await w.advance(10 * SECOND_MS);
      const got = new Map(w.net.to(url).map((request) => [request.id, request.body]));
      assert.deepEqual([...got.keys()].sort(), [sent, other!.id].sort(), "its id finds both");
      assert.equal(got.get(sent), facts.bodies[sent], "O3: the old one with its old bytes");
    }));

  Deno.test(`upgrade from ${release}: no row has a form that a migration replaces`, () =>
    opened(release, async (kv) => assert.deepEqual(await oldRowsIn(kv), [])));

  Deno.test(`upgrade from ${release}: what was owed is delivered once, signed under the secrets kept, and nothing else`, () =>
    opened(release, checkOwedIsDelivered));
}
