/** The benchmarks' flags and verdicts. Nothing is measured here. */
import assert from "node:assert/strict";
import { baselineOf } from "../../bench/fleet/service/packages.ts";
import { footprintMeasures } from "../../bench/footprint/targets.ts";
import { figuresTable } from "../../bench/http/figures.ts";
import { isComplete } from "../../bench/http/producer.ts";
import { httpMeasures } from "../../bench/http/targets.ts";
import { judge, type Measure, type Round } from "../../bench/measures.ts";
import { parseFlags, planOf } from "../../bench/http/plan.ts";
import { lastRelease, RELEASES } from "../support/releases.ts";

/** A round in which each slot, such as `http deno/file`, found one figure. */
const round = (field: string, slots: Record<string, number>): Round =>
  Object.fromEntries(Object.entries(slots).map(([slot, value]) => [slot, { [field]: value }]));

/** The names of the measures that raise the alarm when three rounds find the same. */
const alarms = (measures: Measure[], round: Round): string[] =>
  judge(measures, [round, round, round]).filter(({ met }) => met === "NO").map(({ name }) => name);

const overHttp = (deno: number, node: number): Round =>
  round("perSecond", { "http deno/file": deno, "http node/file": node });

Deno.test("bench standard: a side is held against the baseline on its own runtime and store", () => {
  const found = round("allCpuUs", {
    "http_100 node/file": 120,
    "http_100 node/postgres": 200,
    "http_100 deno/file": 900,
    "http_100 baseline/node/file": 100,
    "http_100 baseline/node/postgres": 200,
    "http_100 baseline/deno/postgres": 1,
  });
  assert.deepEqual(alarms(httpMeasures("1.0.0"), found), [
    "Node, file: 100 events a second: CPU an event / 1.0.0",
  ]);
  assert.deepEqual({ ...parseFlags(["standard", "--quick"]) }, { only: "standard", quick: true });
});

Deno.test("bench footprint: a runtime is held against the baseline on the same runtime", () => {
  const found = round("pssMb", {
    "idle now": 120,
    "idle 1.0.0": 100,
    "idle deno-now": 150,
    "idle deno-1.0.0": 150,
  });
  assert.deepEqual(alarms(footprintMeasures("node", "1.0.0"), found), ["Node: memory when idle / 1.0.0"]);
  assert.deepEqual(alarms(footprintMeasures("deno", "1.0.0"), found), []);
});

Deno.test("bench: the default baseline is the last release, and a release's commit is named by its version", async () => {
  const [version, commit] = Object.entries(RELEASES).at(-1)!;
  // The clone's tags are left out, because a release's own commit has its tag and is not listed yet.
  assert.deepEqual(await Promise.all([undefined, version, commit].map((name) => baselineOf(name, []))), [
    version,
    version,
    version,
  ]);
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

Deno.test("bench: --only takes phases and groups, and a bad value is refused with its flag", async () => {
  const plan = (line: string) => planOf(parseFlags(`--quick --runtimes deno ${line}`.split(" ")));
  const { phases, n, baseline } = await plan("--only http_batch,http --events 500");
  assert.deepEqual([phases, n, baseline], [["http", "http_batch"], 500, null]);
  assert.equal((await plan("--only standard,bytes_10k")).phases.length, 7);
  for (const line of ["--only htp", "--rounds 0", "--events 1.5", "--stores redis", "--runtimes bun"]) {
    const [flag, value] = line.split(" ");
    await assert.rejects(plan(line), new RegExp(`Cannot use ${flag} "${value}": `));
  }
});

Deno.test("bench: the Markdown table has the medians of the sides that ran", () => {
  assert.deepEqual(
    figuresTable([overHttp(1, 2_000), overHttp(300, 3_000), overHttp(400, 9_000)]).split("\n"),
    [
      "| Measure                    | Deno, file | Node, file |",
      "| -------------------------- | ---------- | ---------- |",
      "| without an Idempotency-Key | 300/s      | 3,000/s    |",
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
