/**
 * Programs that were written against a release compile and run against the working tree, or against the commit in
 * `PROGRAMS_AGAINST`. A release's exports come from its archived clients, and its generated names from its own command.
 */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { RELEASES } from "../../../../bench/suite/releases.ts";
import { isBefore } from "../../../../lib/store/versions/older_instances.ts";
import { makeApi, makeTenant } from "../../process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../process/support/process.ts";
import { freePort } from "../../../support/free_port.ts";
import { PgServer, whyNoPostgres } from "../../../support/postgres.ts";
import { ROOT } from "../../../support/runtime.ts";
import { sampled } from "../../../support/sizes.ts";
import { needsToolchain, OLDEST_PYTHON } from "../../../support/toolchains.ts";
import { type Break, unexplained } from "../breaks/accept.ts";
import { BREAKS } from "../breaks/list.ts";
import {
  derivedProgram,
  type Export,
  namesUsedBy,
  programsOf,
  PROJECT,
  VERSIONS,
} from "./support/programs.ts";
import { seededTypes } from "./support/seeded_types.ts";
import { type Checkout, checkOut, type Comparison, unpackClients, Workspace } from "./support/workspace.ts";

/** Where no type serves both 0.11.0 and 0.12.0. `docs/decisions/compatible-types.md` gives the reasons. */
const CONFLICTS: Record<string, RegExp> = {
  "0.11.0": /^Pylota\.(send|send_batch|portal)\(\) may now be (Accepted|Refused|PortalLink)$/,
  "0.12.0": /^KeyCreate\.permissions no longer accepts undefined$/,
};
const TSC =
  ("node_modules/typescript/bin/tsc --strict --noEmit --target esnext --module nodenext --types node " +
    "--allowImportingTsExtensions --skipLibCheck").split(" ");

type Language = "ts" | "py";

interface Trial {
  workspace: Workspace;
  release: Checkout;
  head: Checkout;
}

const { name, ignore } = needsToolchain("programs: those of each release still compile and run", "python");

Deno.test({ name, ignore: ignore || whyNoPostgres !== null }, async (t) => {
  await using database = await PgServer.start();
  const RECEIVER_PORT = String(freePort());
  await using place = await makePlace({ PM_ALLOWED_TARGETS: `127.0.0.1:${RECEIVER_PORT}` });
  const head = await checkOut(Deno.env.get("PROGRAMS_AGAINST"), `${place.folder}/head`);
  await using _service = await startService(place.env, { root: head.root });
  const PYLOTA_URL = `http://127.0.0.1:${place.env.PM_PORT}`;
  await unpackClients(head, PYLOTA_URL);
  const workspace = await Workspace.create(`${place.folder}/project`, {
    PYLOTA_URL,
    PYLOTA_KEY: FIRST_KEY,
    RECEIVER_PORT,
    DATABASE_URL: database.url(),
    STORE: place.env.PM_STORE!,
    TENANT: await makeTenant(makeApi(place.env.PM_PORT!, FIRST_KEY), "acme"),
  });
  workspace.copy(`${head.folder}/pylota-webhooks`, "pylota-webhooks");
  workspace.write("seeded.json", JSON.stringify(await seededTypes()));
  await workspace.run(`${head.folder}/pylota-webhooks`, [
    "types",
    "push",
    `${workspace.folder}/event-types.yaml`,
  ]);

  // The newest release's programs import those of the releases in between.
  const versions = VERSIONS.filter((version) => !isBefore(head.version, version));
  for (const version of sampled(new Set([versions[0]!, versions.at(-1)!]), versions)) {
    const release = await checkOut(RELEASES[version], `${place.folder}/${version}`),
      trial = { workspace, release, head };
    assert.equal(release.version, version, `Add ${version} to RELEASES in bench/suite/releases.ts.`);
    await unpackClients(release, pathToFileURL(`${ROOT}clients/released/${version}`).href);
    workspace.install(release, "released");
    await t.step(`${version}, TypeScript`, (t) => checkClient(t, trial, "ts"));
    await t.step(`${version}, Python`, (t) => checkClient(t, trial, "py"));
    await t.step(`${version}, mod.ts`, () => checkLibrary(trial));
  }
});

