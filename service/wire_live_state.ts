/** Finds out at the start whether the store is the live one, with the log lines of that. */
import { LiveState } from "../lib/store/live/live_state.ts";
import { environmentOf } from "../lib/store/live/recognise.ts";
import type { Foundation } from "./wire_system.ts";

/** A held store runs with its deliveries off. A failure closes the store. */
export async function withLiveState(
  foundation: Foundation,
): Promise<Foundation & { liveState: LiveState }> {
  const { config, opened: { kv }, now, schema, telemetry: { log } } = foundation;
  const jumped = (): void => log.warn("sequences_jumped", { reason: "failover" });
  const liveState = new LiveState({ kv, now, environment: environmentOf(config), jumped });
  await liveState.refresh(schema.entry).catch((error) => {
    kv.close();
    throw error;
  });
  schema.onChange = () => liveState.reread();
  if (liveState.hold === null) return { ...foundation, liveState };
  log.error("store_held", { reason: liveState.hold.reason, fix: "run_store_promote" });
  return {
    ...foundation,
    liveState,
    config: { ...config, pipeline: { ...config.pipeline, deliveries: false } },
  };
}
