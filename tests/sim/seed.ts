/**
 * One run. First a script with faults. Then the faults stop, and virtual days pass until nothing is left to
 * do.
 */
import { HOUR_MS, MAX_DEADLINE_MS, MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import { updatePartner } from "../../actors/accounts/tenants/tenancy.ts";
import { setTransformation } from "../../actors/accounts/endpoints/transformations.ts";
import { codeVersionOf } from "../../lib/store/rows/transformations.ts";
import { act, goOn, skip } from "./actions.ts";
import { NEVER_FAILS } from "./code.ts";
import { drill } from "./drill.ts";
import { type Account, checkEnd, isHeld, standing, unfinished } from "./final.ts";
import { checkLiveness } from "./liveness.ts";
import type { Violation } from "./model.ts";
import { MOODS } from "./acts.ts";
import { Rng } from "./rng.ts";
import { makeScript, type Script } from "./script.ts";
import { type Cast, setUp } from "./setup.ts";
import type { StoreFault } from "./weather.ts";
import { World } from "./world.ts";

export interface Result {
  seed: number;
  /** The first rule that was broken. Null: none. */
  violation: Violation | null;
  /** A hash of the whole trace. Equal seeds give equal hashes. */
  hash: number;
  /** The last lines of the trace. */
  lines: string[];
  counts: [string, number][];
  account: Account | null;
  commits: number;
  /** How many commits came before the faults stopped. */
  commitsBeforeCalm: number;
  /** By how much the wall clock moved in all, ms. */
  virtualMs: number;
}

/** Retries end after about 72 h. Replays and parked deliveries start again. */
const MAX_AHEAD_MS = 20 * 24 * HOUR_MS;
const MAX_ROUNDS = 1_500;
/** Long enough for a job to throw 13 times and become a dead letter. */
const POISONED_ROUNDS = 60;

export const scriptOf = (seed: number): Script => makeScript(new Rng(seed).fork("script"));

export async function runScript(
  script: Script,
  options: { seed: number; atCommit?: (index: number) => StoreFault | null } = { seed: script.seed },
): Promise<Result> {
  const world = new World(options.seed, script.config);
  world.atCommit = options.atCommit ?? null;
  const broken = () => world.model.violations.length > 0;
  const unhandled = (event: PromiseRejectionEvent) => {
    event.preventDefault();
    world.model.violated("unhandled", `${(event.reason as Error)?.stack ?? event.reason}`);
  };
  globalThis.addEventListener("unhandledrejection", unhandled);
  const began = world.clock.now();
  let account: Account | null = null, commitsBeforeCalm = 0;
  try {
    const cast = await setUp(world);
    for (let i = 0; i < script.config.isolates; i++) world.spawn();
    for (const step of script.steps) world.clock.after(step.at, () => act(world, cast, step));
    await world.clock.run((script.steps.at(-1)?.at ?? 0) + 30 * SECOND_MS, broken);
    while (world.isStoreFailing && !broken()) await world.clock.run(SECOND_MS, broken);
    commitsBeforeCalm = world.commits;
    if (!broken()) {
      await comeToRest(world, cast, broken);
      if (!broken()) account = checkEnd(world);
    }
  } finally {
    world.end();
    await world.clock.run(0);
    globalThis.removeEventListener("unhandledrejection", unhandled);
  }
  return {
    seed: options.seed,
    violation: world.model.violations[0] ?? null,
    hash: world.hash,
    lines: world.lines,
    counts: [...world.tally.counts],
    account,
    commits: world.commits,
    commitsBeforeCalm,
    virtualMs: world.clock.now() - began,
  };
}

/** The faults stop. Time goes from one due job to the next until there is none. */
async function comeToRest(world: World, cast: Cast, broken: () => boolean): Promise<void> {
  const { clock, model, config } = world;
  world.weather.calm = true;
  world.weather.outageUntil = -1;
  world.cronStoppedUntil = -1;
  world.unopenable.clear();
  world.trace("calm");
  cast.hosts.forEach((host, i) =>
    world.net.mood(host, config.oneStaysDown && i === 0 ? MOODS.hopeless : MOODS.healthy)
  );
  await clock.run(45 * SECOND_MS, broken); // dead isolates start again, stopping ones have stopped
  if (config.ingestion) await checkLiveness(world, cast, broken);
  if (!config.staysSuspended) await reactivateAll(world, cast);
  await correctCode(world);
  liftThrottle(world);
  if (config.drill) await drill(world, cast, broken);
  const limit = clock.now() + MAX_AHEAD_MS;
  for (let round = 0; round < MAX_ROUNDS && !broken() && clock.now() < limit; round++) {
    if (model.jobs.dead.size > 0 || round > POISONED_ROUNDS) world.poisoned.clear();
    await redrive(world);
    // In a line each event has its 72 hours, one after the other.
    if (clock.now() > limit - MAX_AHEAD_MS / 2) world.net.mood(cast.hosts[0]!, MOODS.healthy);
    const { due } = model.jobs;
    if (due.size === 0) await decide(world);
    if (
      due.size === 0 && model.jobs.dead.size === 0 && round > 0 && (round > 9 || !parkedForNothing(world))
    ) {
      await clock.run(MAX_DEADLINE_MS + SECOND_MS, broken); // attempts that lost their claims end by themselves
      if (due.size === 0 && unfinished(world).length + standing(world).length === 0) return;
    }
    const wait = model.jobs.nextDue - clock.now();
    if (wait > 0 && wait < Infinity) clock.jump(Math.ceil(wait * 1.02)); // includes jobs due soon after
    world.sweep();
    const idle = () =>
      broken() || model.jobs.nextDue > clock.now() && ![...due.values()].some(({ claimed }) => claimed);
    await clock.run(50, broken);
    await clock.run(MINUTE_MS, idle);
  }
}

/** Something is parked though its partner is active. A sweep has to free it. */
function parkedForNothing(world: World): boolean {
  for (const row of world.model.jobs.parked) {
    if (!isHeld(world, row)) return true;
  }
  return false;
}

async function reactivateAll(world: World, cast: Cast): Promise<void> {
  await world.clock.run(MINUTE_MS, () => world.serving.length > 0);
  const isolate = world.serving[0];
  if (isolate === undefined) return world.model.violated("J1", "no isolate came back");
  for (const partner of cast.partners) {
    // The sweep frees what an earlier reactivation left parked.
    const done = updatePartner(isolate.system, partner, { status: "active" }, null);
    world.client(done.then(async ({ reactivated }) => {
      if (reactivated) await isolate.system.deliveries.unpark(partner);
    }));
    await world.clock.run(SECOND_MS);
  }
}

/** Ends one throttle early, as a person does. The others run out. */
function liftThrottle(world: World): void {
  const isolate = world.serving.at(-1);
  const row = world.model.endpoints.values().map(({ now }) => now)
    .find(({ throttle, paused_at }) => !paused_at && (throttle?.until ?? 0) > world.clock.now());
  if (isolate !== undefined && row !== undefined) world.client(goOn(isolate, row.id));
}

/** Skips what has stopped an owner, as a person does. And time goes on to the next look at all lines. */
async function decide(world: World): Promise<void> {
  const places = standing(world), isolate = world.serving[0];
  if (places.length === 0 || isolate === undefined) return;
  for (const place of places) if (place.state === "stopped") world.client(skip(world, isolate, place));
  await world.clock.run(SECOND_MS);
  if (world.model.jobs.due.size === 0) {
    world.clock.jump(10.5 * MINUTE_MS - world.clock.now() % (10 * MINUTE_MS));
  }
}

/** Every endpoint with code gets a version that works. It is left to the sweep to free what waited for it. */
async function correctCode(world: World): Promise<void> {
  for (const { now: row } of world.model.endpoints.values()) {
    if (row.deleted_at !== null || codeVersionOf(row) === null) continue;
    await world.clock.run(MINUTE_MS, () => world.serving.length > 0);
    world.client(setTransformation(world.serving[0]!.system, row.id, NEVER_FAILS, null));
    await world.clock.run(SECOND_MS);
  }
}

/** Puts dead letters back to work, as an operator does. */
async function redrive(world: World): Promise<void> {
  for (const { id } of [...world.model.jobs.dead.values()]) {
    world.tally.count("redriven");
    const isolate = world.serving[0];
    if (isolate !== undefined) world.client(isolate.system.deliveries.redrive(id));
    await world.clock.run(SECOND_MS);
  }
}
