/** Retention in a store with many pages of endpoints. */
import assert from "node:assert/strict";
import { retain } from "../../../../actors/delivery/retention/retain.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { attempts } from "../../../support/rows.ts";
import { world } from "../../../support/world.ts";
import { fullSizeTest } from "../../../support/sizes.ts";

const URL = "https://hooks.example.com/in";

fullSizeTest(
  "retention: a platform endpoint is swept after the endpoints of more than 1,000 tenants",
  () =>
    world(async (w) => {
      const row = await w.endpoint(await w.tenant(), URL);
      for (let n = 0; n < 1_002; n++) { // bare rows, which is all that retention reads
        const id = w.first.ids.next("endpoint");
        await w.store.atomic().set(endpointKeys.endpoint(id), {
          ...row,
          id,
          tenant_id: w.first.ids.next("tenant"),
        }).commit();
      }
      const { id } = await w.endpoint(null, URL);
      await w.done(w.first.system.deliveries.test(id));
      assert.equal((await attempts(w, id)).length, 1);
      await w.jump(32 * DAY_MS);
      await w.done(retain(w.first.system));
      assert.deepEqual(await attempts(w, id), []);
    }),
);
