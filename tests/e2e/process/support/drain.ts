/** Waits for a backlog, however long that takes on a busy machine. */
import { eventually, PATIENCE_MS, pause } from "../../../support/within.ts";

/** A look reads all that has arrived. More looks would take the processor from the service. */
const LOOK_MS = 200;

/** Ends when nothing is left, or nothing has gone for `PATIENCE_MS`. The caller's check then names what is left. */
export async function drain(left: () => number): Promise<void> {
  for (let before = left(); before > 0; before = left()) {
    const shrinks = eventually(
      "the backlog shrinks",
      () => left() < before,
      PATIENCE_MS,
      () => pause(LOOK_MS),
    );
    if (!await shrinks.catch(() => false)) return;
  }
}
