/** T2 on a generated receiver. `deno task sim --receivers 2000` checks the same of every seed. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { judge } from "../receivers/judge.ts";
import { plainModel } from "../receivers/plain.ts";

Deno.test("T2: an endpoint is degraded, and then healthy again, if one owner's events wait for a slow receiver", async () => {
  const model = plainModel(100, { responseTime: { kind: "constant", ms: 8_000 }, owners: 1 }),
    causes = new Set();
  const { faults } = await judge(model, ({ cluster: { clock, store }, endpoints }) => {
    const look = () =>
      clock.after(
        MINUTE_MS,
        () => (causes.add(store.value(endpointKeys.endpoint(endpoints[0].id)).delayed?.cause), look()),
      );
    look();
  });
  assert.deepEqual([[...causes], faults], [[undefined, "slow"], []]);
});
