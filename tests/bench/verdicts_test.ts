/** The benchmarks' flags and verdicts. Nothing is measured here. */
import assert from "node:assert/strict";
import { compare, fanCpuTargets, pairedOn } from "../../bench/changes.ts";
import { figuresTable } from "../../bench/http/figures.ts";
import { isComplete } from "../../bench/http/producer.ts";
import { httpTargets } from "../../bench/http/targets.ts";
import { judge, type Measure, type Round } from "../../bench/measures.ts";
import { measuresOf } from "../../bench/peers/targets.ts";
import { parseFlags, planOf } from "../../bench/suite/plan.ts";
import { lastRelease } from "../../bench/suite/releases.ts";

/** A round in which each slot, such as `http deno/file`, found one figure. */
const round = (field: string, slots: Record<string, number>): Round => ({
  bare: [],
  phases: Object.fromEntries(Object.entries(slots).map(([slot, value]) => [slot, { [field]: value }])),
});

/** The lines that have a verdict: the end of the name, the ratio, and whether the target is met. */
const verdicts = (measures: Measure[], rounds: Round[]): unknown[] =>
  judge(measures, rounds).filter(({ met }) => met !== null)
    .map(({ name, ratio, met }) => [name.split(": ").at(-1), ratio!.median, met]);

const overHttp = (deno: number, node: number): Round =>
  round("perSecond", { "http deno/file": deno, "http node/file": node, "http_key forwarder": 1_000 });

Deno.test("bench: the faster runtime is held to the target, and the other to 0.8 of it", () => {
  const of = (...rounds: Round[]) => verdicts(httpTargets(rounds), rounds);
  assert.deepEqual(of(overHttp(500, 625)), [["Node", 0.625, true], ["speed of Deno / Node", 0.8, true]]);
  assert.deepEqual(of(overHttp(800, 600)), [["Deno", 0.8, true], ["speed of Node / Deno", 0.75, false]]);
  assert.deepEqual(
    of(overHttp(900, 450), overHttp(450, 500), overHttp(450, 500)),
    [["Node", 0.5, false], ["speed of Deno / Node", 0.9, true]],
    "one fast round does not decide",
  );
  assert.deepEqual(of(round("perSecond", { "http deno/file": 5, "http_key forwarder": 10 })), [[
    "Deno",
    0.5,
    false,
  ]]);
  assert.deepEqual(of(round("perSecond", { "http deno/file": 5 })), [], "no forwarder, no verdict");
});

Deno.test("bench standard: a side is held against the baseline on its own runtime and store", () => {
  const rounds = [round("allCpuUs", {
    "http_100 node/file": 60,
    "http_100 node/postgres": 100,
    "http_100 0.11.0/node/file": 100,
    "http_100 0.11.0/node/postgres": 200,
    "http_100 0.11.0/deno/postgres": 900,
  })];
  assert.deepEqual(verdicts(httpTargets(rounds), rounds), [["Node", 0.6, false], ["Node", 0.5, true]]);
  assert.deepEqual({ ...parseFlags(["standard", "--quick"]) }, { only: "standard", quick: true });
});

Deno.test("bench: of a CPU time, less is faster", () => {
  const rounds = [round("cpuUs", { "fan now/deno": 120, "fan now/node": 90, "fan before/deno": 100 })];
  assert.deepEqual(verdicts(fanCpuTargets("770e7d5", rounds), rounds), [
    ["Node", 0.9, true],
    ["speed of Deno / Node", 0.75, false],
  ]);
});

Deno.test("bench peers: ours is held against the best peer of each round", () => {
  const slots = {
    "drain ours/deno": 100,
    "drain ours/node": 110,
    "drain bullmq-always": 50,
    "drain pg-boss": 100,
  };
  const rounds = [round("perSecond", slots)];
  assert.deepEqual(verdicts(measuresOf(rounds), rounds), [
    ["Node", 1.1, false],
    ["speed of Deno / Node", 100 / 110, true],
  ]);
});

Deno.test("against: a runtime is compared with itself, or with Deno where the commit has no other", () => {
  const slots = { "http now/deno": 1, "http before/deno": 2, "http now/node": 4 };
  const sides = (runtime: "deno" | "node", more = {}) => {
    const { before, rounds } = pairedOn(runtime, [round("cpuUs", { ...slots, ...more })]);
    return [before, ...compare(rounds).flatMap((change) => [change.now.median, change.before.median])];
  };
  assert.deepEqual(sides("node"), ["deno", 4, 2]);
  assert.deepEqual(sides("node", { "http before/node": 8 }), ["node", 4, 8]);
  assert.deepEqual(sides("deno", { "http before/node": 8 }), ["deno", 1, 2]);
});

Deno.test("against: the last release is the highest version among tags and listed releases", () => {
  const releases = { "0.9.0": "nine", "0.8.0": "eight" };
  assert.equal(lastRelease([""], releases), "nine");
  assert.equal(lastRelease(["v0.10.0", "v0.9.0", "v0.11.0-rc1", "various"], releases), "v0.10.0");
  assert.equal(lastRelease(["v0.9.0"], releases), "v0.9.0");
  assert.equal(lastRelease(["v0.2.0"], releases), "nine", "a clone may lack the later tags");
});

Deno.test("against: the commit may be left out", () => {
  assert.deepEqual({ ...parseFlags(["--against"]) }, { against: "" });
  assert.deepEqual({ ...parseFlags(["--against", "--quick"]) }, { against: "", quick: true });
  assert.deepEqual({ ...parseFlags(["--against", "HEAD"]) }, { against: "HEAD" });
});

Deno.test("bench: --only takes phases and groups, and a bad value is refused with its flag", () => {
  const plan = (line: string) => planOf(parseFlags(`--quick --runtimes deno ${line}`.split(" ")));
  const { http, engine } = plan("--only fan,http_tls,http --events 500");
  assert.deepEqual([http.phases, engine.phases, http.n, engine.n], [["http", "http_tls"], ["fan"], 500, 500]);
  assert.deepEqual([plan("--only serve").http.phases.length, plan("--only serve").engine.phases], [13, []]);
  for (const line of ["--only htp", "--rounds 0", "--events 1.5", "--stores redis", "--runtimes bun"]) {
    const [flag, value] = line.split(" ");
    assert.throws(() => plan(line), new RegExp(`Cannot use ${flag} "${value}": `));
  }
});

Deno.test("bench: the Markdown table has the medians of the sides that ran", () => {
  assert.deepEqual(
    figuresTable([overHttp(1, 2_000), overHttp(300, 3_000), overHttp(400, 9_000)]).split("\n"),
    [
      "| Measure                    | Deno, file | Node, file | Forwarder |",
      "| -------------------------- | ---------- | ---------- | --------- |",
      "| without an Idempotency-Key | 300/s      | 3,000/s    |           |",
      "| the standard load          |            |            | 1,000/s   |",
    ],
  );
});

Deno.test("bench: the load generator waits for the last byte of a response", () => {
  const head = "HTTP/1.1 201 Created\r\n";
  const responses = ["Content-Length: 2\r\n\r\n{}", "transfer-encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n"];
  for (const text of responses.map((rest) => head + rest)) {
    for (let n = 0; n <= text.length; n++) assert.equal(isComplete(text.slice(0, n)), n === text.length);
  }
});
