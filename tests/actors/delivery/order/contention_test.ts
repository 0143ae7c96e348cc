/** Results are recorded in few commits, and none is thrown away, while other instances write the same rows. */
import assert from "node:assert/strict";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { attempts } from "../../../support/rows.ts";
import { world } from "../../../support/world.ts";
import { ordered } from "./support.ts";

Deno.test("V1: results whose lines another instance changed meanwhile still share a commit", () =>
  world(async (w) => {
    const o = await ordered(w), other = await w.isolate();
    const owners = Array.from({ length: 16 }, (_, i) => `owner${i}-`);
    for (let sequence = 1; sequence < 4; sequence += 2) {
      const { promise: queued, resolve: record } = Promise.withResolvers<void>();
      void w.first.system.flow.recorder.between(() => queued);
      for (const owner of owners) await o.append(owner);
      for (const owner of owners) await o.append(owner, 1, { at: other });
      const linesInCommit: number[] = [];
      w.first.kv.afterCommit = (ok, keys) => {
        if (ok) linesInCommit.push(keys.filter(([family]) => family === "line").length);
      };
      record();
      await w.settle();
      assert.equal(linesInCommit[0], owners.length);
      const expected = owners.flatMap((owner) => [owner + sequence, owner + (sequence + 1)]);
      assert.deepEqual(o.arrived().sort(), expected.sort());
    }
  }, { checksPerCommit: 100 }));

Deno.test("V1: a result whose commit keeps losing is kept, and its instance takes no new job meanwhile", () =>
  world(async (w) => {
    w.expected.add("record");
    const o = await ordered(w), health = endpointKeys.health(o.id);
    await o.append("a");
    o.answers.set("a2", 500);
    w.first.kv.beforeCommit = async () => void await w.store.set(health, (await w.store.get(health)).value);
    await o.append("a");
    assert.equal((await attempts(w, o.id)).length, 1);
    await o.append("b");
    assert.deepEqual(o.arrived(), ["a1", "a2"]);
    w.first.kv.beforeCommit = null;
    await w.advance(2 * SECOND_MS);
    assert.equal((await attempts(w, o.id)).length, 3);
    assert.deepEqual(o.arrived(), ["b1"]);
  }));
