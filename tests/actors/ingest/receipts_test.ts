/** A store may lose its last commits at any moment of a relay's turn. No receipt hides that, and no event overtakes. */
import assert from "node:assert/strict";
import { makeRelayedEvents } from "../../../actors/ingest/relayed_events.ts";
import { StaleReceipt } from "../../../actors/outbox/relay/service.ts";
import { type Json, refusal } from "../../../cli/api.ts";
import { RemoteService } from "../../../cli/remote_service.ts";
import { limiterOf } from "../../../routes/app.ts";
import { type Api, withApi } from "../../routes/api/support.ts";
import { events } from "../../support/rows.ts";
import { restorePoint } from "./restore_point.ts";

type Send = (after: string | null, first: number, count?: number) => Promise<string | null>;

/** Sends numbered events of one owner as `pylota-webhooks relay` does, and returns their receipt. */
async function relayTo(api: Api): Promise<Send> {
  const { secret: key } = await api.key();
  await api.call("PUT", "/v1/event-types/order.paid", { key, body: { schema: true, example: 1 } });
  const call = async (method: string, path: string, text: unknown): Promise<Json> => {
    const response = await api.call(method, path, { key, body: JSON.parse(text as string) });
    if (response.status !== 200) throw refusal(response, response.text, "");
    return response.body;
  };
  const remote = new RemoteService({ call });
  return async (after, first, count = 1) => {
    const event = { tenant: "customer_42", owner: "order-1", type: "order.paid", data: {} };
    const texts = Array.from(
      { length: count },
      (_, i) => JSON.stringify({ ...event, event_id: `e${first + i}` }),
    );
    let receipt: string | null = null;
    await remote.send(texts, { after, issued: ({ id }) => receipt = id });
    return receipt;
  };
}

const stored = async (api: Api): Promise<number> => (await events(api.kv)).length;

/** The test can have `lose` run just before the nth commit from now. */
function withLoss(
  body: (api: Api, beforeCommit: (nth: number, lose: () => Promise<void>) => void) => Promise<void>,
): () => Promise<void> {
  let plan = { nth: 0, lose: (): Promise<void> => Promise.resolve() };
  function wrap(kv: Deno.Kv): Deno.Kv {
    const atomic = kv.atomic.bind(kv);
    kv.atomic = () => {
      const operation = atomic(), commit = operation.commit.bind(operation);
      operation.commit = async () => {
        if (--plan.nth === 0) await plan.lose();
        return await commit();
      };
      return operation;
    };
    return kv;
  }
  return withApi((api) => body(api, (nth, lose) => plan = { nth, lose }), { wrap });
}

Deno.test(
  "receipts: a turn that is under way stores nothing behind events that were lost",
  withLoss(async (api, beforeCommit) => {
    const send = await relayTo(api), first = await send(null, 1), restore = await restorePoint(api.kv);
    const second = await send(first, 2);
    beforeCommit(1, restore);
    await assert.rejects(send(second, 3), StaleReceipt);
    assert.equal(await stored(api), 1);
  }),
);

for (const [next, count] of [["its receipt", 1], ["its owner's later events", 101]] as const) {
  Deno.test(
    `receipts: a turn fails if its first commit is lost before that of ${next}`,
    withLoss(async (api, beforeCommit) => {
      const send = await relayTo(api), first = await send(null, 1);
      beforeCommit(2, await restorePoint(api.kv));
      await assert.rejects(send(first, 2, count), StaleReceipt);
      assert.equal(await stored(api), 1);
      assert.ok(await send(first, 2, count));
      assert.equal(await stored(api), 1 + count);
    }),
  );
}

for (const next of ["its receipt", "its owner's next event"]) {
  Deno.test(
    `receipts: an extended turn fails if its first event is lost before ${next}`,
    withApi(async (api) => {
      const first = await (await relayTo(api))(null, 1), restore = await restorePoint(api.kv);
      const relay = makeRelayedEvents(api.services, limiterOf(api.services));
      let continues;
      const send = (event_id, owner) =>
        relay([JSON.stringify({ tenant: "customer_42", owner, type: "order.paid", data: {}, event_id })], {
          after: first,
          issued: assert.fail,
          deferred: (receipt) => continues = receipt,
          continues,
        });
      await send("e2", "order-1");
      await restore();
      await send("e3", "order-2");
      await assert.rejects(next === "its receipt" ? continues.issue() : send("e4", "order-1"), StaleReceipt);
      assert.equal(await stored(api), 2);
    }),
  );
}

Deno.test(
  "receipts: either receipt of a repeated turn continues the chain, and a relay that fell behind is refused",
  withApi(async (api) => {
    const send = await relayTo(api), first = await send(null, 1), second = await send(first, 2);
    await send(first, 2);
    await send(second, 3);
    await assert.rejects(send(first, 2), StaleReceipt);
    assert.equal(await stored(api), 3);
  }),
);
