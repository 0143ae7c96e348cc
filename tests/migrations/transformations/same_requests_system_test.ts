/** A rewritten transformation sends what release 0.15.0 sent for the old code, here and on that release (U1). */
import assert from "node:assert/strict";
import type { Made } from "../../../actors/delivery/transform/made.ts";
import { runCodeNow } from "../../../actors/delivery/transform/output.ts";
import { RELEASES } from "../../support/releases.ts";
import { EARLIER_TEMPLATES } from "../../../migrations/transformations/earlier_templates.ts";
import { rewriteTransformation } from "../../../migrations/transformations/rewrite.ts";
import { checkoutOf } from "../../support/checkouts.ts";
import { presetsOnly } from "../../support/presets_only.ts";
import { patientSandbox } from "../../support/sandbox.ts";
import { EVENTS, OLD_CODES, OLD_CODES_WITH_TYPES } from "./old_codes.ts";

const ENDPOINT = { id: "whk_1", tenant_id: "ten_1", url: "https://example.com/in" };

/** An error's text may name another line. */
const requestOf = (made: Made): unknown =>
  "error" in made ? "error" : "body" in made ? { ...made, body: new TextDecoder().decode(made.body) } : made;

Deno.test("migration: old transformations send what they sent before", async () => {
  const root = await checkoutOf(RELEASES["0.15.0"]!);
  const released = await import(`file://${root}actors/delivery/transform/output.ts`);
  const { patientSandbox: releasedSandbox } = await import(`file://${root}tests/support/sandbox.ts`);
  const cases = [
    ...OLD_CODES.flatMap((code) => EVENTS.map((event) => ({ code, event }))),
    ...OLD_CODES_WITH_TYPES.map((code) => ({ code, event: EVENTS[0]! })),
  ];
  let sent = 0;
  for (const { code, event } of cases) {
    const rewritten = rewriteTransformation(code), envelope = new TextEncoder().encode(event);
    for (const body of event === EVENTS[0] ? [undefined, "data"] : [undefined]) {
      const run = { endpoint: { ...ENDPOINT, body }, envelope, code: rewritten };
      const expected = requestOf(await released.runCodeNow(releasedSandbox, { ...run, code, lenient: true }));
      const results = {
        "this release": await runCodeNow(patientSandbox, run),
        // The migration leaves the row without `strict`.
        "release 0.15.0": await released.runCodeNow(releasedSandbox, { ...run, lenient: true }),
        ...Object.values(EARLIER_TEMPLATES).includes(code) && { Workers: await runCodeNow(presetsOnly, run) },
      };
      for (const [where, made] of Object.entries(results)) {
        assert.deepEqual(
          requestOf(made),
          expected,
          `${where}, body ${body}:\n${code}\n${event}\n${made.error}`,
        );
      }
      if (expected !== "error") sent++;
    }
  }
  assert.ok(sent > cases.length, `only ${sent} cases send something`);
});
