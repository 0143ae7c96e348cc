/** O4: one id on the wire is one event, for every receiver, whatever ids producers give. */
import assert from "node:assert/strict";
import { MAX_OWNER_KEY_BYTES } from "../../../actors/outbox/custom_owner.ts";
import { type GivenId, MAX_GIVEN_ID_BYTES, parseGivenId } from "../../../lib/ids.ts";
import { DAY_MS, HOUR_MS } from "../../../lib/limits.ts";
import { createIdentity } from "../../../actors/mail/mailbox/identity.ts";
import { createSuppression } from "../../../actors/mail/mailbox/suppressions.ts";
import { NOOR } from "../mail/support.ts";
import { fc, runs } from "../../support/runs.ts";
import { World } from "../../support/world.ts";
import { world } from "../../support/world.ts";
import { sized } from "../../support/sizes.ts";
import { openMemoryStore } from "../../support/memory_store.ts";

const URL = "https://all.example.com/in";

/** An id to give: a text, or what receivers know an earlier event by (from 0, oldest first). */
type Given = string | number;
interface Step {
  tenant: number;
  owner: number;
  given: Given | null;
  /** The process dies before it, and another one goes on. */
  restarts: boolean;
}
const step: fc.Arbitrary<Step> = fc.record({
  tenant: fc.nat(2),
  owner: fc.nat(1),
  given: fc.oneof(
    fc.constantFrom("paid", "paid-1", "PAID", " ", "evt_01K0000000000000000000000A", "постоплата"),
    fc.string({ unit: "grapheme", minLength: 1, maxLength: 20 }).filter((text) =>
      parseGivenId(text) !== null
    ),
    fc.nat(8),
    fc.constant(null),
  ),
  restarts: fc.boolean(),
});

Deno.test("O4: whatever ids producers give, over tenants, owners and restarts, no two events share one on the wire", async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 2, maxLength: 14 }), async (steps) => {
      const kv = await openMemoryStore();
      try {
        const w = new World(kv, 1);
        let at = await w.isolate();
        const tenants = [await w.tenant(), await w.tenant(), await w.tenant()];
        await w.endpoint(null, URL);
        const known = new Map<string, string>(), ids: string[] = [];
        for (const { tenant, owner, given, restarts } of steps) {
          if (restarts) {
            at.crash();
            at = await w.isolate();
          }
          const event_id = typeof given === "number" ? ids[given] : given ?? undefined;
          const event = event_id === undefined ? {} : { event_id: event_id as GivenId };
          const [made] = await w.done(w.append(tenants[tenant]!, [event], `owner-${owner}`, at));
          const name = `${tenant} ${owner} ${event_id}`, before = known.get(name);
          assert.deepEqual([made!.duplicate, made!.event_id], [before !== undefined, event_id ?? null]);
          if (before !== undefined) assert.equal(made!.id, before);
          else ids.push(made!.id);
          if (event_id !== undefined) known.set(name, made!.id);
        }
        assert.equal(new Set(ids).size, ids.length, "each event has an id of its own");
        await w.advance(HOUR_MS / 60);
        const received = w.net.to(URL).map(({ id, body }) => [id, JSON.parse(body).id]);
        assert.deepEqual(new Set(received.map(([id]) => id)), new Set(ids), "and every one arrived");
        assert.ok(received.every(([id, inside]) => id === inside));
      } finally {
        kv.close();
      }
    }),
    runs(sized(4, 40)),
  );
});

Deno.test("O4: a hundred of the longest ids at the longest owner key are one commit, whatever waits beside them", () =>
  world(async (w) => {
    const tenant = await w.tenant(await w.partner()), owner = "ö".repeat(MAX_OWNER_KEY_BYTES / 2);
    const longest = (n: number) =>
      String(n).padStart(4, "0") + "ü".repeat((MAX_GIVEN_ID_BYTES - 4) / 2) as GivenId;
    const batchOf = (from: number, count: number) =>
      w.append(tenant, Array.from({ length: count }, (_, n) => ({ event_id: longest(from + n) })), owner);
    const one = Array.from({ length: 45 }, (_, n) => batchOf(n, 1));
    const all = await w.done(Promise.all([...one, batchOf(45, 100)]));
    assert.deepEqual(
      all.flat().map(({ sequence }) => sequence),
      Array.from({ length: 145 }, (_, n) => n + 1),
    );
  }));

Deno.test("O4: a suppression's computed id is not given to a second event, also once retention took the first", () =>
  world(async (w) => {
    const tenant = await w.tenant(null, { retention: { events_days: 1 } });
    const owner = { kind: "mailbox" as const, tenant: tenant.id, id: w.first.ids.next("identity") };
    const { owners } = w.first.system;
    await w.done(owners.run(owner, (tx) => createIdentity(tx, { display_name: "Noor Aziz", address: NOOR })));
    const input = { address: "x@y.example", reason: "manual" as const, source_message_id: null };
    const suppress = () =>
      w.done(owners.run(owner, (tx) => createSuppression(tx, new Uint8Array(32), input)));
    const first = await suppress(), second = await suppress();
    assert.deepEqual([first.event?.duplicate, second.event?.duplicate], [false, true]);
    await w.jump(2 * DAY_MS + HOUR_MS);
    await w.done(w.first.system.sweep());
    assert.equal((await suppress()).event, null);
  }));

Deno.test("an id that a producer may give: 1 to 256 bytes of UTF-8 without control characters", () => {
  for (const good of ["a", " ", "ä".repeat(127), "x".repeat(256), "evt_1", "👩‍🚀", "a/b?c#d%00"]) {
    assert.equal(parseGivenId(good), good);
  }
  for (
    const bad of ["", "x".repeat(257), "ä".repeat(129), "a\nb", "\0", "\x7f", "\x9b31m", "\ud800", 1, null]
  ) {
    assert.equal(parseGivenId(bad), null, JSON.stringify(bad));
  }
});
