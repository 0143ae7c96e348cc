/**
 * Runs one script of a user's calls with the previous release's package and with the working tree, and compares what
 * the user observes. `PROGRAMS_FROM` and `PROGRAMS_AGAINST` name other commits, and `PROGRAMS_PART` parts of the script.
 */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { lastRelease } from "../../../support/releases.ts";
import { DESCRIPTIONS } from "../../../../cli/commands/descriptions.ts";
import { ROOT } from "../../../support/runtime.ts";
import { needsToolchain } from "../../../support/toolchains.ts";
import { makePlace } from "../../process/support/process.ts";
import { unexplained } from "../breaks/accept.ts";
import { BREAKS } from "../breaks/list.ts";
import { compare, unexpectedEnds } from "./compare/compare.ts";
import type { Outcome } from "./compare/outcome.ts";
import { type Build, buildOf } from "./run/build.ts";
import { Session } from "./run/session.ts";
import { EVERY_MODE, SCRIPT } from "./script/all.ts";

const { PROGRAMS_FROM, PROGRAMS_AGAINST, PROGRAMS_PART } = Deno.env.toObject();
const PARTS = PROGRAMS_PART?.split(",") ?? Object.keys(SCRIPT);
const ARTIFACTS = `${ROOT}tests/artifacts/differential`;

async function playScript(build: Build, previous: Build): Promise<Outcome[]> {
  await using place = await makePlace();
  const outcomes: Outcome[] = [];
  for (const [name, { modes, play }] of Object.entries(SCRIPT)) {
    if (!PARTS.includes(name)) continue;
    for (const [i, mode] of modes.entries()) {
      await using session = new Session(build, previous, mode, `${place.folder}/${name}-${i}`);
      await session.open();
      // The calls before this one often show why the script cannot go on, so they are still compared.
      await play(session).catch(({ message }) =>
        session.record(`the rest of "${name}" ${i}`, { failed: true, result: message })
      );
      outcomes.push(...session.outcomes);
    }
  }
  return outcomes;
}

const assertNone = (faults: readonly string[]): void =>
  assert.ok(faults.length === 0, `\n${faults.join("\n")}\n\nAll outcomes are in ${ARTIFACTS}.`);

Deno.test(
  needsToolchain("differential: a user of the previous release notices no unlisted break", "python"),
  async (t) => {
    assert.ok(PARTS.every((name) => name in SCRIPT), `The parts are ${Object.keys(SCRIPT).join(", ")}.`);
    const previous = await buildOf(PROGRAMS_FROM ?? lastRelease([])), head = await buildOf(PROGRAMS_AGAINST);
    const [before, after] = await Promise.all([playScript(previous, previous), playScript(head, previous)]);
    const isWhole = !PROGRAMS_PART && !PROGRAMS_AGAINST;
    const breaks = BREAKS.filter(({ release, seenIn, call }) =>
      release === previous.version && seenIn === "behaviour" &&
      (isWhole || before.some((one) => call.test(one.call)))
    );
    mkdirSync(ARTIFACTS, { recursive: true });
    for (const [name, outcomes] of Object.entries({ before, after })) {
      writeFileSync(`${ARTIFACTS}/${name}.json`, JSON.stringify(outcomes, null, 2));
    }
    await t.step("both releases play the whole script", () => {
      const stops = before.filter(({ call }) => call.includes(": the rest of "));
      assertNone([...unexpectedEnds([], stops), ...unexpectedEnds(before, after)]);
    });
    await t.step(
      "each difference is a listed break",
      () => assertNone(unexplained(compare(before, after), breaks)),
    );
    if (isWhole) await t.step("each command is called in each mode", () => assertNone(uncalled(after)));
  },
);

/** A call counts if it reaches the command's work: it asks for no help, and is not meant to be refused. */
function uncalled(outcomes: readonly Outcome[]): string[] {
  const calls = outcomes.filter(({ call, kind }) => kind !== "invalid" && !call.includes("--help"));
  return DESCRIPTIONS.flatMap(({ name }) =>
    EVERY_MODE.filter(({ json, terminal }) =>
      !calls.some(({ call }) => {
        const [, scene, line] = /^(.*?): (.*)/.exec(call)!;
        return `${line} `.startsWith(`${name} `) && line!.includes(" --json") === json &&
          scene!.endsWith("(terminal)") === terminal;
      })
    ).map((mode) => `The script has no line for "${name}" with ${JSON.stringify(mode)}.`)
  );
}
