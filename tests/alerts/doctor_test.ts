/** The doctor's words for a check that passes, and for its summary. */
import assert from "node:assert/strict";
import { SealCheck } from "../../actors/doctor/endpoints.ts";
import { summaryLine } from "../../actors/doctor/finding.ts";
import { realRandom } from "../../lib/runtime/ports.ts";
import { makeSealer } from "../../lib/runtime/seal.ts";

Deno.test("the doctor counts in standard terms, and its check keeps the name that scripts know", () => {
  const [finding] = new SealCheck(makeSealer(new Uint8Array(32), null, realRandom), false).summary();
  assert.deepEqual([finding!.check, finding!.found], [
    "sealed values",
    "no encrypted secrets are stored yet",
  ]);
  assert.equal(summaryLine({ ok: 13, warnings: 1, failed: 0 }), "0 failed, 1 warning, 13 passed");
  assert.equal(summaryLine({ ok: 1, warnings: 0, failed: 2 }), "2 failed, 0 warnings, 1 passed");
});
