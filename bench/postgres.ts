/**
 * `deno task bench:postgres [--quick] [--rounds N] [--events N] [--only arrivals,instances,store,outbox]`: what
 * PostgreSQL costs at once, over time and between instances, on a server of its own (fsync on). Two sides in turn, in
 * each round. Exits 1 when a target is missed.
 *
 * - arrivals: from a commit in an application's database to the receiver, and through the API
 * - instances: two instances on one database, and one
 * - store: a database through which a million events went, and an empty one
 * - outbox: the same for the outbox in an application's database
 */
import { parseArgs } from "node:util";
import { PgServer } from "../tests/support/postgres.ts";
import { arrivals } from "./arrivals.ts";
import { startReceiver } from "./children.ts";
import { createDatabase, inDatabase } from "./databases.ts";
import type { Found } from "./roles/role.ts";
import { inFolder } from "./folder.ts";
import { share } from "./instances.ts";
import { judge, type Measure, of, quotient, type Round } from "./measures.ts";
import { makeOurs } from "./ours.ts";
import { quiet } from "./quiet.ts";
import { report, say } from "./report.ts";

const FULL = { rounds: 3, n: 20_000, shared: 60_000, events: 1_000_000, quietMs: 6_000 };
const QUICK = { rounds: 1, n: 2_000, shared: 2_000, events: 20_000, quietMs: 0 };
/** The events that make a database old go in so many parts, each by a new process. */
const PARTS = 10;

const { values: flags } = parseArgs({
  args: Deno.args,
  options: {
    quick: { type: "boolean", default: false },
    rounds: { type: "string" },
    events: { type: "string" },
    only: { type: "string" },
  },
});
const sizes = flags.quick ? QUICK : FULL;
const rounds = Number(flags.rounds ?? sizes.rounds), events = Number(flags.events ?? sizes.events);
const wanted = (part: string): boolean => flags.only?.split(",").includes(part) ?? true;

/** What instances do together. Those that write to the same owners at the same moment get in each other's way. */
const TOGETHER = [
  { name: "flood", phase: "flood", owners: 50_000, target: { kind: "at least", bound: 1 } },
  { name: "flood of 1,000 owners", phase: "flood", owners: 1_000 },
  { name: "drain", phase: "drain", target: { kind: "at least", bound: 1 } },
] as const;

function together({ name, ...more }: typeof TOGETHER[number]): Measure {
  const [one, two] = [1, 2].map((instances) => of(`${name} by ${instances}`, "perSecond"));
  return {
    name: `${name}: two instances / one`,
    unit: "/s",
    value: two!,
    ratio: quotient(two!, one!),
    ..."target" in more && { target: more.target },
  };
}

/** The rate in a database that is old, and in an empty one. */
const cost = (what: string, old: Measure["value"], empty: Measure["value"]): Measure => ({
  name: `${what} after ${events.toLocaleString("en-US")} events: cost / at first`,
  unit: "/s",
  value: old,
  ratio: quotient(empty, old),
  target: { kind: "at most", bound: 1.2 },
});

const MEASURES: Measure[] = [
  {
    name: "commit to receipt at 200/s, p50: outbox / API",
    unit: "ms",
    value: of("arrivals", "outboxMs"),
    ratio: quotient(of("arrivals", "outboxMs"), of("arrivals", "apiMs")),
    target: { kind: "at most", bound: 3 },
  },
  ...TOGETHER.map(together),
  cost("store: append", of("store", "appendOther"), of("store", "append")),
  cost("store: append and drain", of("store", "drainOther"), of("store", "drain")),
  ...["emit", "relay"].map((phase) =>
    cost(`outbox: ${phase}`, of(`${phase} old`, "perSecond"), of(`${phase} new`, "perSecond"))
  ),
];

const missed = await inFolder(async (dir) => {
  await using server = await PgServer.start({
    settings: { fsync: "on", shared_buffers: "256MB", max_wal_size: "4GB", synchronous_commit: "on" },
  });
  const { origin } = await startReceiver(), ours = makeOurs(dir, origin), { n, shared } = sizes;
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
    if (wanted("arrivals")) await inDatabase(server.url(), (url) => measure("arrivals", () => arrivals(url)));
    /** The first of the two is another one each time. */
    const inTurn = <T>(sides: T[]): T[] => index % 2 === 1 ? sides : sides.toReversed();
    for (const { name, phase, ...more } of wanted("instances") ? TOGETHER : []) {
      for (const instances of inTurn([1, 2])) {
        await measure(
          `${name} by ${instances}`,
          () =>
            inDatabase(
              server.url(),
              (file) => share(phase, ours, { ...more, n: shared, instances, file, origin }),
            ),
        );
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
Deno.exit(missed.length > 0 ? 1 : 0);
