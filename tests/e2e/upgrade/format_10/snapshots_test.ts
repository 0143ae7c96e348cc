/** Each snapshot from 0.15.0 on keeps what it stored in the forms of store format 10. */
import assert from "node:assert/strict";
import { controlKeys } from "../../../../lib/store/rows/control.ts";
import { siteOf } from "../../../actors/accounts/deletion/support.ts";
import {
  GITLAB_HANDLER_URL,
  IMPORT_URL,
  sendImported,
  sendPush,
} from "../../../support/snapshots/format_10.ts";
import { answerAsReceivers, opened, releasesFrom } from "../../../support/snapshots/opened.ts";
import { World } from "../../../support/world.ts";

for (const release of releasesFrom("0.15.0")) {
  Deno.test(`upgrade from ${release}: a further provider, a timed key and a version list keep working`, () =>
    opened(release, async (kv, facts) => {
      const w = new World(kv, 1), { key, url, requestKey, event, endpoint } = facts.format10;
      w.time.now = facts.now;
      answerAsReceivers(w, facts);
      const requests = await Array.fromAsync(kv.list({ prefix: controlKeys.requests() }));
      assert.equal(requests.filter(({ key }) => typeof key[1] === "number").length, 1, "the key is timed");
      const site = await siteOf(w, await w.isolate(), key);

      assert.equal((await sendImported(site, requestKey)).event.id, event);
      assert.equal((await site.ok("GET", `/v1/events/${event}/trace`)).event.priority, "low");
      assert.deepEqual((await site.ok("GET", "/v1/payload-versions")).versions, ["v1"]);
      assert.equal((await sendPush(site, url, "push-1")).duplicate, true);
      assert.equal((await sendPush(site, url, "push-2")).duplicate, false);
      await site.ok("POST", `/v1/webhooks/${endpoint}/replay`, { event_ids: [event] });
      await w.advance(10_000);
      assert.deepEqual(w.net.to(GITLAB_HANDLER_URL).map(({ headers }) => headers["x-acme-team"]), ["core"]);
      assert.deepEqual(w.net.to(IMPORT_URL).map(({ id }) => id), [event]);
    }));
}
