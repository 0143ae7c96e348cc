/**
 * `deno task bench size`: the fleet on a large PostgreSQL store and on a small one at the same time, while retention
 * deletes as many events as arrive. `--only backlog` measures a large backlog instead. Exits with 1 when a cost
 * grows beyond its limit, and with 2 when it cannot measure. `bench/README.md` explains the method and the flags.
 */
import { cp } from "node:fs/promises";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { requireNamespace, runInNamespace } from "../fleet/namespace.ts";
import { buildReceivers } from "../fleet/receivers/client.ts";
import { buildPackage, WORKING_TREE } from "../fleet/service/packages.ts";
import { inFolder } from "../folder.ts";
import { conditions } from "../http/figures.ts";
import { postgresVersion } from "../databases.ts";
import { choiceOf, countOf, SWITCH, TEXT } from "../flags.ts";
import { findNode } from "../sides.ts";
import { benchBacklog } from "./backlog/run.ts";
import { reportSize } from "./report.ts";
import type { StorePlan } from "./run.ts";

const FULL = { tenants: 10_000, small: 100_000, large: 10_000_000, minutes: 20 };
const QUICK = { tenants: 100, small: 1_000, large: 100_000, minutes: 4 };
/** For each store. Together they get the fleet's steady load, which two cores can serve. */
const PER_SECOND = 50;

const OPTIONS = {
  deliveries: TEXT,
  folder: TEXT,
  minutes: TEXT,
  node: TEXT,
  only: TEXT,
  profile: TEXT,
  quick: SWITCH,
  rate: TEXT,
  rounds: TEXT,
  runtimes: TEXT,
  "seed-only": SWITCH,
  set: { ...TEXT, multiple: true },
} as const;
/** The flags that only one phase takes. */
const OWN_FLAGS = {
  history: ["minutes", "profile", "rate", "set"],
  backlog: ["deliveries", "rounds", "runtimes"],
};

function phaseOf(flags: { only?: string }): keyof typeof OWN_FLAGS {
  const [phase = "history", second] = choiceOf("only", flags.only, ["history", "backlog"] as const) ?? [];
  if (second !== undefined) {
    throw new Error(`Cannot use --only "${flags.only}": give one phase for each run.`);
  }
  const other = phase === "history" ? "backlog" : "history",
    foreign = OWN_FLAGS[other].find((flag) => flag in flags);
  if (foreign !== undefined) {
    throw new Error(`Cannot use --${foreign}: only "size --only ${other}" takes it.`);
  }
  return phase;
}

function settingOf(text: string): [name: string, value: string] {
  const [, name, value] = /^([\w.]+)=(.+)$/.exec(text) ?? [];
  if (name !== undefined) return [name, value!];
  throw new Error(`Cannot use --set "${text}": give a setting of PostgreSQL, such as wal_compression=lz4.`);
}

/** @returns the exit code */
async function benchSize(dir: string, signal: AbortSignal): Promise<number> {
  const flags = parseArgs({ args: Deno.args, options: OPTIONS }).values, sizes = flags.quick ? QUICK : FULL;
  for (const flag of ["folder", "profile"] as const) {
    if (flags[flag] === "") throw new Error(`Cannot use --${flag} "": give a folder.`);
  }
  if (flags["seed-only"] && flags.folder === undefined) {
    throw new Error("Cannot use --seed-only: the stores would be deleted at once. Give --folder.");
  }
  if (phaseOf(flags) === "backlog") return await benchBacklog(flags, dir, signal);
  const node = findNode(flags.node), profiles = flags.profile && resolve(flags.profile);
  const plans = (["small", "large"] as const).map((side): StorePlan => ({
    side,
    tenants: sizes.tenants,
    events: sizes[side],
    folder: resolve(flags.folder ?? dir, `size_${sizes.tenants}_${sizes[side]}`),
    minutes: countOf("minutes", flags.minutes, sizes.minutes),
    perSecond: countOf("rate", flags.rate, PER_SECOND),
    node: node.path,
    settings: Object.fromEntries((flags.set ?? []).map(settingOf)),
    profiles,
  }));
  await requireNamespace();
  if (profiles !== undefined) await Deno.mkdir(profiles, { recursive: true });
  await buildPackage(WORKING_TREE, `${dir}/small`);
  await buildReceivers(`${dir}/small`);
  await cp(`${dir}/small`, `${dir}/large`, { recursive: true });
  signal.throwIfAborted();
  const rounds = await Promise.all(
    plans.map((plan) =>
      runInNamespace(
        flags["seed-only"] ? { ...plan, minutes: 0 } : plan,
        `${dir}/${plan.side}`,
        import.meta.resolve("./run.ts"),
      )
    ),
  );
  if (flags["seed-only"]) return 0;
  const { markdown, missed } = reportSize(Object.assign({}, ...rounds.flat()));
  const versions = [`Node ${node.version} and PostgreSQL ${await postgresVersion()}`];
  console.log(`\n${conditions(1, versions, ["size", ...Deno.args])}\n\n${markdown}\n`);
  for (const name of missed) console.log(`missed: ${name}`);
  return missed.length > 0 ? 1 : 0;
}

Deno.exit(await inFolder(benchSize));
