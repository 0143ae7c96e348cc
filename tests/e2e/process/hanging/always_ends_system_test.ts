/** A process that hangs comes to an end: when it is told to, and by itself, so that whatever restarts it can. */
import assert from "node:assert/strict";
import { BEAT_MS, STUCK_MS } from "../../../../runtimes/shared/threads/beats.ts";
import {
  makePlace,
  type Place,
  type Process,
  spawn,
  spawnDeno,
  startService,
  statusOf,
  TEST_RUNTIME,
  wordsOf,
} from "../support/process.ts";
import { eventually, pause } from "../../../support/within.ts";

const SERVICE = "tests/e2e/process/hanging/service.ts";

/** The service with its hanging paths, under the permissions of `deno task start`. */
async function startHanging(place: Place): Promise<{ process: Process; origin: string }> {
  const origin = `http://127.0.0.1:${place.env.PM_PORT}`;
  const process = spawn("start", place.env, [], { entry: SERVICE });
  await eventually("the service is ready", async () => {
    assert.ok(!process.ended, process.output);
    return await statusOf(`${origin}/ready`) === 200;
  });
  return { process, origin };
}

Deno.test("it ends: a stuck event loop is noticed, said on stderr, and the process killed; SIGTERM or not", async () => {
  await using place = await makePlace();
  const { process, origin } = await startHanging(place);
  await using _process = process;
  const at = performance.now();
  void statusOf(`${origin}/loop`);
  await process.says(/looping/);
  const { code, stderr } = await process.end("SIGTERM");
  assert.equal(code, 137, "killed");
  assert.match(stderr, /^\{"time":.*"level":"error","event":"event_loop_stuck","ms":10000\}$/m);
  const ms = performance.now() - at;
  // The last sign of life may have come a beat before the loop.
  assert.ok(ms >= STUCK_MS - BEAT_MS, `killed too early, after ${ms} ms`);
});

Deno.test("it ends: a stop that hangs is cut off", async () => {
  await using place = await makePlace();
  const { process, origin } = await startHanging(place);
  await using _process = process;
  assert.equal(await statusOf(`${origin}/hang`), 200);
  // Else the watchdog would kill it, with code 137.
  assert.equal((await process.end("SIGTERM")).code, 0, process.output);
});

Deno.test("it ends: a collector that never answers is given a second for each export", async () => {
  using collector = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const OTEL_EXPORTER_OTLP_ENDPOINT = `http://127.0.0.1:${collector.addr.port}`;
  // Spans, metrics and log lines are waiting to be sent.
  await using place = await makePlace({ OTEL_DENO: "true", OTEL_EXPORTER_OTLP_ENDPOINT, PM_LOG: "debug" });
  await using process = await startService(place.env);
  assert.equal((await process.end("SIGTERM")).code, 0, process.output);
  // Deno waits for spans, metrics and logs in turn, by its own default 10 s each.
  const files = wordsOf("start").filter((word) => word.startsWith("--env-file="));
  await using asked = spawnDeno(
    ["eval", ...files, 'console.log(Deno.env.get("OTEL_EXPORTER_OTLP_TIMEOUT"))'],
    {},
  );
  assert.equal((await asked.done()).stdout, "1000\n");
});

// On Node, `tests/runtimes/node/paused_system_test.ts` checks this and more.
if (TEST_RUNTIME === "deno") {
  Deno.test("it ends: a process that was stopped and continued is not stuck", async () => {
    await using place = await makePlace();
    const { process, origin } = await startHanging(place);
    await using _process = process;
    process.child.kill("SIGSTOP");
    await pause(STUCK_MS + 3_000);
    process.child.kill("SIGCONT");
    assert.equal(await statusOf(`${origin}/health`), 200);
    await pause(3_000); // the next look of the watchdog
    assert.equal(await statusOf(`${origin}/health`), 200);
    assert.equal((await process.end("SIGTERM")).code, 0, process.output);
  });
}
