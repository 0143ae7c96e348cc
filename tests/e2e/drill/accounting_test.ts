/** The drill's verdict on small histories: a drill that passes must mean something. */
import assert from "node:assert/strict";
import { account } from "./accounting.ts";
import { FAULT_KINDS, schedule } from "./faults.ts";
import { type Interval, Ledger, type SentEvent } from "./ledger.ts";
import { drillsOf } from "./options.ts";

/** Of the events 0, 1 and 2 of one owner. Event n is sent at 10 n ms, and acknowledged 1 ms later. */
interface History {
  source?: SentEvent["source"];
  /** By sequence. */
  stored?: number[];
  /** The requests to the ordered endpoint. One with `!` fails. */
  ordered?: string;
  tail?: Interval;
}

function problemsOf({ source = "http", stored = [0, 1, 2], ordered = "0 1 2", tail }: History): string[] {
  const ledger = new Ledger();
  if (tail !== undefined) ledger.lostTails.push(tail);
  for (const n of [0, 1, 2]) {
    ledger.send(source, "order", 10 * n).acknowledgedAt = 10 * n + 1;
    ledger.receive(n, "healthy", { id: `evt_${n}`, succeeded: true, at: 0 });
    ledger.receive(n, "failing", { id: `evt_${n}`, succeeded: true, at: 0 });
  }
  for (const [n, fails] of ordered.split(" ")) {
    ledger.receive(Number(n), "ordered", { id: `evt_${n}`, succeeded: !fails, at: 0 });
  }
  const { violations } = account(ledger, stored.map((n, i) => ({ n, id: `evt_${n}`, sequence: i + 1 })));
  return violations.map(({ event, problem }) => `${event.n} ${problem}`);
}

const tail = { from: 5, to: 15 };
const CASES: [why: string, history: History, problems: string[]][] = [
  ["retries and late duplicates", { ordered: "0! 0 1 0 2" }, []],
  ["a loss inside a lost tail", { stored: [0, 2], ordered: "0 2", tail }, []],
  ["losses around it", { stored: [1], tail }, [0, 2].map((n) => `${n} was lost outside a lost tail`)],
  ["a lost emit", { source: "outbox", stored: [0, 2], tail }, ["1 was emitted and is not in the store"]],
  ["a dropped retry", { ordered: "0 1 2!" }, ["2 did not arrive at the ordered endpoint"]],
  ["a request before the previous success", { ordered: "0! 1! 0 1 2" }, ["1 first arrived out of order"]],
  ["swapped sequences", { stored: [0, 2, 1], ordered: "0 2 1" }, ["2 has a sequence out of order"]],
  ["an event that was accepted twice", { stored: [0, 1, 1, 2] }, ["1 is in the store twice"]],
];

for (const [why, history, problems] of CASES) {
  Deno.test(`drill: the accounting ${problems.length === 0 ? "allows" : "finds"} ${why}`, () => {
    assert.deepEqual(problemsOf(history), problems);
  });
}

Deno.test("drill: a seed fixes the schedule, whose first round has every kind of fault", () => {
  const round = (seed: number) => [...schedule(seed, FAULT_KINDS, 3).take(FAULT_KINDS.length)];
  assert.deepEqual(round(1), round(1));
  assert.notDeepEqual(round(1), round(2));
  assert.deepEqual(round(1).map(({ kind }) => kind).sort(), FAULT_KINDS.toSorted());
});

Deno.test("drill: it runs 30 minutes on Node and 10 on Deno, and refuses a bad variable", () => {
  assert.deepEqual(drillsOf({}).map(({ runtime, minutes }) => [runtime, minutes]), [["node", 30], [
    "deno",
    10,
  ]]);
  const bad = { DRILL_MINUTES: "5m", DRILL_RATE: "0", DRILL_RUNTIME: "bun", DRILL_FAULTS: "kill," };
  for (const [name, value] of Object.entries(bad)) {
    assert.throws(() => drillsOf({ [name]: value }), new RegExp(`Cannot use ${name}=${value}: set it`));
  }
});
