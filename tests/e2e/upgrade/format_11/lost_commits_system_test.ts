/** Release 0.15.0 would wait for the sequences that an owner has skipped, so it never meets a jump. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { FORMAT_11 } from "../../../../lib/store/versions/formats.ts";
import { Site } from "../../../actors/promotion/support.ts";
import { checkoutOf } from "../../../support/checkouts.ts";
import { hosted } from "../../../support/hosted.ts";
import { PgServer, whyNoPostgres } from "../../../support/postgres.ts";
import { RELEASES } from "../../../support/releases.ts";
import { eventually } from "../../../support/within.ts";
import { makeApi } from "../../process/support/api.ts";
import { makePlace, run, startService } from "../../process/support/process.ts";
import { startReceiver } from "../../process/support/receiver.ts";

const release = async () => ({ root: await checkoutOf(RELEASES["0.15.0"]) });

Deno.test(
  "U1, O2: after a failover beside 0.15.0, ordered events arrive, and sequences jump once it has gone",
  { ignore: whyNoPostgres !== null },
  async () => {
    await using primary = await PgServer.start();
    await using receiver = startReceiver();
    await using place = await makePlace({ PM_STORE: primary.url(), PM_ALLOWED_TARGETS: receiver.target });
    await using old = await startService(place.env, await release());
    const { PM_PORT: _, ...shared } = place.env;
    await using h = await hosted({ ...shared, PM_DELIVERIES: "off" });
    await h.endpoint("shop", { url: receiver.url("/shop"), ordering: "owner" });
    const send = (owner, event_id) =>
      eventually(`${event_id} is accepted`, async () => {
        const event = { tenant: "shop", type: "order.paid", data: {}, owner, event_id };
        return (await h.call("POST", "/v1/events", event)).body.event;
      });
    const arrival = ({ id }) =>
      eventually(`${id} arrives`, () => receiver.accepted().some((one) => one.id === id));
    for (const owner of ["busy", "quiet"]) await arrival(await send(owner, `${owner}-kept`));
    await using standby = await primary.standby();
    await standby.stop();
    const lost = await send("quiet", "lost");

    await primary.stop("immediate");
    await Object.assign(standby, { port: primary.port }).go();
    await standby.promote();
    await arrival(await send("busy", "beside"));

    assert.equal((await old.end("SIGTERM")).code, 0, old.output);
    await h.service.system.schema.raise();
    assert.equal(h.service.system.schema.storedVersion, FORMAT_11);
    h.skippedMs += 2 * MINUTE_MS;
    const later = await send("quiet", "later");
    assert.ok(later.sequence > lost.sequence);
    await h.stop();
    h.env.PM_DELIVERIES = "on";
    await h.start();
    await arrival(later);
    await h.stop();
  },
);

Deno.test("U1, O2: a store of 0.15.0 jumps once it is held or promoted, unless 0.15.0 runs there", async () => {
  await using site = new Site();
  await using place = await makePlace({ ...site.env, PM_STORE: site.path("live"), PM_FIRST_KEY: site.key });
  const event = { tenant: "shop", type: "order.paid", data: {}, owner: "cart" };
  const call = makeApi(place.env.PM_PORT, site.key);
  await using old = await startService({ ...place.env, PM_UNKNOWN_TYPES: "register" }, await release());
  await call("PUT", "/v1/tenants/shop", {});
  await call("POST", "/v1/events", event);
  for (const name of ["held", "copy", "rolled-back"]) await site.backUp(name);
  const lost = (await call("POST", "/v1/events", event)).body.event.sequence;
  assert.equal(lost, 2);
  await old.end("SIGTERM");

  await Deno.copyFile(site.path("live"), site.path("unheld"));
  const { notices } = await site.promote(["--from", site.path("live")]);
  assert.match(notices.join(), /live\.db is held, but the earlier release that wrote it ignores that/);
  assert.equal((await site.promote(["--yes"], { PM_STORE: site.path("unheld") })).error, undefined);
  for (const name of ["held", "unheld"]) {
    const { stop } = await site.start(name, { PM_DELIVERIES: "off" });
    assert.ok((await site.send("later", { owner: "cart" })).event.sequence > lost + 1, name);
    await stop();
    const refused = await run("start", { ...place.env, PM_STORE: site.path(name) }, [], await release());
    assert.match(refused.stdout + refused.stderr, /it has version 11/, name);
  }

  await using _running = await startService(
    { ...place.env, PM_STORE: site.path("rolled-back") },
    await release(),
  );
  const beside = await site.start("rolled-back");
  assert.equal((await site.send("beside", { owner: "cart" })).event.sequence, lost);
  assert.equal(beside.service.system.schema.storedVersion, FORMAT_11 - 1);
});
