/**
 * `deno task bench postgres [--quick] [--rounds N] [--events N] [--only instances,store,outbox]
 * [--runtimes deno,node] [--node PATH]`: what PostgreSQL costs at once, over time and between instances, on a server of
 * its own (fsync on). Two sides in turn, in each round. Exits 1 when a limit is broken.
 *
 * - instances: two instances on one database, and one, on each runtime. `--shared N` sets their events
 * - contention: of those, only the flood of 1,000 owners
 * - store: a database through which a million events went, and an empty one
 * - outbox: the same for the outbox in an application's database
 */
import { parseArgs } from "node:util";
import { PgServer } from "../tests/support/postgres.ts";
import { startReceiver } from "./children.ts";
import { createDatabase, inDatabase } from "./databases.ts";
import type { Found } from "./roles/role.ts";
import { inFolder } from "./folder.ts";
import { share } from "./instances.ts";
import { atLeast, atMost } from "./limits.ts";
import { judge, type Measure, of, quotient, relative, type Round, slot } from "./measures.ts";
import { makeOurs } from "./ours.ts";
import { quiet } from "./quiet.ts";
import { report, say } from "./report.ts";
import { choiceOf, countOf, orExit, runtimesOf } from "./flags.ts";
import { RUNTIME_NAMES, RUNTIMES, sidesOf } from "./sides.ts";

const FULL = { rounds: 3, n: 20_000, shared: 60_000, events: 1_000_000, quietMs: 6_000 };
const QUICK = { rounds: 1, n: 2_000, shared: 2_000, events: 20_000, quietMs: 0 };
/** The events that make a database old go in so many parts, each by a new process. */
const PARTS = 10;

const { sizes, rounds, events, shared, only, runtimes } = orExit(() => {
  const { values: flags } = parseArgs({
    args: Deno.args,
    options: {
      quick: { type: "boolean", default: false },
      rounds: { type: "string" },
      events: { type: "string" },
      shared: { type: "string" },
      only: { type: "string" },
      runtimes: { type: "string" },
      node: { type: "string" },
    },
  });
  const sizes = flags.quick ? QUICK : FULL;
  return {
    sizes,
    rounds: countOf("rounds", flags.rounds, sizes.rounds),
    events: countOf("events", flags.events, sizes.events),
    shared: countOf("shared", flags.shared, sizes.shared),
    only: choiceOf("only", flags.only, ["instances", "contention", "store", "outbox"]),
    runtimes: runtimesOf(flags),
  };
});
const wanted = (part: NonNullable<typeof only>[number]): boolean => only?.includes(part) ?? true;

/** What instances do together. Those that write to the same owners at the same moment contend for them. */
const TOGETHER = [
  { part: "instances", name: "flood", phase: "flood", owners: 50_000, least: 0.8 },
  { part: "contention", name: "flood of 1,000 owners", phase: "flood", owners: 1_000, least: 0.7 },
  { part: "instances", name: "drain", phase: "drain", least: 0.6 },
] as const;

/** Two instances against one of the same runtime. */
const together = ({ name, least }: typeof TOGETHER[number]): Measure[] =>
  RUNTIMES.map((runtime) => {
    const rate = (instances: number) => of(slot(`${name} by ${instances}`, runtime), "perSecond");
    return relative(
      `${name}: two instances / one: ${RUNTIME_NAMES[runtime]}`,
      "/s",
      rate(2),
      rate(1),
      atLeast(least),
    );
  });

/** The rate in a database that is old, and in an empty one. */
const cost = (what: string, old: Measure["value"], empty: Measure["value"]): Measure => ({
  name: `${what} after ${events.toLocaleString("en-US")} events: cost / at first`,
  unit: "/s",
  value: old,
  ratio: quotient(empty, old),
  limit: atMost(1.25),
});

const MEASURES: Measure[] = [
  ...TOGETHER.flatMap(together),
  cost("store: append", of("store", "appendOther"), of("store", "append")),
  cost("store: append and drain", of("store", "drainOther"), of("store", "drain")),
  ...["emit", "relay"].map((phase) =>
    cost(`outbox: ${phase}`, of(`${phase} old`, "perSecond"), of(`${phase} new`, "perSecond"))
  ),
];

const missed = await inFolder(async (dir) => {
  const shares = TOGETHER.filter(({ part }) => wanted("instances") || wanted(part));
  const sides = shares.length === 0 ? [] : await sidesOf(runtimes, dir);
  await using server = await PgServer.start({
    settings: { fsync: "on", shared_buffers: "256MB", max_wal_size: "4GB", synchronous_commit: "on" },
  });
  const { origin } = await startReceiver(), ours = makeOurs(dir, origin), { n } = sizes;
  const old = { store: await createDatabase(server.url()), outbox: await createDatabase(server.url()) };
  for (const [part, role] of [["store", "flood"], ["outbox", "outbox_flow"]] as const) {
    for (let i = 1; wanted(part) && i <= PARTS; i++) {
      const found = await ours.phase(role, { n: events / PARTS, file: old[part] });
      say({ phase: `${part}: events ${i} of ${PARTS}`, ...found });
    }
  }
  const measured: Round[] = [];
  for (let index = 1; index <= rounds; index++) {
    const round: Round = { bare: [], phases: {} };
    measured.push(round);
    const measure = async (phase: string, work: () => Promise<Found>) => {
      await quiet(sizes.quietMs);
      const found = await work();
      round.phases[phase] = found;
      say({ round: index, phase, ...found });
    };
    /** The first of the two is another one each time. */
    const inTurn = <T>(both: T[]): T[] => index % 2 === 1 ? both : both.toReversed();
    for (const { name, phase, ...more } of shares) {
      for (const { name: runtime, engine } of inTurn(sides)) {
        for (const instances of inTurn([1, 2])) {
          const options = { ...more, n: shared, instances, origin, engine };
          await measure(
            slot(`${name} by ${instances}`, runtime),
            () => inDatabase(server.url(), (file) => share(phase, ours, { ...options, file })),
          );
        }
      }
    }
    if (wanted("store")) {
      await inDatabase(
        server.url(),
        (file) => measure("store", () => ours.phase("beside", { n, file, other: old.store })),
      );
    }
    for (const age of wanted("outbox") ? inTurn(["new", "old"]) : []) {
      const both = async (file: string) => {
        for (const phase of ["emit", "relay"]) {
          await measure(`${phase} ${age}`, () => ours.phase(phase, { n, file }));
        }
      };
      await (age === "old" ? both(old.outbox) : inDatabase(server.url(), both));
    }
  }
  return report(judge(MEASURES, measured));
});
Deno.exit(missed.length > 0 ? 1 : Deno.exitCode);
