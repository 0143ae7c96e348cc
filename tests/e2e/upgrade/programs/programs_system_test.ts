/**
 * The programs in the previous release's commit compile and run against the working tree, or against the commit in
 * `PROGRAMS_AGAINST`. So do the programs of that tree itself, which the next release will have to run.
 */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { lastRelease } from "../../../support/releases.ts";
import { makeApi, makeTenant } from "../../process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../process/support/process.ts";
import { freePort } from "../../../support/free_port.ts";
import { PgServer, whyNoPostgres } from "../../../support/postgres.ts";
import { needsToolchain, OLDEST_PYTHON } from "../../../support/toolchains.ts";
import { type Break, unexplained } from "../breaks/accept.ts";
import { BREAKS } from "../breaks/list.ts";
import { buildOf } from "../differential/run/build.ts";
import { derivedProgram, type Export, namesUsedBy, programOf, projectOf } from "./support/programs.ts";
import { seededTypes } from "./support/seeded_types.ts";
import { type Checkout, checkOut, type Comparison, unpackClients, Workspace } from "./support/workspace.ts";

const TSC =
  ("node_modules/typescript/bin/tsc --strict --noEmit --target esnext --module nodenext --types node " +
    "--allowImportingTsExtensions --skipLibCheck").split(" ");

type Language = "ts" | "py";

const OPTIONS: Record<Language, string[]> = { ts: ["--lang", "ts"], py: ["--lang", "python", "--client"] };

interface Trial {
  workspace: Workspace;
  release: Checkout;
  head: Checkout;
}

const { name, ignore } = needsToolchain(
  "programs: those of the previous release and of this one compile and run",
  "python",
);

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

  const commit = lastRelease([]), release = await checkOut(commit, `${place.folder}/release`);
  await unpackClients(
    release,
    pathToFileURL(`${(await buildOf(commit)).root}dist/bundle/assets/clients`).href,
  );
  workspace.install(head, "pylota");
  const trial = { workspace, release, head };
  await t.step("TypeScript", (t) => checkClient(t, trial, "ts"));
  await t.step("Python", (t) => checkClient(t, trial, "py"));
  await t.step("mod.ts", () => checkLibrary(trial));
});

