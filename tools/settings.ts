/**
 * `deno task settings` writes `.env.example` and the list in `docs/reference/settings.md` from the settings' descriptions.
 * A test fails while either is out of date.
 */
import * as z from "zod";
import { VARIABLES, type Variables } from "../lib/settings/config_vars.ts";
import { GROUPS } from "../lib/settings/descriptions/all.ts";
import type { Description, Group } from "../lib/settings/descriptions/description.ts";
import { FILE_SETTINGS, fileVariableOf } from "../lib/settings/setting_files.ts";
import { formatted } from "./formatted.ts";

const ROOT = new URL("../", import.meta.url);
const GENERATED = /(<!-- Generated .*-->\n)[^]*(?=<!-- End )/;
const COMMENT_COLUMNS = 108;

const EXAMPLE_HEAD =
  `# Every setting of the service. A copy of this file sets nothing: remove the # before a line to set it.
# Use it with: pylota-webhooks serve --env-file .env, or with a recipe of docs/operate/deploy.md.
# Write NAME=value with no quotes, spaces or comment after it: Docker, Compose, systemd and kubectl all read that alike.
# An empty value counts as not set. A secret or a URL can also be read from a file: set NAME_FILE to its path.
`;

interface Setting extends Description {
  name: keyof Variables;
  values: string;
  unset: string;
}

/** A group's descriptions, completed from the schemas. */
export function settingsOf({ settings }: Group): Setting[] {
  return Object.entries(settings).map(([key, description]) => {
    const name = key as keyof Variables;
    const unset = description.unset ??
      (description.default === undefined ? "none" : `\`${description.default}\``);
    return { ...description, name, values: description.values ?? valuesOf(name), unset };
  });
}

function valuesOf(name: keyof Variables): string {
  const schema: z.ZodType = VARIABLES.shape[name].unwrap();
  const values = schema instanceof z.ZodEnum
    ? new Intl.ListFormat("en-GB", { type: "disjunction" }).format(
      schema.options.map((value) => `\`${value}\``),
    )
    : schema.description;
  if (values === undefined) throw new Error(`Cannot describe ${name}: its description needs \`values\`.`);
  return values;
}

function referenceOf(group: Group): string {
  const entries = settingsOf(group).map(({ name, about, values, unset }) =>
    `### ${name}\n\n${about}\n\n- **Default:** ${unset}\n- **Values:** ${values}` +
    (FILE_SETTINGS.includes(name) ? `\n- **From a file:** \`${fileVariableOf(name)}\`` : "")
  );
  return [`## ${group.heading}`, group.intro ?? [], entries].flat().join("\n\n");
}

function exampleOf(group: Group): string {
  const entries = settingsOf(group).map((setting) =>
    [setting.about, `Values: ${setting.values}.`, `Default: ${setting.unset}.`].map(commentOf).join("") +
    `#${setting.name}=${setting.default ?? setting.example ?? ""}\n`
  );
  return [`# --- ${group.heading} ---\n${commentOf(group.intro ?? "")}`, ...entries].join("\n");
}

/** Markdown as wrapped comment lines. */
function commentOf(markdown: string): string {
  const text = markdown.replace(/\[([^\]]+)\]\(\.\.\/([^)#]+)[^)]*\)/g, "$1 (docs/$2)").replaceAll("`", "");
  const lines = text.match(new RegExp(`\\S.{0,${COMMENT_COLUMNS - 1}}(?= |$)|\\S+`, "g")) ?? [];
  return lines.map((line) => `# ${line}\n`).join("");
}

/** The files by their paths in the project. The text around the generated list is kept. */
export async function settingsFiles(): Promise<Record<string, string>> {
  const guide = await Deno.readTextFile(new URL("docs/reference/settings.md", ROOT));
  if (!GENERATED.test(guide)) {
    throw new Error("Cannot write docs/reference/settings.md: its two marker comments are gone.");
  }
  const list = GROUPS.map(referenceOf).join("\n\n");
  return {
    ".env.example": [EXAMPLE_HEAD, ...GROUPS.map(exampleOf)].join("\n"),
    "docs/reference/settings.md": await formatted(
      "md",
      guide.replace(GENERATED, (_, start) => `${start}\n${list}\n\n`),
    ),
  };
}

if (import.meta.main) {
  for (const [path, text] of Object.entries(await settingsFiles())) {
    await Deno.writeTextFile(new URL(path, ROOT), text);
    console.log(path);
  }
}
