/** The fan-out on a store whose commits return the endpoints' revision. */
import assert from "node:assert/strict";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { allAttempts } from "../../support/rows.ts";
import { type World, world } from "../../support/world.ts";

/** Gives Deno KV the `peek` that it lacks. */
function addPeek({ first: { kv }, store }: World) {
  const atomic = kv.atomic;
  kv.atomic = () => {
    const operation = atomic(), commit = operation.commit;
    operation.peek = (key) => {
      operation.commit = async () => ({ peeked: (await store.get(key)).versionstamp, ...await commit() });
    };
    return operation;
  };
}

Deno.test("J1: an event reads the revision only after a change, and then reaches another instance's new endpoint", () =>
  world(async (w) => {
    addPeek(w);
    const other = await w.isolate(), tenant = await w.tenant();
    await w.endpoint(tenant, "https://hooks.example.com/old");
    const send = async () => {
      await w.advance(100);
      await w.append(tenant);
      await w.settle();
    };
    await send();
    let reads = 0;
    w.first.kv.beforeRead = (key) => void (key[0] === endpointKeys.endpointsRevision()[0] && reads++);
    await send();
    await send();
    assert.deepEqual([reads, (await allAttempts(w)).length], [0, 3]);
    await w.endpoint(tenant, "https://hooks.example.com/new", {}, other);
    await send();
    assert.deepEqual([reads, (await allAttempts(w)).length], [1, 5]);
  }));
