/** From here on, the service sets aside and logs the damaged rows that it reads (K3). */
import { Quarantine } from "../lib/store/damage/quarantine.ts";
import type { Damage } from "../lib/store/rows/jobs.ts";
import type { Foundation } from "./wire_system.ts";

type Listener = (damage: Damage) => void;

/** @returns the function that sets the listener, because a start reads rows before the system exists */
export function wireQuarantine(
  { opened, now, telemetry: { log } }: Foundation,
): (listener: Listener) => void {
  let listener: Listener | undefined;
  opened.rowGuard.handler = new Quarantine({
    kv: opened.kv,
    now,
    reported({ id, damage }) {
      // A key may hold an application's own ids, so only the dead letter has all of it (P1).
      log.error("row_damaged", { dead_letter_id: id, kind: String(damage.key[0]), result: damage.state });
      listener?.(damage);
    },
  });
  return (given) => void (listener = given);
}
