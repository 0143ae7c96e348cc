/** What a small tenant's operations read beside another tenant's backlog, wherever that backlog waits. */
import assert from "node:assert/strict";
import { type EventKey, idOfKey, type JobId } from "../../../../../lib/ids.ts";
import { DAY_MS, SECOND_MS } from "../../../../../lib/limits.ts";
import { loadEvent } from "../../../../../lib/store/events/event_store.ts";
import { setRow, type Write } from "../../../../../lib/store/kv.ts";
import { jobKeys } from "../../../../../lib/store/rows/jobs.ts";
import { complete } from "../../../accounts/deletion/support.ts";
import { meterRows } from "../../../../support/row_meter.ts";
import { world } from "../../../../support/world.ts";
import { commitAll, enqueue, jobOf, QUEUE_FAMILIES, unsentItems } from "./support.ts";

const URL = "https://small.example.com/hook", BACKLOG = 5_100, MAX_ROWS = 500;

for (const place of ["queued", "parked", "in Fanout jobs"] as const) {
  Deno.test(`F1: a tenant's operations do not read a neighbour's backlog that is ${place}`, () =>
    world(async (w) => {
      const { system, kv, ids } = w.first, { deliveries, backlog } = system, partner = await w.partner();
      const large = await w.tenant(partner), small = await w.tenant(partner);
      const [unsent] = await w.done(unsentItems(system, small.id, 1));
      await w.advance(1);
      const other = (await w.endpoint(large, "https://large.example.com/hook")).id;
      const { id } = await w.endpoint(small, URL, { retry_schedule: [3_600] });
      w.net.at(URL, 500);
      const events = await w.append(small, 10);
      await w.advance(SECOND_MS);
      await enqueue(system, id, [unsent!], w.now() + 2 * DAY_MS);
      // A running pump would work off the Fanout jobs.
      const isPumped = place !== "in Fanout jobs";
      if (!isPumped) await system.flow.pump.stop();
      await commitAll(
        system,
        Array.from({ length: BACKLOG }, (_, i): Write[] => {
          const event = ids.ulid() as EventKey, job = jobOf(other, { ...unsent!, event, id: idOfKey(event) });
          if (place === "parked") return [setRow(jobKeys.parked(other, ids.ulid() as JobId), job)];
          if (place === "queued") return system.jobs.write(job, w.now() + DAY_MS, i > 0).writes;
          return system.jobs.write({ v: 1, kind: "fanout", events: [event], whose: large.id }, w.now())
            .writes;
        }).flat(),
      );

      async function cheaply<T>(what: string, work: () => Promise<T>): Promise<T> {
        let result: T;
        const { read } = await meterRows(kv, async () => {
          result = await w.done(work());
          await w.advance(2 * SECOND_MS);
        }, what === "cancel" ? undefined : QUEUE_FAMILIES);
        assert.ok(read <= MAX_ROWS, `${what} read ${read} rows`);
        return result!;
      }
      assert.equal((await cheaply("count", () => backlog.read(id))).endpoints.get(id)!.waiting, 11);
      assert.equal((await cheaply("list", () => backlog.read([id]))).endpoints.get(id)!.in_backoff, 10);
      const window = { since: w.now() - DAY_MS, until: w.now() };
      assert.equal((await cheaply("history", () => system.history.counts(id, window))).retrying, 10);
      const event = (await loadEvent(w.store, unsent!.event))!;
      assert.equal((await cheaply("trace", () => deliveries.trace(event, () => true)))[0]!.state, "queued");
      await cheaply("change of rate", () => deliveries.wake(id));
      await cheaply("erasure", () => system.erasures.eraseEvent(small.id, events[0]!.key, []));
      await cheaply("retry now", () => system.catchUps.retryNow(id));
      assert.equal(w.net.received.length > 10, isPumped);
      const cancelled = { count: 10, under_way: 0, ...!isPumped && { exact: false } };
      assert.deepEqual(await cheaply("cancel", () => deliveries.cancel(id, {})), cancelled);
      assert.equal((await backlog.read(id)).endpoints.has(id), !isPumped);

      await w.done(system.deleteTenant(small.id, null));
      const { read } = await meterRows(kv, () => complete(w), QUEUE_FAMILIES);
      assert.ok(read <= MAX_ROWS, `the deletion read ${read} rows`);
      const left = await Array.fromAsync(w.store.list({ start: ["job"], end: ["jobs"] }, { batchSize: 500 }));
      assert.deepEqual(left.filter(({ key }) => key.join().includes(id)), []);
      const { endpoints, unrouted } = await backlog.read();
      assert.equal(isPumped ? endpoints.get(other)!.waiting : unrouted.events, BACKLOG);
      w.net.received.length = 0; // The final checks would look for the deleted events.
    }, { jobShards: 1 }));
}
