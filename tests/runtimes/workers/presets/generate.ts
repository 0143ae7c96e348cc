/**
 * Derives the two `compiled.js` from the built-in templates: each as the sandbox would instrument it, as a function. An
 * endpoint keeps the text that it was given, so when a template changes, its old text goes to `EARLIER_TEMPLATES`.
 */
import { READY } from "../../../../actors/delivery/transform/ready.ts";
import { instrument } from "../../../../lib/runtime/sandbox/numbers/instrument.ts";
import { EARLIER_TEMPLATES } from "../../../../migrations/transformations/earlier_templates.ts";
import { digestOf } from "../../../../runtimes/workers/presets/digest.ts";

const HEAD = `// Generated from the chat templates. Do not edit:
// UPDATE_GOLDEN=1 deno task test tests/runtimes/workers/presets
// deno-fmt-ignore-file
// deno-lint-ignore-file
`;

type Templates = [name: string, code: string][];

/** By the file that has them compiled. */
export const TEMPLATE_FILES: Record<string, Templates> = {
  "runtimes/workers/presets/compiled.js": Object.entries(READY).map(([name, { code }]) => [name, code]),
  "migrations/transformations/compiled.js": Object.entries(EARLIER_TEMPLATES),
};

/** Every text that a release has given to endpoints, by a name such as `slack` or `0.4.0_slack`. */
export const templates = (): Templates => Object.values(TEMPLATE_FILES).flat();

export async function compiledSource(compiled: Templates): Promise<string> {
  let members = "", tables = "";
  for (const [name, code] of compiled) {
    const { code: marked, copies } = instrument(code, false), digest = await digestOf(code);
    const body = marked.replace(/^ *\/\/.*\n|^\n/gm, "")
      .replace("export default", "const transform =");
    members += `// ${name}\n"${digest}": (JSON, __pylota) => {\n${body}return transform;\n},\n`;
    tables += `"${digest}": ${JSON.stringify(copies.toTable())},\n`;
  }
  return `${HEAD}export const COMPILED = {\n${members}};\nexport const COPIES = {\n${tables}};\n`;
}
