import assert from "node:assert/strict";
import { READY } from "../../../actors/delivery/transform/ready.ts";
import { MAX_ENVELOPE_BYTES } from "../../../lib/limits.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { presetSandbox } from "../../../runtimes/workers/presets/presets.ts";
import { within } from "../../support/within.ts";

Deno.test("workers: an engine that is reset while its templates rest does not hold up the next one", async () => {
  const event = JSON.stringify({ type: "a.b", data: { text: "x".repeat(500_000) } });
  const order = { code: READY.slack.code, event, maxBytes: MAX_ENVELOPE_BYTES };
  let lostTimers = 0;
  await presetSandbox({ after: () => lostTimers++, cancel() {} }).run(order, "a", "a");
  assert.equal(lostTimers, 1, "it rests");
  const { kind } = await within(
    "the next engine runs it",
    presetSandbox(realTimers).run({ ...order, event: null }, "a", "a"),
  );
  assert.equal(kind, "made");
});
