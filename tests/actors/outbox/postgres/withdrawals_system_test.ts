/** An erasure and a tenant's deletion reach the outbox's copies, so that a store that goes back does not get them again. */
import assert from "node:assert/strict";
import { digestOf } from "../../../../actors/outbox/relay/withdrawals.ts";
import { lastRelease } from "../../../support/releases.ts";
import { restorePoint } from "../../ingest/restore_point.ts";
import { emit, outbox, postgres, queueOver, relayAll } from "./outbox_world.ts";
import { releasedSql } from "./released_sql.ts";

for (const isPrevious of [false, true]) {
  Deno.test(
    `outbox withdrawals: their content leaves the copies, and a restore sends only the others again${
      isPrevious ? " (the previous release's outbox)" : ""
    }`,
    postgres,
    outbox(async (w) => {
      const app = await w.open(), { api } = w, { secret: key } = await api.key();
      if (isPrevious) await app.run(`drop schema pylota cascade; ${await releasedSql(lastRelease([]))}`);
      await api.kv.set(["tenant_deletions_used"], "known");
      for (const tenant of ["customer_42", "leaving"]) await emit(app, null, { n: 0 }, { tenant });
      await relayAll(w, app);
      const restore = await restorePoint(api.kv);
      await emit(app, "order-1", { n: 1 }, { id: "same" });
      await relayAll(w, app);
      // The last two turns are withdrawn as a whole.
      await emit(app, "private é", { n: 2, note: "private" }, { id: "same" });
      await emit(app, null, { n: 3, note: "private" }, { tenant: "leaving" });
      await relayAll(w, app);
      const [ownerless] = await emit(app, null, { n: 4, note: "private" });
      await relayAll(w, app);

      for (
        const [method, path, body] of [
          ["POST", "/v1/tenants/customer_42/payload-erasures", { owner_id: "private é" }],
          ["DELETE", "/v1/tenants/leaving"],
          ["DELETE", `/v1/events/${ownerless!.id}/payload`],
        ] as const
      ) assert.ok((await api.call(method, path, { key, body })).status < 300, path);
      assert.deepEqual(await relayAll(w, app), []);
      const copies = JSON.stringify(await app.rows("select * from pylota.relayed"));
      assert.doesNotMatch(copies, /private|leaving/);
      const log = await Array.fromAsync(api.kv.list({ prefix: ["outbox_withdrawal"] }));
      assert.equal(log.length, 3);
      assert.doesNotMatch(JSON.stringify(log), /private|leaving|same/);

      await emit(app, "order-1", { n: 5 });
      assert.deepEqual(await relayAll(w, app), [5], "the chain of receipts goes on");
      await restore();
      assert.deepEqual(await relayAll(w, app), [1, 5]);
      assert.deepEqual(w.failures, []);
    }),
  );
}

Deno.test(
  "outbox withdrawals: many copies are searched in several turns, and none is missed",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), queue = await queueOver(await w.open(), "service");
    await app.run(`insert into pylota.relayed
      select now() - n / 7 * interval '1 ms', n, 'service', 'receipt', 'ten_1', gen_random_uuid(), 'shop', 'order', 'type',
        '{}', n::text, now(), 1 from generate_series(1, 12000) n`);
    const ids = ["1", ...Array.from({ length: 30 }, (_, i) => `${9_985 + i}`), "12000"];
    const events = ids.map((id) => ({ tenant: "ten_1", digest: digestOf("ten_1", "order", id) }));
    let before: string | null = null, turns = 0;
    do {
      await queue.take("none");
      before = await queue.withdraw({ cursor: 1, hasMore: false, tenants: [], events }, before);
    } while (++turns < 5 && before !== null);
    assert.equal(turns, 2);
    const blank = await app.rows("select ordinal from pylota.relayed where owner is null order by ordinal");
    assert.deepEqual(blank.map(({ ordinal }) => ordinal), ids);
  }),
);
