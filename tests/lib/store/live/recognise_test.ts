import assert from "node:assert/strict";
import { test } from "node:test";
import { HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { holdOf, judgeDatabase } from "../../../../lib/store/live/recognise.ts";
import { nextSequence, raisedFloor } from "../../../../lib/store/live/sequence_floor.ts";

const NOW = Date.UTC(2027, 0, 10);

test("H1: only evidence that no restart produces makes a database a copy", () => {
  const before = { cluster: "c", database: "d", table: "t", timeline: "1", major_version: 17 };
  const cases = [
    [{}, {}, "same", "a restart"],
    [{ cluster: null, timeline: null }, {}, "same", "the provider has revoked two functions"],
    [
      { cluster: "new", database: "new", major_version: 18 },
      {},
      "same",
      "pg_upgrade while the service is stopped",
    ],
    [{ cluster: "new" }, { wasRunning: true }, "same", "pg_upgrade to the same version"],
    [{ cluster: "new" }, {}, "other_database", "a dump that has got the same ids in a new cluster"],
    [{ table: "new", major_version: 18 }, { wasRunning: true }, "other_database", "a dump in a newer server"],
    [{ database: "new" }, {}, "other_database", "a template's clone"],
    [
      { timeline: "2" },
      { lastHeartbeatAt: NOW - MINUTE_MS },
      "failover",
      "a standby that has just restarted",
    ],
    [{ timeline: "2" }, {}, "failover", "a failover while the service is stopped"],
    [{ timeline: "2" }, { lastHeartbeatAt: NOW - HOUR_MS }, "recovered", "a point-in-time recovery"],
  ] as const;
  for (const [changed, evidence, verdict, what] of cases) {
    const server = { identity: { ...before, ...changed }, startedAt: NOW };
    assert.equal(
      judgeDatabase(before, { server, wasRunning: false, lastHeartbeatAt: null, ...evidence }),
      verdict,
      what,
    );
  }
});

test("H1: a store is held under another environment, unless it has none yet or is a trial", () => {
  const cases = [
    [undefined, "staging", false],
    ["local", "production", false],
    ["local", "staging", true],
    ["production", "local", true],
    ["staging", "production", true],
  ] as const;
  for (const [environment, name, isHeld] of cases) {
    assert.equal(holdOf({ version: 11, environment }, name) !== null, isHeld, `${environment} as ${name}`);
  }
});

test("O2: the floor rises and stays a safe integer, whatever the clock says", () => {
  let floor = 0;
  for (const now of [NOW, NOW, 0, NOW + HOUR_MS, Date.UTC(9999, 0), NOW]) {
    const next = raisedFloor({ version: 11, sequence_floor: floor }, now);
    assert.ok(Number.isSafeInteger(next) && next > floor + 1e9, `${next} after ${floor}`);
    assert.deepEqual([nextSequence(7, next), nextSequence(next + 1, next)], [next + 1, next + 2]);
    floor = next;
  }
});
