/** How long requests are held while the server accepts connections. */
import assert from "node:assert/strict";
import {
  AcceptPriority,
  MAX_HOLD_MS,
  MAX_HOLD_TURNS,
} from "../../../runtimes/shared/server/accept_priority.ts";
import { turn } from "../../support/within.ts";

const CASES = [
  { why: "with the first turn that brings no connection", connections: 5, turnMs: 0, turns: 6 },
  { why: "during a flood of connections", connections: Infinity, turnMs: 0, turns: MAX_HOLD_TURNS },
  { why: "when other work keeps the turns long", connections: Infinity, turnMs: MAX_HOLD_MS / 2, turns: 2 },
];

for (const { why, connections, turnMs, turns } of CASES) {
  Deno.test(`connections: a hold on requests ends ${why}`, async () => {
    let passed = 0, endTurn = () => {};
    const priority = new AcceptPriority({ clock: () => passed * turnMs, afterTurn: (run) => endTurn = run });
    do {
      if (passed < connections) priority.accepted();
      passed++;
      endTurn();
      await turn();
    } while (priority.hold !== null && passed <= MAX_HOLD_TURNS);
    assert.equal(passed, turns);
  });
}
