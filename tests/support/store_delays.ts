/**
 * Delays every Deno KV call of a test process at random, before and after the store does its work. A test that depends
 * on the order in which store calls complete then fails. `deno task test --store-delays` preloads this file.
 */
import { setImmediate, setTimeout } from "node:timers/promises";
import { seeded } from "./manual_time.ts";

/** Most delays are a few turns of the event loop, more than any test should take for quiet. Some are real time. */
const DELAYED_SHARE = 0.25, MAX_TURNS = 12;
const SLOW_SHARE = 0.005, MAX_SLOW_MS = 10;

const random = seeded(Number(Deno.env.get("TEST_SEED") ?? 1));

async function delay() {
  const drawn = random();
  if (drawn < SLOW_SHARE) await setTimeout(random() * MAX_SLOW_MS);
  else if (drawn < DELAYED_SHARE) {
    for (let turns = random() * MAX_TURNS; turns > 0; turns--) await setImmediate();
  }
}

function delayCalls(prototype: object, method: string, isStoreCall = (_: object) => true) {
  const original = Reflect.get(prototype, method);
  async function delayed(self: object, args: unknown[]) {
    await delay();
    return await original.apply(self, args).finally(delay);
  }
  Reflect.set(prototype, method, function (this: object, ...args: unknown[]) {
    return isStoreCall(this) ? delayed(this, args) : original.apply(this, args);
  });
}

const begun = new WeakSet<object>();
for (const method of ["get", "getMany"]) delayCalls(Deno.Kv.prototype, method);
delayCalls(Deno.AtomicOperation.prototype, "commit");
delayCalls(Deno.KvListIterator.prototype, "next", (list) => !begun.has(list) && Boolean(begun.add(list)));
