/**
 * What hostile input costs. Exits 1 when it costs more than in the last release. `--only WORDS` keeps the measures that have them in their name.
 *
 *   deno task bench hostile                  stalls of the event loop, growth with the input's size
 *   deno task bench hostile --still-clock    the stalls where no work can be timed or ended, as on Workers. Also with --attacks
 *   deno task bench hostile --attacks        what another tenant notices of each attack, beside a calm time of the same minute
 *   deno task bench hostile --grow SECONDS   looks for worse texts, so long for each door, and keeps them in the corpus
 */
import { parseArgs } from "node:util";
import { SWITCH, TEXT } from "../flags.ts";
import { growth } from "./growth.ts";
import { bodyStalls, doorStalls, largeStateStalls, threadlessStalls } from "./stalls.ts";
import { type Case, CASES } from "./cases.ts";
import { doors, readCorpus } from "../../tests/e2e/hostile/corpus.ts";
import { grow } from "./grow.ts";
import { broken, measureCase, type Measured } from "./measure.ts";
import { NO_LIMITS } from "../../tests/e2e/hostile/world.ts";
import { ON_STILL_HOST } from "../../tests/e2e/hostile/still_host.ts";
import { type Ratio, repeatedRegressions, type Wanted } from "./ratio.ts";
import { STILL_STALLS } from "./still_clock.ts";
import { openMeasuredWorld } from "./world.ts";

const { values: { only = "", grow: seconds, attacks, "still-clock": isStill } } = parseArgs({
  options: { only: TEXT, grow: TEXT, attacks: SWITCH, "still-clock": SWITCH },
});
const wanted = ({ name }: { name: string }) => name.includes(only);
const host = isStill ? ON_STILL_HOST : {};
/** A busy machine and its disk stop processes as they like. What the service does to itself, it does each time. */
const TRIES = 3;
let noticed = 0;

/** @returns whether the attack is noticed in every try */
async function isNoticed(attack: Case): Promise<boolean> {
  for (let tried = 0; tried < TRIES; tried++) {
    await using world = await openMeasuredWorld({ ...host, PM_LOG: "off" });
    const found = await measureCase(attack, world), faults = broken(found);
    say(found, faults);
    if (faults.length === 0) return false;
  }
  return true;
}

function say(
  { name, stall, idleStall, health, delivery, memory, answers }: Measured,
  faults: string[],
): void {
  console.log(
    `stall ${stall} (idle ${idleStall}) · health ${health.calm} → ${health.attacked} · delivery ${delivery.calm} → ${delivery.attacked} ms`,
    `· ${memory} MB · ${name} (${answers}) ${faults.length > 0 ? `NOTICED: ${faults}` : ""}`,
  );
}

async function measureRatios(): Promise<void> {
  const timed = [growth, bodyStalls, threadlessStalls, doorStalls, largeStateStalls];
  async function* measure(isChosen: Wanted): AsyncGenerator<Ratio> {
    for (const ratios of isStill ? STILL_STALLS : timed) {
      for await (const found of ratios((name) => wanted({ name }) && isChosen(name))) {
        const { name, ratio, of, most } = found;
        console.log(`${ratio.toFixed(2)} × ${of} · ${name}${ratio > most ? ` · OVER ${most}` : ""}`);
        yield found;
      }
    }
  }
  for (const { name } of await repeatedRegressions(measure, TRIES, isStill ?? false)) {
    console.log(`missed: ${name}`);
    noticed++;
  }
}

if (seconds !== undefined) {
  await using world = await openMeasuredWorld({ ...NO_LIMITS, PM_LOG: "off" });
  await grow(readCorpus(), doors().filter(wanted), Number(seconds), world);
} else {
  if (!attacks) await measureRatios();
  else for (const attack of CASES.filter(wanted)) if (await isNoticed(attack)) noticed++;
  console.log(noticed === 0 ? "All are within their limits." : `${noticed} are over their limits.`);
  Deno.exitCode = noticed === 0 ? 0 : 1;
}
