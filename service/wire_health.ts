/** Joins what the driver, the write probe and the heartbeat know of the store into one state, for `/metrics`. */
import type { Opened } from "../lib/store/drivers/driver.ts";
import type { Away } from "../lib/store/faults/away.ts";
import type { StoreHealth } from "../lib/store/faults/outage.ts";
import type { WiredSystem } from "./wire_system.ts";

export interface HealthParts extends Pick<WiredSystem, "system" | "writeProbe"> {
  away: Away;
}

export function wireStoreHealth(opened: Opened, { away, writeProbe, system }: HealthParts): StoreHealth {
  return {
    fault: () => away.fault ?? writeProbe.fault ?? system.storeFault(),
    missingConnections: () => opened.missingConnections?.() ?? 0,
  };
}
