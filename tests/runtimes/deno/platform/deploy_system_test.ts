/**
 * The service on Deno Deploy, where an instance ends soon after its last answer and only the cron wakes it by
 * itself. A receiver on this machine is one that production refuses, so these run with `PM_ENV=local`;
 * `production_test.ts` has production.
 */
import assert from "node:assert/strict";
import { DEPLOY_STOP_MS } from "../../../../runtimes/deno/host.ts";
import { startReceiver } from "../../../e2e/process/support/receiver.ts";
import { checkAttempts, jobRows } from "../../../e2e/process/support/store.ts";
import type { Platform } from "../../../support/platform/platform.ts";
import { eventually, PATIENCE_MS, pause, within } from "../../../support/within.ts";
import { deploy, type Deployed } from "./deployed.ts";
import { ARRIVES_MS, checkEvents, eventOf } from "./world.ts";
import { STOP_MS } from "../../../support/platform/instance.ts";

/** Runs the cron until `done`, three seconds between two runs, and nothing else. */
const cronUntil = (platform: Platform, what: string, done: () => boolean) =>
  eventually(what, async () => (await platform.cron(), done()), ARRIVES_MS, () => pause(3_000));

/** Appends an event, and keeps the instance that takes it until the test ends it. */
async function appendAndStay({ platform, tenant }: Deployed): Promise<string> {
  const { idleMs } = platform;
  platform.idleMs = PATIENCE_MS;
  const event = await eventOf(tenant.append("1"));
  platform.idleMs = idleMs;
  return event;
}

Deno.test("deploy: retries come when the cron alone wakes the application", async () => {
  let tries = 0;
  await using receiver = startReceiver(() => ++tries <= 2 ? 503 : 204);
  await using app = await deploy(receiver, { PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCALE: "0.05" });
  const event = await appendAndStay(app);
  await eventually("the first attempt fails", () => tries > 0);
  await app.platform.instances.at(-1)!.stop();
  assert.ok(tries < 3, "work is left");
  await cronUntil(app.platform, "the third attempt succeeds", () => tries === 3);
  await checkEvents(app.tenant, new Map([["1", event]]));
});

Deno.test("deploy: killed right after each answer, every event arrives with the next runs of the cron", async () => {
  const cutOff = Promise.withResolvers<number>();
  let killed = false;
  await using receiver = startReceiver(() => killed ? 204 : cutOff.promise);
  await using app = await deploy(receiver, { PM_ALLOWED_TARGETS: receiver.target });
  const events = new Map<string, string>();
  for (const n of ["1", "2", "3"]) {
    events.set(n, await eventOf(app.tenant.append(n)));
    await app.platform.kill();
  }
  killed = true;
  cutOff.resolve(503); // to attempts that were under way
  const arrived = () => new Set(receiver.accepted("/in").map(({ id }) => id)).size;
  await cronUntil(app.platform, "all arrive", () => arrived() === events.size);
  await checkEvents(app.tenant, events);
  await checkAttempts(app.store.url);
});

Deno.test("deploy: an instance that is told to end while a receiver hangs ends in time, and the next goes on", async () => {
  const hanging = Promise.withResolvers<number>();
  let asked = false, answers = false;
  await using receiver = startReceiver(() => (asked = true, answers ? 204 : hanging.promise));
  await using app = await deploy(receiver, { PM_ALLOWED_TARGETS: receiver.target });
  const event = await appendAndStay(app), instance = app.platform.instances.at(-1)!;
  await eventually("the receiver is asked", () => asked);
  assert.ok(DEPLOY_STOP_MS < STOP_MS, "the stop's deadline comes before the platform's SIGKILL");
  instance.leave();
  const { code, stdout } = await instance.process.end("SIGINT");
  assert.equal(code, 0);
  assert.match(stdout, /"event":"stopped"/, "a stop that overruns its deadline is cut off without this line");
  assert.equal(await checkAttempts(app.store.url), 0, "it did not wait for the attempt to time out");
  answers = true;
  hanging.resolve(503);
  await cronUntil(app.platform, "the event arrives", () => receiver.accepted("/in").length > 0);
  await checkEvents(app.tenant, new Map([["1", event]]));
});

Deno.test("deploy: a run of the cron lasts until what is under way is recorded", async () => {
  const slow = Promise.withResolvers<number>();
  let asked = false;
  await using receiver = startReceiver(() => (asked = true, slow.promise));
  await using app = await deploy(receiver, { PM_ALLOWED_TARGETS: receiver.target });
  await appendAndStay(app);
  await eventually("the receiver is asked", () => asked);
  let over = false;
  const run = app.platform.cron().then((success) => (over = true, success));
  await pause(1_500);
  assert.equal(over, false, "an attempt is under way");
  slow.resolve(204);
  assert.equal(await within("the run ends", run), true);
  using kv = await Deno.openKv(app.store.url);
  assert.equal(await jobRows(kv), 0);
});
