/** The programs that a commit holds, and the part of them that is derived from its exports. */
import { readdirSync } from "node:fs";

export const projectOf = (root: string): string => `${root}tests/e2e/upgrade/programs/project`;

/** The file that starts a commit's program. Where several files have such a name, the last one imports the others. */
export const programOf = (root: string, name: "client" | "library", language: "ts" | "py"): string =>
  readdirSync(projectOf(root)).sort().findLast((file) => file.startsWith(name) && file.endsWith(language))!;

export interface Export {
  /** As a program imports it. */
  module: string;
  name: string;
  /** A function or class, a type that can be extended, or any other type. */
  kind: "value" | "object" | "alias";
  typeArguments: number;
}

/** What a program both imports and uses, such as `pylota/fetch webhook`. */
export function namesUsedBy(code: string, language: "ts" | "py"): string[] {
  const imports = language === "py"
    ? /^from (?<module>\S+) import (?<names>.*)/gm
    : /^import \{(?<names>[^}]*)\} from "(?<module>.*)";/gm;
  const words = new Set(code.replace(imports, "").match(/\w+/g));
  return [...code.matchAll(imports)].flatMap(({ groups }) =>
    groups!.names!.split(",").map((one) => one.trim().split(" as ")).filter((one) => words.has(one.at(-1)!))
      .map(([name]) => `${groups!.module} ${name}`)
  );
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
