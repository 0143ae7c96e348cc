/** A resend counts the deliveries whose jobs are dead letters, so it must send them. */
import assert from "node:assert/strict";
import { type DeliverItem, jobKeys } from "../../../../lib/store/rows/jobs.ts";
import { world } from "../../../support/world.ts";
import { NONE, PAST_RETRY_MS, sameEvents, stage } from "./support.ts";

Deno.test("resend: the selected deliveries of a dead letter are sent once, and its others stay", () =>
  world(async (w) => {
    const e = await stage(w), retrying = await e.send(2, 500);
    await e.patch({ paused: true });
    const orders = await e.send(3, 200), invoices = await e.send(1, 200, "invoice.paid");
    const items: DeliverItem[] = [];
    for (const prefix of [jobKeys.jobs(), jobKeys.parkedAll()]) {
      for (const { key, value } of await Array.fromAsync(w.store.list({ prefix }))) {
        if (value.kind === "deliver") items.push(...value.items);
        await w.store.delete(key);
      }
    }
    const id = w.first.system.resender.d.ids.next("deadLetter");
    const job = { v: 1, kind: "deliver", endpoint: e.id, items } as const;
    await w.store.set(jobKeys.deadLetter(id), { id, job, error: "deliver_failed", created_at: w.now() });
    e.fix();
    await e.patch({ paused: false });
    assert.deepEqual(await e.arrived(PAST_RETRY_MS), []);

    assert.equal((await e.resend({ types: ["invoice.paid"] })).count, 1);
    sameEvents(await e.arrived(), invoices);
    assert.deepEqual((await e.resend()).by_status, { ...NONE, pending: 3, retrying: 2 });
    sameEvents(await e.arrived(PAST_RETRY_MS), invoices, orders, retrying);
    assert.equal((await w.store.get(jobKeys.deadLetter(id))).value, null);
  }));
