/** An application keeps the `mod.ts` that it was built with. Its events still arrive when the store has format 8. */
import assert from "node:assert/strict";
import { RELEASES } from "../../../bench/suite/releases.ts";
import { realIds } from "../../../lib/runtime/ports.ts";
import { isBefore } from "../../../lib/store/versions/older_instances.ts";
import { expecting, makeApi, makeEndpoint, makeTenant } from "../../e2e/process/support/api.ts";
import { drain } from "../../e2e/process/support/drain.ts";
import { FIRST_KEY, makePlace, startService } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { Ledger } from "./support/ledger.ts";
import { unpackRelease } from "./support/release.ts";

Deno.test("U1: events that an earlier mod.ts appends in format 8 arrive, also by a retry", async (t) => {
  const tried = new Set<string>();
  await using receiver = startReceiver(({ id }) => tried.has(id) ? 204 : (tried.add(id), 500));
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCALE: "0.002" });
  await using _service = await startService(place.env);
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY), tenant = await makeTenant(call, "acme");
  receiver.secrets.set("/in", (await makeEndpoint(call, tenant, receiver.url("/in"))).secret);
  const ledger = new Ledger(receiver);

  for (const version of Object.keys(RELEASES)) {
    await t.step(version, async () => {
      const release = await unpackRelease(version, place.folder), id = realIds().next("event");
      // The service writes the owner's first event, and the application the next two, of which one needs chunks.
      const [first, ...others] = [4, 4, 600].map((items) => ({
        ...ledger.create(tenant, items),
        owner: version,
      }));
      const { event } = await expecting(201, call("POST", "/v1/events", { ...first, event_id: id }));
      // Before 0.4.0 a producer's id was the event's own, so those releases know no duplicate of a later one.
      const repeated = isBefore(version, "0.4.0") ? [] : [{ ...first!, id }];
      const results = await release.append(place.env.PM_STORE!, [...others, ...repeated]);
      for (const [i, other] of others.entries()) {
        ledger.identify(other, results[i]!.id);
        assert.equal(results[i]!.sequence, 2 + i);
      }
      if (repeated.length > 0) assert.deepEqual([results[2]!.duplicate, results[2]!.id], [true, event.id]);
      await drain(() => ledger.countUndelivered());
      ledger.assertAllDelivered();
    });
  }
});
