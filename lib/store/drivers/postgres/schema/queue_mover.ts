/**
 * Moves the queue of an older store into its own table, in the background. Each batch is one transaction that also
 * stores the progress, so any number of instances may take part, and any of them may die.
 */
import { MINUTE_MS, SECOND_MS } from "../../../../limits.ts";
import type { Pool } from "../pool.ts";
import { Repeater, type RepeaterPorts } from "../../repeater.ts";
import { STATEMENT_MS } from "../statements.ts";
import type { Layout } from "./layout.ts";

/** By then the server has ended every statement that began with the commit function of `rows.sql`. */
const SETTLE_MS = STATEMENT_MS + SECOND_MS;
/** Commits wait for a batch, so the mover rests this many times as long as the batch took. */
const REST_FACTOR = 4;

export interface QueueMoverDeps {
  layout: Layout;
  writers: Pool;
  /** Tries again to add the table. */
  migrate(): Promise<void>;
}

export function startQueueMover(
  { layout, writers, migrate }: QueueMoverDeps,
  ports: RepeaterPorts,
): Repeater {
  let isSettled = false;
  return new Repeater(ports, layout.state === "moving" ? 0 : MINUTE_MS, SETTLE_MS, async () => {
    if (layout.state === "single") {
      isSettled = false;
      await migrate();
      layout.update(await writers.call("layout", []));
    }
    if (layout.state !== "moving") return MINUTE_MS; // a failover may take the store back
    if (!isSettled) {
      isSettled = true;
      return SETTLE_MS;
    }
    const began = ports.clock();
    const [moved] = await writers.call("move_queue", []);
    const tookMs = ports.clock() - began;
    layout.update(await writers.call("layout", []));
    return moved![0] === 1 ? REST_FACTOR * tookMs : SECOND_MS;
  });
}
