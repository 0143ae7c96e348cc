/** What code may do in the sandbox, and whose turn it is. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { realTimers, type Sandbox } from "../../../../lib/runtime/ports.ts";
import { openEngine } from "../../../../lib/runtime/sandbox/engine.ts";
import { inThread } from "../../../../lib/runtime/sandbox/runners.ts";
import { CODE_WAIT_MS, FairSandbox, type Runner } from "../../../../lib/runtime/sandbox/sandbox.ts";
import { currentHost } from "../../../support/host.ts";
import { ManualTime } from "../../../support/manual_time.ts";
import { PATIENCE_MS, turn } from "../../../support/within.ts";
import { madeBy, orderOf, returning, textOf } from "../../../actors/delivery/transform/code.ts";

test("sandbox: what code makes, and how its errors read", async () => {
  const cases: [made: string, is: RegExp][] = [
    ["{ body: event }", /^\{"n":"é\\u0000"\}$/],
    ["{ body: 'as it\\nis ' + event.n }", /^as it\nis é.$/],
    ["{ body: [typeof Deno, typeof fetch, typeof process, typeof setTimeout].join('') }", /^(undefined){4}$/],
    ["\n\nevent.a.b", /^TypeError: .*'b'.* \(line 3\)$/],
    ["event", /must return \{ body \}/],
    ["Promise.resolve({ body: 1 })", /^1$/],
    ["{ body: new Uint8Array(40e6).length }", /more than 32 MB/],
    ["{ body: 'x'.repeat(17000) }", /body is over/],
    ["{ body: '€'.repeat(6000) }", /body is over/],
    ["{ body: 1, headers: [1] }", /values are strings/],
    ["{ body: 1, headers: ['a'] }", /must be an object/],
    ["{ body: 1, headers: { 'Webhook-Id': 'a' } }", /reserved for the delivery/],
    ["{ body: 1, headers: { a: 'b\\r\\nhost: c' } }", /without a line break/],
  ];
  for (const [made, is] of cases) assert.match(textOf(await madeBy(returning(made), { n: "é\0" })), is, made);

  // An endless loop uses all of its time, so it gets an engine with a lower limit.
  const engine = await openEngine({ processorMs: 20, clockMs: PATIENCE_MS }, currentHost().cpu);
  const strict: Sandbox = { run: async (order) => (await engine(order)).result };
  assert.match(textOf(await madeBy(returning("(() => { for (;;); })()"), {}, strict)), /runs for more than/);
  assert.equal(textOf(await madeBy(returning("{ body: 1 }"), {}, strict)), "1");
});

test("sandbox: nothing of a run is left for the next", async () => {
  const code = `let runs = 0;
    export default () => {
      const body = [runs++, globalThis.left, {}.left];
      globalThis.left = Object.prototype.left = new Uint8Array(10e6);
      return { body };
    }`;
  for (let i = 0; i < 5; i++) assert.equal(textOf(await madeBy(code)), "[0,null,null]");
});

test("D4: code that was ended before it had its time is not blamed, nor for a thread that breaks", async () => {
  const starved = await openEngine({ processorMs: 60_000, clockMs: 5 }, currentHost().cpu);
  assert.deepEqual((await starved(orderOf("for (;;);"))).result, { kind: "busy" });
  const faults: unknown[] = [];
  const broken = new FairSandbox(
    inThread(realTimers, currentHost().threads!.sandbox),
    realTimers,
    (fault) => faults.push(fault),
  );
  // No order at all makes the thread throw.
  for (let i = 0; i < 2; i++) assert.deepEqual(await broken.run(null as never, "a", "a"), { kind: "busy" });
  assert.equal(faults.length, 2);
  broken.close();
});

test("F1: an endless loop has no more of the sandbox than others, and does not lock its own people out", async () => {
  const time = new ManualTime(), { timers } = time.group(), began = time.now;
  const runner: Runner = {
    run: ({ code }) =>
      new Promise((resolve) =>
        timers.after(+code, () => resolve({ result: { kind: "failed", error: "" }, tookMs: +code }))
      ),
    close() {},
  };
  const sandbox = new FairSandbox(runner, timers, assert.ifError);
  const last = async (count: number, ms: number, whose: string, line: string) => {
    const all = await Promise.all(
      Array.from({ length: count }, () => sandbox.run(orderOf(`${ms}`), whose, line)),
    );
    return { kind: all.at(-1)!.kind, ms: time.now - began };
  };
  const loops = last(100, 250, "a", "endpoint"),
    other = last(100, 2, "b", "endpoint"),
    person = last(1, 2, "a", "people");
  while (time.step(began + 60_000)) await turn();
  assert.deepEqual(await other, { kind: "failed", ms: 250 + 100 * 2 });
  assert.ok((await person).ms < CODE_WAIT_MS / 2);
  assert.equal((await loops).kind, "busy");
});
