/** The forms of store format 9 in each snapshot that has them. */
import assert from "node:assert/strict";
import { siteOf } from "../../../actors/accounts/deletion/support.ts";
import { SECRET, stripeHeader } from "../../../routes/api/sources/support.ts";
import { FORM, HANDLER_URL, PINNED_URL, sendForm } from "../../../support/snapshots/extras.ts";
import { answerAsReceivers, opened, releasesFrom } from "../../../support/snapshots/opened.ts";
import { World } from "../../../support/world.ts";

for (const release of releasesFrom("0.13.0")) {
  Deno.test(`upgrade from ${release}: a source keeps its URL, secret and ids, and events keep their extras`, () =>
    opened(release, async (kv, facts) => {
      const w = new World(kv, 1), { key, url, delivered } = facts.extras;
      w.time.now = facts.now;
      answerAsReceivers(w, facts);
      const site = await siteOf(w, await w.isolate(), key);
      assert.equal((await sendForm(w, site, url)).duplicate, true);
      for (const [endpoint, event] of Object.entries(delivered)) {
        await site.ok("POST", `/v1/webhooks/${endpoint}/replay`, { event_ids: [event] });
      }
      await w.advance(10_000);
      const [form] = w.net.to(HANDLER_URL), [{ body, headers }] = w.net.to(PINNED_URL);
      assert.deepEqual([form.body, form.headers["stripe-signature"]], [
        FORM,
        stripeHeader(SECRET, FORM, form.at),
      ]);
      assert.deepEqual([JSON.parse(body).data, headers["x-shop"], headers["webhook-api-version"]], [
        1,
        "7",
        "v1",
      ]);
    }));
}
