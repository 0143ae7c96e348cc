/** The stores that need nothing installed. The simulated one is among them, so that simulations tell the truth about the real ones. */
import type { Timers } from "../../../lib/runtime/ports.ts";
import { openStore } from "../../support/deno_store.ts";
import { SimStore } from "../../sim/store.ts";
import { calmKv } from "../../support/sim_kv.ts";
import { overUrl } from "./conformance/over_url.ts";
import { type Subject, testConformance } from "./kv_conformance.ts";
import { sized } from "../../support/sizes.ts";

const ALL = { checks: 100, mutations: 1_000 };
const atOnce: Timers = { after: (_, run) => (queueMicrotask(run), 0 as never), cancel() {} };

const STORES: Subject[] = [
  {
    name: "the simulated store",
    runs: sized(30, 150),
    takes: ALL,
    queue: true,
    open: async () => ({ kv: calmKv(new SimStore(), atOnce) }),
  },
  {
    name: "memory",
    runs: sized(5, 20),
    takes: ALL,
    queue: true,
    embedded: true,
    open: () => openStore(":memory:"),
  },
  {
    name: "a file",
    runs: sized(10, 50),
    takes: ALL,
    queue: true,
    embedded: true,
    open: (file) => openStore(file),
  },
  {
    name: "KV Connect",
    runs: sized(10, 50),
    takes: { checks: 99, mutations: 999 },
    queue: false,
    remote: true,
    open: overUrl("memory"),
  },
];

for (const store of STORES) testConformance(store);
