/** The check for stuck background tasks. Each instance lists its own in its heartbeat. */
import { describeStuck, type StuckTask } from "../../lib/runtime/background/runner.ts";
import type { KvEntry } from "../../lib/store/kv.ts";
import type { Heartbeat } from "../../lib/store/rows/jobs.ts";
import { failed, type Finding, ok } from "./finding.ts";

const CHECK = "background tasks";
const FIX = "Look for pipeline_fault and store_away in the log of the instance that logs task_stuck. " +
  "If the store works, restart that instance: its unfinished work is in the store.";

/** @param own the instance that runs the check. Its heartbeat may be what is stuck, so it is asked directly. */
export function checkBackground(
  heartbeats: readonly KvEntry<Heartbeat>[],
  own?: { instance: string; stuck: StuckTask[] },
): Finding[] {
  const byInstance = new Map(heartbeats.map(({ key, value }) => [String(key[1]), value.stuck ?? []]));
  if (own !== undefined) byInstance.set(own.instance, own.stuck);
  const findings = [...byInstance].flatMap(([instance, stuck]) =>
    stuck.map((task) => failed(CHECK, `${describeStuck(task)} on instance ${instance}`, FIX))
  );
  return findings.length === 0 && byInstance.size > 0 ? [ok(CHECK, "none is stuck")] : findings;
}
