/** Rotations during an overlap, as a receiver that verifies sees it. */
import assert from "node:assert/strict";
import { Webhook } from "standardwebhooks";
import {
  MAX_PREVIOUS_SECRETS,
  rotateSecret,
} from "../../../actors/accounts/endpoints/credentials/rotation.ts";
import { HOUR_MS } from "../../../lib/limits.ts";
import { expecting, type Json } from "../../e2e/process/support/api.ts";
import { hosted } from "../../support/hosted.ts";
import { world } from "../../support/world.ts";

Deno.test("each rotated secret signs until its own expiry, and an overlap of 0 ends them all", async () => {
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
  const first = await rotate({ overlap_hours: 0 }), second = await rotate({ overlap_hours: 4 });
  const third = await rotate({ overlap_hours: 1 }), fourth = await rotate({ overlap_hours: 2 });
  assert.deepEqual(
    fourth.older_secret_expiries,
    [third, second].map((one) => one.previous_secret_expires_at),
  );
  assert.equal(fourth.warnings, undefined);
  const all = [first, second, third, fourth];
  assert.deepEqual(await signing(...all), [true, true, true, true]);
  h.skippedMs += HOUR_MS;
  assert.deepEqual(await signing(...all), [true, false, true, true]);
  h.skippedMs += HOUR_MS;
  assert.deepEqual(await signing(...all), [true, false, false, true]);
  assert.equal(
    (await h.call("GET", path)).body.previous_secret_expires_at,
    second.previous_secret_expires_at,
  );

  for (let previous = 1; previous < MAX_PREVIOUS_SECRETS; previous++) all.push(await rotate({}));
  assert.match((await rotate({}, 409)).error.message, /10 previous secrets are still signing/);
  assert.equal((await signing(...all)).filter(Boolean).length, MAX_PREVIOUS_SECRETS + 1);
  const last = await rotate({ overlap_hours: 0 });
  assert.deepEqual(await signing(...all, last), [...all.map(() => false), true]);
});

Deno.test("U1: a third secret waits for format 11, because an earlier release would not end it", () =>
  world(async (w) => {
    const { id } = await w.endpoint(await w.tenant(), "https://hooks.example.com/");
    const rotate = (hours: number) =>
      w.done(rotateSecret({ ...w.first.system, schema: { version: 10 } }, id, hours, null));
    await rotate(24);
    await assert.rejects(rotate(24), { status: 409 });
    await rotate(0);
  }));
