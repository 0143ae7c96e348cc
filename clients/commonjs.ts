/**
 * Derives the CommonJS build of the client from its ES modules. It converts the few forms that the client's own
 * sources use, and throws on any other. Line numbers stay, so a stack trace points at the right line of the source.
 */

/** `import { a, b } from "./x.js";` and `export { a, b } from "./x.js";` */
const FROM = /^(import|export) \{([\w\s,]+)\} from ("\.[\w./]+\.js");$/gm;
const DECLARATION = /^export ((?:const|class|function|async function) (\w+))/gm;
const DYNAMIC_IMPORT = /\bawait import\((?:\/\*.*?\*\/ )*(\w+)\)/g;
const LEFT_OVER = /^(?:import|export)\b.*|\bimport(?:\(|\.meta).*/m;

/**
 * Exports are assigned at the end, so the modules must have no import cycle.
 * @throws Error for module syntax that it cannot convert
 */
export function toCommonJs(source: string, path: string): string {
  const assignments: string[] = [];
  const body = source
    .replace(FROM, (_, keyword: string, list: string, from: string) => {
      if (keyword === "import") return `const {${list}} = require(${from});`;
      for (const name of list.match(/\w+/g)!) assignments.push(`exports.${name} = require(${from}).${name};`);
      return list.replace(/[^\n]/g, "");
    })
    .replace(DECLARATION, (_, declaration: string, name: string) => {
      assignments.push(`exports.${name} = ${name};`);
      return declaration;
    })
    .replace(DYNAMIC_IMPORT, "require($1)");
  const unknown = LEFT_OVER.exec(body) ?? /^(?:import|export) \{[^}]*\bas\b.*/m.exec(source);
  if (unknown !== null) {
    throw new Error(
      `Cannot convert ${path} to CommonJS: ${unknown[0]}\nUse named imports and exports, without renaming.`,
    );
  }
  return `"use strict"; ${body}\n${assignments.join("\n")}\n`;
}
