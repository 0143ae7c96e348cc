/** T2 on generated receivers. `deno task sim --receivers 2000` checks the same of every seed. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { judge } from "../receivers/judge.ts";
import { plainModel } from "../receivers/plain.ts";

const slowly = { responseTime: { kind: "constant", ms: 8_000 }, owners: 1 };
const limited = { capacity: { kind: "bucket", perSecond: 2, burst: 1 } };

for (
  const [what, model, wasDegraded] of [
    ["one owner's events wait for a slow receiver", plainModel(100, slowly), "delayed"],
    [
      "a burst meets a rate limit, and nothing follows it",
      plainModel(80, { ...limited, errors: { share: 0.3, failure: 500 } }, (n) => ({ at: 700 * n })),
      "degraded",
    ],
  ]
) {
  Deno.test(`T2: an endpoint is degraded, and then healthy again, if ${what}`, async () => {
    let was = false;
    const { faults } = await judge(model, ({ cluster: { clock, store }, endpoints }) => {
      const look = () =>
        clock.after(MINUTE_MS / 4, () => {
          was ||= wasDegraded in store.value(endpointKeys.endpoint(endpoints[0].id));
          look();
        });
      look();
    });
    assert.deepEqual([was, faults], [true, []]);
  });
}
