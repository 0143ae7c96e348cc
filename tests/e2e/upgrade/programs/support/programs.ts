/** The committed programs of each release, and the part of them that is derived from the release's exports. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { RELEASES } from "../../../../../bench/suite/releases.ts";
import { isBefore } from "../../../../../lib/store/versions/older_instances.ts";
import { ROOT } from "../../../../support/runtime.ts";

export const PROJECT = `${ROOT}tests/e2e/upgrade/programs/project`;

/** A release counts as soon as its clients are archived, which is before its commit is known. */
export const VERSIONS: string[] = [
  ...new Set([...Object.keys(RELEASES), ...readdirSync(`${ROOT}clients/released`)]),
]
  .filter((name) => /^\d/.test(name) && !isBefore(name, "0.11.0"));

export function programsOf(version: string): Record<"ts" | "py" | "library", string> {
  const suffix = version.replaceAll(".", "_");
  return { ts: `client_${suffix}.ts`, py: `client_${suffix}.py`, library: `library_${suffix}.ts` };
}

export interface Export {
  /** As a program imports it. */
  module: string;
  name: string;
  /** A function or class, a type that can be extended, or any other type. */
  kind: "value" | "object" | "alias";
  typeArguments: number;
}

/** What a program and the programs that it imports both import and use, such as `pylota/fetch webhook`. */
export function namesUsedBy(program: string): string[] {
  if (!existsSync(`${PROJECT}/${program}`)) return [];
  const code = readFileSync(`${PROJECT}/${program}`, "utf8"), isPython = program.endsWith(".py");
  const imports = isPython
    ? /^(?:from|import) (?<module>\S+)(?: import (?<names>.*))?/gm
    : /^import (?:\{(?<names>[^}]*)\} from )?"(?<module>.*)";/gm;
  const words = new Set(code.replace(imports, "").match(/\w+/g));
  return [...code.matchAll(imports)].flatMap(({ groups }) => {
    const { module, names = "" } = groups!;
    const used = names.split(",").map((one) => one.trim().split(" as ")).filter((one) =>
      words.has(one.at(-1)!)
    );
    return [
      ...used.map(([name]) => `${module} ${name}`),
      ...namesUsedBy(isPython ? `${module}.py` : module!),
    ];
  });
}

/** A program that imports every export. It extends each object type in TypeScript, and constructs it in Python. */
export function derivedProgram(language: "ts" | "py", exports: readonly Export[]): string {
  return exports.map(({ module, name, kind, typeArguments }, i) => {
    const local = `${name}_${i}`;
    if (language === "py") {
      const use = kind === "object"
        ? `def copy_${i}(value: ${local}) -> ${local}: return ${local}(**value)`
        : `repr(${local})`;
      return `from ${module} import ${name} as ${local}\n${use}\n`;
    }
    if (kind === "value") return `export { ${name} as ${local} } from "${module}";\n`;
    const type = local + (typeArguments === 0 ? "" : `<${Array(typeArguments).fill("never")}>`);
    const use = kind === "object" ? `interface Use${i} extends ${type} {}` : `type Use${i} = ${type};`;
    return `import type { ${name} as ${local} } from "${module}";\nexport ${use}\n`;
  }).join("");
}