async function checkClient(t: Deno.TestContext, trial: Trial, language: Language): Promise<void> {
  const { workspace, release, head } = trial;
  const compareWith = (other: Checkout): Promise<Comparison> => {
    workspace.install(other, "released");
    return workspace.compare(language, "additive", entryPointsOf(other, language));
  };
  const generateWith = async (generator: Checkout): Promise<void> =>
    workspace.write(
      `events.${language}`,
      await workspace.generate(generator, "event-types.yaml", OPTIONS[language]),
    );

  const client = await compareWith(release);
  const generated = await compareGenerated(trial, language, "event-types.yaml");
  await t.step(
    "the exported types are compatible",
    () => assertListed(trial, `exports (${language})`, client.breaks),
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

  workspace.write(`derived.${language}`, derivedProgram(language, [client, generated].flatMap(keptExports)));
  const edited = BREAKS.filter(({ seenIn, release: version, call }) =>
    seenIn === "program" && version === release.version && call.source.endsWith(`${language}$`)
  );
  await t.step("each listed break of the release's program shows without its upgrade step", async () => {
    await generateWith(release);
    for (const one of edited) {
      const others = edited.filter((other) => other !== one);
      await assert.rejects(checkProgram(workspace, release, language, others), one.what);
    }
  });
  for (const [name, generator] of [["its own", release], ["the new", head]] as const) {
    await t.step(`the release's program works with ${name} generated types`, async () => {
      await generateWith(generator);
      await checkProgram(workspace, release, language, edited);
    });
  }
  await t.step("this release's program uses every export, and works", async () => {
    assertUsed(head, "client", language, (await compareWith(head)).exports);
    await checkProgram(workspace, head, language, []);
  });
}

/** An export that is gone is a listed break, so the derived program does not import it. */
const keptExports = ({ exports, breaks }: Comparison): Export[] =>
  exports.filter(({ name }) => !breaks.includes(`${name} is gone`));

/** Runs a commit's program with the new client, and checks its types. @param taken the upgrade steps to apply first */
async function checkProgram(
  workspace: Workspace,
  { root }: Checkout,
  language: Language,
  taken: readonly Break[],
): Promise<void> {
  writePrograms(workspace, root, taken);
  const program = programOf(root, "client", language);
  if (language === "ts") {
    await workspace.run("node", [...TSC, program, "derived.ts"]);
    await workspace.run("node", ["--import", "./derived.ts", program]);
  } else {
    await workspace.run("python", ["-c", `import derived, ${program.replace(".py", "")}`]);
    await workspace.run("mypy", ["--strict", program, "derived.py"]);
  }
}

function writePrograms(workspace: Workspace, root: string, taken: readonly Break[]): void {
  for (const file of readdirSync(projectOf(root))) {
    const edits = taken.flatMap(({ call, edit }) => call.test(file) ? edit! : []);
    const code = readFileSync(`${projectOf(root)}/${file}`, "utf8");
    workspace.write(file, edits.reduce((text, { from, to }) => text.replaceAll(from, to), code));
  }
}

async function checkLibrary(trial: Trial): Promise<void> {
  const { workspace, release, head } = trial;
  const compareWith = ({ root }: Checkout): Promise<Comparison> =>
    workspace.compare("ts", "additive", { "./mod.ts": [`${root}mod.ts`, `${head.root}mod.ts`] });
  const library = await compareWith(release);
  assertListed(trial, "mod.ts", library.breaks);
  assertUsed(head, "library", "ts", (await compareWith(head)).exports);
  workspace.write("mod.ts", `export * from "${pathToFileURL(`${head.root}mod.ts`)}";`);
  for (const { root } of [release, head]) {
    writePrograms(workspace, root, []);
    const program = programOf(root, "library", "ts");
    workspace.write("derived.ts", `import "./${program}";\n${derivedProgram("ts", keptExports(library))}`);
    await workspace.run(Deno.execPath(), [
      "run",
      "--check",
      "-RWE",
      `--config=${head.root}deno.json`,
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

async function compareGenerated(
  { workspace, release, head }: Trial,
  language: Language,
  file: string,
): Promise<Comparison> {
  workspace.write(`released_events.${language}`, await workspace.generate(release, file, OPTIONS[language]));
  workspace.write(`events.${language}`, await workspace.generate(head, file, OPTIONS[language]));
  if (language === "ts") {
    return workspace.compare("ts", "exact", { "./events.ts": ["released_events.ts", "events.ts"] });
  }
  await workspace.run(OLDEST_PYTHON, ["events.py"]);
  return workspace.compare("py", "exact", { events: ["released_events", "events"] });
}

/** The derived program uses the types, so the committed one has to use the functions and classes. */
function assertUsed(
  { root }: Checkout,
  name: "client" | "library",
  language: Language,
  exports: readonly Export[],
): void {
  const program = `${projectOf(root)}/${programOf(root, name, language)}`;
  const used = namesUsedBy(readFileSync(program, "utf8"), language);
  const unused = exports.filter(({ kind, module, name }) =>
    kind === "value" && !used.includes(`${module} ${name}`)
  );
  assertNone(unused.map(({ module, name }) => `${program} does not use ${name} of ${module}`));
}

function assertListed({ release: { version } }: Trial, call: string, found: readonly string[]): void {
  const applies = (one: Break): boolean =>
    one.seenIn === "types" && one.call.test(call) && one.release === version;
  assertNone(unexplained(found.map((what) => ({ call, what })), BREAKS.filter(applies)));
}

const assertNone = (faults: readonly string[]): void =>
  assert.ok(faults.length === 0, `\n${faults.join("\n")}`);
