/** A second rotation during an overlap, as a receiver that verifies sees it. */
import assert from "node:assert/strict";
import { Webhook } from "standardwebhooks";
import { HOUR_MS } from "../../../lib/limits.ts";
import { expecting, type Json } from "../../e2e/process/support/api.ts";
import { hosted } from "../../support/hosted.ts";

Deno.test("keep_previous replaces only the newest secret, and the previous one signs until its promised time", async () => {
  await using h = await hosted();
  const path = `/v1/webhooks/${await h.endpoint("acme")}`;
  const rotate = (body: Json, status = 200): Promise<Json> =>
    expecting(status, h.call("POST", `${path}/rotate-secret`, body));
  async function signing(...rotations: Json[]): Promise<boolean[]> {
    await h.call("POST", `${path}/test`, {});
    const { id, headers, body } = h.receiver.arrivals.at(-1)!,
      at = new Date(Number(headers["webhook-timestamp"]) * 1000);
    return rotations.map(({ secret }) =>
      headers["webhook-signature"]!.includes(new Webhook(secret).sign(id, at, body))
    );
  }
  const inUse = await rotate({ overlap_hours: 0 }),
    lost = await rotate({ keep_previous: true, overlap_hours: 2 });
  h.skippedMs += HOUR_MS;
  const next = await rotate({ keep_previous: true });
  assert.equal(next.previous_secret_expires_at, lost.previous_secret_expires_at);
  assert.deepEqual([lost.warnings, next.warnings], [undefined, undefined]);
  assert.deepEqual(await signing(inUse, lost, next), [true, false, true]);

  assert.match(JSON.stringify(await rotate({ keep_previous: true, overlap_hours: 0 }, 400)), /contradicts/);
  const kept = await rotate({ keep_previous: true, overlap_hours: 72 });
  assert.equal(kept.warnings[0].path, "overlap_hours");

  h.skippedMs += HOUR_MS;
  const afterOverlap = await rotate({ keep_previous: true });
  assert.deepEqual(await signing(inUse, kept, afterOverlap), [false, true, true]);

  const byDefault = await rotate({});
  assert.match(byDefault.warnings[0].message, /previous secret stops signing at once/);
  assert.deepEqual(await signing(kept, afterOverlap, byDefault), [false, true, true]);
});
