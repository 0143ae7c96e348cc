import assert from "node:assert/strict";
import { Gate } from "../../../../actors/delivery/order/gate.ts";
import { lineOf } from "../../../../actors/delivery/order/line.ts";
import { orderKeys } from "../../../../lib/store/rows/order.ts";

const row = { id: "whk_1", ordering: "owner", order: 1, deleted_at: null };
const delivery = (seq: number) => ({
  item: { line: { order: 1, owner: "cart", seq, turn: 0 } },
  target: { row, generation: 0 },
  claim: { job: { kind: "fanout" }, opening: true },
  state: null,
});

for (const line of ["resting", "in use", "being read"]) {
  Deno.test(`Q1: after a failover the gate does not trust a line that was ${line}`, async () => {
    using kv = await Deno.openKv(":memory:");
    let failOver;
    const passed = [], [first, second] = [delivery(2), delivery(2)];
    const gate = new Gate({
      kv: Object.assign(kv, { onFailover: (listener) => failOver = listener }),
      memory: { enter() {}, leave() {} },
      pass: (one) => passed.push(one),
      record: assert.fail,
      opening: () => [second.claim],
    });
    const key = orderKeys.line(lineOf(row.id, first.item.line));
    await kv.set(key, { from: 1, seen: 1, turn: 1 });
    const reading = gate.read([first]);
    if (line === "being read") failOver();
    await reading;
    if (line === "resting") gate.recorded([first]);
    await kv.set(key, { from: 1, seen: 0, turn: 0 });
    if (line !== "being read") failOver();
    if (line !== "resting") gate.recorded([first]);
    await gate.read([second]);
    gate.enter(second);
    assert.deepEqual([passed, gate.waiting], [[], 1]);
  });
}
