/** A share of failures in a burst, after which no further event shows whether the receiver is well. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { HOOK } from "../../alerts/support.ts";
import { GOOD, shop } from "./support.ts";

for (
  const [retries, status, told] of [[200, "healthy", ["degraded", "recovered"]], [422, "degraded", [
    "degraded",
  ]]]
) {
  Deno.test(
    `an idle endpoint whose failed share gets ${retries} at its retries is ${status}`,
    shop(async (e, { w, mail }) => {
      for (let i = 0; i < 42; i++) {
        w.net.at(HOOK, i % 3 === 2 ? 422 : 200);
        await e.send([GOOD]);
      }
      await e.reviewed();
      assert.equal(await e.status(), "degraded");
      const sent = new Set(w.net.to(HOOK).map(({ body }) => body));
      w.net.at(HOOK, ({ body }) => sent.has(body) ? retries : 200);
      await w.advance(MINUTE_MS);
      await e.send([GOOD]);
      await w.jump(MINUTE_MS);
      await e.send([GOOD]); // A catch-up has followed the first success.
      await w.jump(8 * MINUTE_MS);
      await w.done(w.first.system.incidents.sweep());
      await e.reviewed();
      assert.deepEqual([await e.status(), mail.alerts()], [status, told]);
    }, [30, 7_200]),
  );
}
