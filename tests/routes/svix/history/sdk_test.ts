/** Three versions of Svix's SDK read one application's past. Each encodes queries in its own way. */
import assert from "node:assert/strict";
import { Svix as Svix145 } from "svix-1.45";
import { Svix as Svix199 } from "svix-1.99";
import { Svix as Svix2 } from "svix-2";
import type { Json } from "../../api/support.ts";
import { listen } from "../support/api.ts";
import { idsOf, responseWith, scene } from "./scene.ts";

for (const [version, Svix] of Object.entries({ "1.45": Svix145, "1.99": Svix199, "2.12": Svix2 })) {
  Deno.test(
    `svix ${version} lists, resends, recovers and expunges`,
    scene(async (s) => {
      await using server = listen(s.api);
      const { message, messageAttempt, endpoint, backgroundTask }: Json = new Svix(s.token, server);
      const app = s.tenant.id, { id: ep, url } = await s.endpoint("a"), since = new Date(s.w.now());
      s.w.net.at(url, (_, nth) => nth === 1 ? responseWith(500, "down") : 200);
      const [a] = await s.send([{ type: "a.x", data: { n: 1 } }]);
      const [b] = await s.send([{ type: "b.x" }, { type: "c.x" }]);
      const filter = { eventTypes: ["a.x", "b.x"], after: since, withContent: true };

      const page = await message.list(app, { ...filter, limit: 1 });
      const rest = await message.list(app, { ...filter, iterator: page.iterator });
      assert.deepEqual([idsOf(page.data), page.done, idsOf(rest.data), rest.done], [[a], false, [b], true]);
      assert.deepEqual((await message.get(app, a, { withContent: true })).payload, { n: 1 });

      const failures = await messageAttempt.listByEndpoint(app, ep, { ...filter, statusCodeClass: 500 });
      const [failure] = failures.data;
      assert.deepEqual([failures.data.length, failure.status, failure.response], [1, 2, "down"]);
      assert.deepEqual(idsOf((await messageAttempt.listByMsg(app, a, { status: 2 })).data), [failure.id]);
      assert.deepEqual((await messageAttempt.get(app, a, failure.id)).timestamp, failure.timestamp);
      assert.deepEqual(idsOf((await messageAttempt.listAttemptedMessages(app, ep, { status: 3 })).data), [a]);
      const [destination] = (await messageAttempt.listAttemptedDestinations(app, a)).data;
      assert.deepEqual([destination.id, destination.status], [failure.endpointId, 3]);
      assert.ok(destination.nextAttempt > failure.timestamp);

      const task = await endpoint.recover(app, ep, { since });
      await messageAttempt.resend(app, b, ep);
      await s.w.advance(3_000);
      const { success, fail, sending } = await endpoint.getStats(app, ep);
      assert.deepEqual([success, fail, sending], [4, 1, 0]);
      if (version !== "1.45") assert.equal((await backgroundTask.get(task.id)).status, "finished");

      await messageAttempt.expungeContent(app, a, failure.id);
      await message.expungeContent(app, a);
      assert.deepEqual((await message.get(app, a, { withContent: true })).payload, { expired: true });
    }),
  );
}
