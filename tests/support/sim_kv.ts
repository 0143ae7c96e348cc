/** A handle on the simulated store that has no faults and no latency. */
import type { Timers } from "../../lib/runtime/ports.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { Bells } from "../sim/bells.ts";
import { SimKv } from "../sim/kv.ts";
import { Rng } from "../sim/rng.ts";
import type { SimStore } from "../sim/store.ts";

export function calmKv(store: SimStore, timers: Timers): Kv {
  const rng = new Rng(1), fault = () => null;
  const bells = new Bells({ timers, rng, fault, rang() {} });
  store.watch = ({ messages }) => bells.add(messages);
  return new SimKv({ store, timers, rng, bells, fault, clock: () => 0, latencyMs: 0, died() {} }).port;
}
