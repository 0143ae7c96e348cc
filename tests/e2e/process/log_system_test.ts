/** The service's log lines on its standard output. */
import assert from "node:assert/strict";
import { ended, eventually } from "../../support/within.ts";
import { commandOf, makePlace, spawnUnread, startService, statusOf } from "./support/process.ts";

Deno.test("log: lines come in order, to the last one", async () => {
  await using place = await makePlace({ PM_LOG: "info" });
  await using service = await startService(place.env);
  const { code, stdout, stderr } = await service.end("SIGTERM");
  assert.equal(code, 0, service.output);
  assert.equal(stderr, "", "the runtime prints no warning");
  const events = stdout.trimEnd().split("\n").map((line) => JSON.parse(line).event);
  assert.deepEqual([events[0], events[1], events.at(-1)], ["started", "http_request", "stopped"]);
});

Deno.test("log: a console that takes nothing holds up neither the service nor its end", async () => {
  await using place = await makePlace({ PM_LOG: "info" });
  const service = spawnUnread(commandOf("start"), place.env);
  const health = `http://127.0.0.1:${place.env.PM_PORT}/health`;
  const answers = async () => {
    await eventually("the service answers", async () => await statusOf(health) === 200);
    // Some 200 bytes each: far more than a pipe holds.
    for (let i = 0; i < 2_000; i++) assert.equal(await statusOf(health), 200, `request ${i}`);
  };
  try {
    await ended("every request is answered", service, answers());
    service.kill("SIGTERM");
    assert.equal((await ended("the service ends", service, service.status)).code, 0);
  } finally {
    await service.stdout.cancel();
    await service.stderr.cancel();
  }
});

Deno.test("log: a console whose reader is gone ends nothing", async () => {
  await using place = await makePlace({ PM_LOG: "info" });
  const service = spawnUnread(commandOf("start"), place.env);
  await service.stdout.cancel();
  const health = `http://127.0.0.1:${place.env.PM_PORT}/health`;
  await ended("it answers", service, eventually("it answers", async () => await statusOf(health) === 200));
  service.kill("SIGTERM");
  const [{ code }, stderr] = await ended(
    "it ends",
    service,
    Promise.all([service.status, new Response(service.stderr).text()]),
  );
  assert.deepEqual({ code, stderr }, { code: 0, stderr: "" });
});
