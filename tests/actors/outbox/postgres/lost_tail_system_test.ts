/** Emitted events survive a store that loses its last commits. The store is set back by rewriting its rows. */
import assert from "node:assert/strict";
import { restorePoint } from "../../ingest/restore_point.ts";
import { drained, emit, numbersOf, outbox, postgres, relayAll } from "./outbox_world.ts";

Deno.test(
  "outbox in PostgreSQL: a new relay sends only the lost events again, before newer ones",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    await emit(app, "order-1", { n: 1 });
    assert.deepEqual(await relayAll(w, app), [1]);
    const restore = await restorePoint(w.api.kv);
    for (const n of [2, 3]) {
      await emit(app, "order-1", `{"n": ${n}, "amount":  42.50}`);
      assert.deepEqual(await relayAll(w, app), [n]);
    }
    assert.equal(w.told()!.waiting, 0, "retained events do not wait");
    await restore();
    await emit(app, "order-1", { n: 4 });
    assert.deepEqual(await relayAll(w, app), [2, 3, 4]);
    await restore();
    assert.deepEqual(await relayAll(w, app), [2, 3, 4], "a second loss, and no new event");
    assert.deepEqual(await numbersOf(w, "order-1"), [1, 2, 3, 4]);
    assert.match((await w.arrived())[1]!.text, /"amount": {2}42\.50/);
    assert.deepEqual(w.failures, []);
  }),
);

Deno.test(
  "outbox in PostgreSQL: events that are sent again revive neither a deleted tenant nor an erased payload",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), { api } = w, { secret: key } = await api.key();
    await emit(app, "order-1", { n: 1 }, { tenant: "leaving" });
    const [erased] = await emit(app, null, { n: 2, note: "private" });
    await relayAll(w, app);
    await api.kv.set(["tenant_deletions_used"], "known");
    for (const path of ["/v1/tenants/leaving", `/v1/events/${erased!.id}/payload`]) {
      assert.ok((await api.call("DELETE", path, { key })).status < 300, path);
    }
    // As if the log of withdrawals had expired.
    await api.kv.delete(["outbox_withdrawals"]);
    // Without any receipt, everything that is retained counts as lost.
    for await (const row of api.kv.list({ prefix: ["outbox_receipts"] })) await api.kv.delete(row.key);
    assert.deepEqual(await relayAll(w, app), [2]);
    assert.equal((await api.call("GET", "/v1/tenants/leaving", { key })).status, 404);
    assert.equal((await api.call("GET", "/v1/tenants/customer_42/events", { key })).body.data.length, 1);
    assert.doesNotMatch((await api.call("GET", `/v1/events/${erased!.id}`, { key })).text, /private/);
  }),
);

Deno.test(
  "outbox in PostgreSQL: a retained event is deleted after five minutes, unless the store has lost it",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    await emit(app, "order-1", { n: 1 });
    await relayAll(w, app);
    const restore = await restorePoint(w.api.kv);
    await emit(app, "order-1", { n: 2 });
    await relayAll(w, app);
    await restore();
    await app.run("update pylota.relayed set relayed_at = relayed_at - interval '6 min'");
    assert.deepEqual(await relayAll(w, app), [2]);
    assert.deepEqual(await app.rows("select data ->> 'n' as n from pylota.relayed"), [{ n: "2" }]);

    await restore();
    await app.run("delete from pylota.service");
    assert.deepEqual(await relayAll(w, app, { service: "staging" }), [], "another service does not get it");
    assert.deepEqual(await app.rows("select from pylota.relayed"), []);
  }),
);

Deno.test(
  "O4: a lost event keeps its id, with or without a receipt",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    const ids = async (): Promise<string[]> =>
      (await w.arrived()).map(({ text }) => JSON.parse(text).id).sort();
    await w.api.call("PUT", "/v1/tenants/customer_42", {
      key: (await w.api.key()).secret,
      body: { name: "42" },
    });
    const restore = await restorePoint(w.api.kv);
    await emit(app, "order-1");
    await emit(app, null, {}, { id: "paid" });
    let first: string[] | undefined;
    w.relay({
      async send(...request) {
        const results = await w.send(...request);
        if (first !== undefined) return results;
        first = await ids();
        await restore();
        throw new Error("the store failed over before the response");
      },
    });
    await drained(app);
    assert.deepEqual(await ids(), first);
    await restore();
    await emit(app, "order-1");
    await w.all(3);
    assert.deepEqual((await ids()).slice(0, 2), first);
  }),
);
