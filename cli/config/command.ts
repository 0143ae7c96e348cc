/** `config export`, `config diff` and `config apply`: a service's configuration as a file in version control. */
import { readFile, stat, writeFile } from "node:fs/promises";
import { WITHHELD_SETTINGS } from "../../actors/accounts/endpoints/declared/export.ts";
import { SECTION_NAMES, type SectionName } from "../../routes/api/config/protocol.ts";
import { openApi } from "../api.ts";
import { type Command, CommandLineError, type Line, Refused } from "../command.ts";
import { confirm } from "../confirm.ts";
import { readDocuments } from "../files/read_documents.ts";
import { fileName } from "../files/read_file.ts";
import { exportConfig, formatConfig } from "./export.ts";
import { applyPlan, type Change, planConfig } from "./plan.ts";
import { type ConfigFile, readConfig } from "./read_config.ts";
import { report, risksOf } from "./report.ts";
import { checkTarget, confirmBreaking } from "./target.ts";
import { unsetFault, type UnsetVariable } from "./variables.ts";

/** 1 and 2 are the failures of every command. */
const EXIT_DIFFERS = 3, EXIT_BREAKING = 4;

function sectionsOf(line: Line): SectionName[] {
  const wanted = new Set<string>(line.list("only") ?? SECTION_NAMES);
  const sections = SECTION_NAMES.filter((name) => wanted.has(name));
  if (sections.length > 0 && sections.length === wanted.size) return sections;
  throw new CommandLineError(`--only takes some of ${SECTION_NAMES.join(", ")}`);
}

async function runExport(line: Line): Promise<void> {
  const { document, variables, warnings } = await exportConfig(openApi(line), sectionsOf(line));
  const output = line.text("output") ?? "-";
  const format = line.text("format") ?? (/\.json$/i.test(output) ? "json" : "yaml");
  if (line.text("format") === "yaml" && output === "-" && line.json) {
    warnings.push({ path: "--format", message: "has no effect, because --json prints JSON" });
  } else if (format === "yaml" && /\.json$/i.test(output)) {
    warnings.push({
      path: "--output",
      message: "ends in .json but gets YAML, so rename the file before you apply it",
    });
  }
  const text = await formatConfig(document, format === "json");
  if (output === "-") line.answer(document, text, { isVerbatim: true });
  else {
    await confirmOverwrite(line, output, `${text}\n`);
    await writeFile(output, `${text}\n`).catch(({ code }) => {
      throw new Refused("unwritable", `Cannot write ${fileName(output)}: ${code}.`, "Check --output.");
    });
    line.answer({ file: fileName(output), variables }, `Wrote ${fileName(output)}.`);
  }
  for (const { path, message } of warnings) line.notice(`warning: ${path} ${message}`);
  if (variables.length > 0 && !line.json) {
    line.notice(`To apply the file, set these variables: ${variables.join(", ")}`);
  }
}

/** A file that was edited has comments and variables, which the service does not know. @throws Refused */
async function confirmOverwrite(line: Line, path: string, text: string): Promise<void> {
  const found = await stat(path).catch(() => null);
  if (!found?.isFile() || found.size === 0 || await readFile(path, "utf8").catch(() => null) === text) return;
  await confirm(line, `${fileName(path)} exists with other content, which the export replaces.`);
}

/** A diff needs no secret, because nobody can read one back from the service. @throws Refused */
function checkUnset(file: ConfigFile, applies: boolean): void {
  const { unset } = file.variables;
  const isSecret = ({ path, entry }: UnsetVariable): boolean =>
    [...WITHHELD_SETTINGS, "secrets"].includes(path.slice(entry.length + 1).split(".")[0]!);
  file.refuse(unset.filter((one) => applies || !isSecret(one)).map(unsetFault));
  for (const { path, name } of unset) {
    file.warnings.push({ path, message: `is not compared, because ${name} is not set` });
  }
}

async function runFile(line: Line, applies: boolean): Promise<Change[]> {
  const file = await readConfig(await readDocuments(line.args[0]!, "invalid_config"), line),
    api = openApi(line);
  await checkTarget(line, file, applies);
  checkUnset(file, applies);
  const plan = await planConfig(api, file, line.has("prune")), { changes, warnings } = plan;
  const risks = changes.flatMap(risksOf);
  // A viewer's key may compare.
  if (applies) file.refuse(plan.missingPermissions);
  for (const { path, message } of plan.missingPermissions) {
    warnings.push({ path, message: `${message} to be applied` });
  }
  line.warn(warnings);
  if (applies) {
    await confirmBreaking(line, risks);
    const shown = warnings.length;
    await applyPlan(api, file, plan);
    line.warn(warnings.slice(shown));
  }
  line.answer({ changes, risks, warnings }, report(changes, applies));
  return changes;
}

export const configCommands: Command[] = [
  {
    name: "config export",
    kind: "api",
    summary: "print types, branding, portal options, policies, your own endpoints and sources",
    options: {
      output: { value: "FILE", about: "write this file instead" },
      format: {
        value: "FORMAT",
        about: "default: json for a .json file, else yaml",
        choices: ["yaml", "json"],
      },
      only: { value: "A,B", about: `only some of ${SECTION_NAMES.join(", ")}` },
    },
    examples: ["pylota-webhooks config export --output webhooks.yaml"],
    run: runExport,
  },
  {
    name: "config diff",
    kind: "api",
    summary:
      `compare a file with the service; exit ${EXIT_DIFFERS} if they differ, ${EXIT_BREAKING} if apply needs --yes`,
    args: ["FILE"],
    options: { prune: { about: "show what apply --prune would delete" } },
    examples: ["pylota-webhooks config diff webhooks.yaml --env-file production.env"],
    async run(line) {
      const changes = await runFile(line, false);
      if (changes.flatMap(risksOf).length > 0) return EXIT_BREAKING;
      return changes.length > 0 ? EXIT_DIFFERS : 0;
    },
  },
  {
    name: "config apply",
    kind: "api",
    summary: "check a whole file, then make the service match it",
    args: ["FILE"],
    options: { prune: { about: "also delete what the file's sections do not list" } },
    examples: ["pylota-webhooks config apply webhooks.yaml --env-file production.env"],
    run: async (line) => void await runFile(line, true),
  },
];