async function checkClient(t: Deno.TestContext, trial: Trial, language: Language): Promise<void> {
  const { workspace, release, head } = trial, program = programsOf(release.version)[language];
  workspace.install(head, "pylota");
  const client = await workspace.compare(language, "additive", entryPointsOf(release, language));
  const generated = await compareGenerated(trial, language, "event-types.yaml");
  const derived = `derived.${language}`;
  workspace.write(derived, derivedProgram(language, [...client.exports, ...generated.exports]));

  await t.step("the program uses every export", () => assertUsed(program, client.exports));
  await t.step(
    "the exported types are compatible",
    () =>
      assertListed(
        trial,
        `exports (${language})`,
        client.breaks.filter((one) => !CONFLICTS[release.version]?.test(one)),
      ),
  );
  await t.step("generated names keep their meaning", async () => {
    const seeded = await compareGenerated(trial, language, "seeded.json");
    assertListed(trial, `generated names (${language})`, [...generated.breaks, ...seeded.breaks]);
  });
  if (language === "ts") {
    await t.step(
      "each method sends the same request",
      async () => void await workspace.run("node", ["requests.mjs"]),
    );
  }

  const stages = [
    ["with its own client and generated types", release, release],
    ["with the new client", head, release],
    ["with the new client and generated types", head, head],
  ] as const;
  for (const [name, clients, generator] of stages) {
    await t.step(`the program works ${name}`, async () => {
      workspace.install(clients, "pylota");
      workspace.write(
        `events.${language}`,
        await workspace.generate(generator, "event-types.yaml", optionsOf(release, language)),
      );
      if (clients !== generator) await assertBroken(trial, language);
      writePrograms(workspace, clients.version);
      // With a release's own client, the type checker reads only files that never change.
      const checksTypes = sampled(clients === head || release.version === head.version, true);
      if (language === "ts") {
        if (checksTypes) await workspace.run("node", [...TSC, program, derived]);
      } else if (checksTypes) await workspace.run("mypy", ["--strict", program, derived]);
      await runProgram(trial, language);
    });
  }
}

function runProgram({ workspace, release }: Trial, language: Language): Promise<string> {
  const program = programsOf(release.version)[language];
  return language === "ts"
    ? workspace.run("node", ["--import", "./derived.ts", program])
    : workspace.run("python", ["-c", `import derived, ${program.replace(".py", "")}`]);
}

/** Writes the committed programs with the upgrade steps that the clients of `version` need, but for that of `skipped`. */
function writePrograms(workspace: Workspace, version: string, skipped?: Break): void {
  for (const file of readdirSync(PROJECT)) {
    const edits = BREAKS.flatMap((one) =>
      one !== skipped && one.edit && one.call.test(file) && isBefore(one.release, version) ? one.edit : []
    );
    const code = readFileSync(`${PROJECT}/${file}`, "utf8");
    workspace.write(file, edits.reduce((text, { from, to }) => text.replaceAll(from, to), code));
  }
}

/** Each listed break of the release's program must show while its upgrade step is not taken. */
async function assertBroken(trial: Trial, language: Language): Promise<void> {
  const { workspace, release, head } = trial, program = programsOf(release.version)[language];
  for (const one of BREAKS) {
    if (one.seenIn !== "program" || one.release !== release.version || !one.call.test(program)) continue;
    if (!isBefore(one.release, head.version)) continue;
    writePrograms(workspace, head.version, one);
    await assert.rejects(runProgram(trial, language), one.what);
  }
}

