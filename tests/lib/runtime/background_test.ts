/** The background runner: when tasks run, what a stop and `idle` wait for, and what counts as stuck. */
import assert from "node:assert/strict";
import { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import { ManualTime } from "../../support/manual_time.ts";
import { turn, within } from "../../support/within.ts";

function setUp() {
  const time = new ManualTime(), { timers, pending } = time.group(), failures: string[] = [];
  const runner = new BackgroundRunner({
    timers,
    clock: () => time.now,
    failed: (task, error) => void failures.push(`${task}: ${error}`),
  });
  const pass = (ms: number) => (time.jump(time.now + ms), turn());
  return { runner, failures, pending, pass, idle: () => within("idle", runner.idle()) };
}

const hasSettled = (promise: Promise<unknown>) =>
  Promise.race([promise.then(() => true), turn().then(() => false)]);

Deno.test("runner: all wakes during a run lead to one more run, after it", async () => {
  const { runner, idle } = setUp(), log: string[] = [];
  runner.task("work", async () => {
    if (log.push("begin") === 1) { for (let i = 0; i < 3; i++) runner.wake("work"); }
    await turn();
    log.push("end");
  });
  runner.wake("work");
  await idle();
  assert.deepEqual([log, runner.busy], [["begin", "end", "begin", "end"], false]);
});

Deno.test("runner: keys take turns within the task's concurrency", async () => {
  const { runner, idle } = setUp(), begun: string[] = [];
  let running = 0, most = 0;
  const task = runner.task<string>("work", async (_, key) => {
    if (!begun.includes(key)) task.wake(key);
    begun.push(key);
    most = Math.max(most, ++running);
    await turn();
    running--;
  }, { concurrency: 2 });
  for (const key of "abcd") task.wake(key);
  await idle();
  assert.deepEqual([begun.join(""), most], ["abcdabcd", 2]);
});

Deno.test("runner: a failure is reported under the task's name, and the task can run again", async () => {
  const { runner, failures } = setUp();
  runner.task("bad", () => Promise.reject("broken"));
  for (let i = 0; i < 2; i++) await within("the run", runner.wake("bad"));
  assert.deepEqual(failures, ["bad: broken", "bad: broken"]);
});

Deno.test("runner: of several scheduled wakes the earliest counts", async () => {
  const { runner, pass, pending } = setUp();
  let runs = 0;
  const task = runner.task("work", async () => runs++);
  for (const ms of [50, 10, 30]) task.wakeAfter(ms);
  await pass(9);
  assert.equal(runs, 0);
  await pass(1);
  assert.deepEqual([runs, pending()], [1, 0]);
});

Deno.test("runner: idle waits for work that other work has woken, but not for a sleep", async () => {
  const { runner, idle } = setUp(), log: string[] = [];
  runner.task("first", async () => (await turn(), void runner.wake("second")));
  runner.task("second", async (run) => {
    await turn();
    log.push("before");
    await run.sleep(1_000);
    log.push("after");
  });
  runner.wake("first");
  await idle();
  assert.deepEqual([log, runner.busy], [["before"], true]);
});

Deno.test("runner: a stop ends sleeps, waits for runs that are not detached, and starts nothing more", async () => {
  const { runner, pending, failures } = setUp(), log: unknown[] = [];
  const commit = Promise.withResolvers(), read = Promise.withResolvers();
  const task = runner.task("lasting", async (run) => {
    await run.sleep(60_000);
    log.push(run.stopping());
    await commit.promise;
  });
  runner.task("detached", () => read.promise, { detached: true }).wake();
  task.wake();
  await turn();
  const queued = task.wake();
  task.wakeAfter(5);
  const stopped = runner.stop();
  assert.deepEqual([await hasSettled(stopped), await hasSettled(queued)], [false, true]);
  commit.resolve(null);
  await within("the stop", stopped);
  read.reject("the store is closed");
  await task.wake();
  await turn();
  assert.deepEqual([log, pending(), failures, runner.busy], [[true], 0, [], false]);
});

Deno.test("V1: one key without progress makes its task stuck, and a long run with progress does not", async () => {
  const { runner, pass } = setUp(), hang = Promise.withResolvers();
  const task = runner.task<string>("work", async (run, key) => {
    if (key === "hangs") await hang.promise;
    else while (!run.checkpoint()) await run.sleep(50);
  }, { stuckAfterMs: 100 });
  runner.task("without_work", async () => {}, { stuckAfterMs: 1 });
  for (const key of ["hangs", "works"]) task.wake(key);
  await turn();
  await pass(99);
  assert.deepEqual(runner.stuck(), []);
  await pass(50);
  assert.deepEqual(runner.stuck(), [{ task: "work", ms: 149 }]);
  hang.resolve(null);
  await pass(50);
  assert.deepEqual(runner.stuck(), []);
  assert.deepEqual(runner.status().map(({ sinceProgressMs }) => sinceProgressMs), [0, null]);
});

Deno.test("V1: a task whose runs keep failing is stuck until it succeeds or is no longer woken", async () => {
  const { runner, pass } = setUp();
  let works = false;
  const task = runner.task("work", async () => assert.ok(works), { stuckAfterMs: 100 });
  for (const recover of [() => pass(100), () => (works = true, task.wake())]) {
    const seen = [];
    for (let i = 0; i < 3; i++) {
      await pass(60);
      await task.wake();
      seen.push(runner.stuck().length);
    }
    await recover();
    assert.deepEqual([seen, runner.stuck()], [[0, 0, 1], []]);
  }
});