async function checkLibrary(trial: Trial): Promise<void> {
  const { workspace, release, head } = trial;
  const program = programsOf(release.version).library;
  const { exports, breaks } = await workspace.compare("ts", "additive", {
    "./mod.ts": [`${release.root}mod.ts`, `${head.root}mod.ts`],
  });
  assertUsed(program, exports);
  assertListed(trial, "mod.ts", breaks);
  workspace.write("derived.ts", `import "./${program}";\n${derivedProgram("ts", exports)}`);
  // The type check is slow, so it runs for a release only while that release is the head.
  for (const [{ root }, check] of [[release, "--no-check"], [head, "--check"]] as const) {
    workspace.write("mod.ts", `export * from "${pathToFileURL(`${root}mod.ts`)}";`);
    await workspace.run(Deno.execPath(), [
      "run",
      check,
      "-RWE",
      `--config=${root}deno.json`,
      "derived.ts",
    ]);
  }
}

/** The release's public modules, each with what is compared. */
function entryPointsOf({ folder }: Checkout, language: Language): Record<string, string[]> {
  const packages = ["released", "pylota"];
  if (language === "py") {
    const modules = readdirSync(`${folder}/site/pylota`).flatMap((name) =>
      /^[a-z]\w*(?=\.py$|$)/.exec(name) ?? []
    );
    return Object.fromEntries(
      ["", ...modules.map((name) => `.${name}`)].map((path) => [
        `pylota${path}`,
        packages.map((name) => name + path),
      ]),
    );
  }
  const { exports } = JSON.parse(readFileSync(`${folder}/package/package.json`, "utf8"));
  return Object.fromEntries(
    Object.keys(exports).filter((path) => exports[path].default !== undefined).map((path) => [
      `pylota${path.slice(1)}`,
      packages.map((name) => `node_modules/${name}/${exports[path].default.replace(/js$/, "d.ts")}`),
    ]),
  );
}

const optionsOf = ({ version }: Checkout, language: Language): string[] =>
  language === "ts" ? ["--lang", "ts"] : ["--lang", "python", ...version === "0.11.0" ? [] : ["--client"]];

async function compareGenerated(
  { workspace, release, head }: Trial,
  language: Language,
  file: string,
): Promise<Comparison> {
  let before = await workspace.generate(release, file, optionsOf(release, language));
  let after = await workspace.generate(head, file, optionsOf(release, language));
  // Where two releases gave one name to different types, the module names a replacement, which is compared instead.
  for (
    const [, name, instead] of after.matchAll(
      new RegExp(`release ${release.version} named (\\w+) is (\\w+)`, "g"),
    )
  ) {
    before = before.replace(new RegExp(`\\b${name}\\b`, "g"), `${name}_Replaced`);
    after += `${language === "ts" ? "export type " : ""}${name}_Replaced = ${instead}\n`;
  }
  workspace.write(`released_events.${language}`, before);
  workspace.write(`events.${language}`, after);
  if (language === "ts") {
    return workspace.compare("ts", "exact", { "./events.ts": ["released_events.ts", "events.ts"] });
  }
  await workspace.run(OLDEST_PYTHON, ["events.py"]);
  return workspace.compare("py", "exact", { events: ["released_events", "events"] });
}

/** The derived program uses the types, so the committed one has to use the functions and classes. */
function assertUsed(program: string, exports: readonly Export[]): void {
  const used = namesUsedBy(program);
  const unused = exports.filter(({ kind, module, name }) =>
    kind === "value" && !used.includes(`${module} ${name}`)
  );
  assertNone(unused.map(({ module, name }) => `${program} does not use ${name} of ${module}`));
}

/** A break of one release also breaks the programs of those before it. Only its own release has to show it. */
function assertListed({ release: { version } }: Trial, call: string, found: readonly string[]): void {
  const applies = (one: Break): boolean =>
    one.seenIn === "types" && one.call.test(call) && !isBefore(one.release, version) &&
    (one.release === version || found.some((what) => one.what.test(what)));
  assertNone(unexplained(found.map((what) => ({ call, what })), BREAKS.filter(applies)));
}

const assertNone = (faults: readonly string[]): void =>
  assert.ok(faults.length === 0, `\n${faults.join("\n")}`);
