/**
 * Rewrites a transformation from before release 0.7.0 into one that sends the same requests under today's rules. Pure.
 *
 * Such code had no errors for slips in its result, sent a `Set`, a `Map` or bytes as `JSON.stringify` does, and did not
 * keep the spelling of numbers. A directive restores the numbers, and `adapter.txt` the rest.
 */
import type { AnyNode } from "acorn";
import { PLAIN_NUMBERS } from "../../lib/runtime/sandbox/numbers/directive.ts";
import { nodesOf } from "../../lib/runtime/sandbox/syntax.ts";
import adapter from "./adapter.txt" with { type: "text" };
import { EARLIER_TEMPLATES } from "./earlier_templates.ts";

/** What `adapter.txt` calls. */
const ORIGINAL = "originalTransform";

const plain = (code: string): string => code.replaceAll("\r\n", "\n").trim();

export function rewriteTransformation(stored: string): string {
  const code = stored.replace(/^#!/, "//");
  let name = ORIGINAL;
  while (code.includes(name)) name += "_";
  // A template needs no adapter, and must keep its text for a host that runs only templates.
  const isTemplate = Object.values(EARLIER_TEMPLATES).some((template) => plain(template) === plain(code));
  const renamed = isTemplate ? null : withDefaultAs(name, code);
  const body = renamed === null ? code : `${renamed.trimEnd()}\n\n${adapter.replace(ORIGINAL, name)}`;
  return `${PLAIN_NUMBERS}\n${body}`;
}

/** Turns the default export into a constant. Null: the code has none, so it has never loaded. */
function withDefaultAs(name: string, code: string): string | null {
  const nodes = nodesOf(code, ({ type }) => type === "Program" || type === "ExportNamedDeclaration");
  for (const node of nodes) {
    const before = code.slice(0, node.start), after = code.slice(node.end);
    if (node.type === "ExportSpecifier" && textOf(node.exported) === "default") {
      const local = textOf(node.local);
      return `${before}${local} as ${name}${after}\nconst ${name} = ${local};`;
    }
    if (node.type !== "ExportDefaultDeclaration") continue;
    // The declaration's own range would leave out parentheses around it.
    const declared = code.slice(node.start, node.end).replace(EXPORT_DEFAULT, "");
    const { declaration } = node;
    return declaration.type === "FunctionDeclaration" && declaration.id
      ? `${before}${declared}${after}\nconst ${name} = ${declaration.id.name};`
      : `${before}const ${name} = ${declared.replace(/;?$/, ";")}${after}`;
  }
  return null;
}

/** Comments may stand between the two words. */
const EXPORT_DEFAULT = /^export(?:\s|\/\/.*\n|\/\*(?:(?!\*\/)[^])*\*\/)+default\s*/;

/** An export's name is an identifier or a string. */
const textOf = (node: AnyNode): unknown =>
  node.type === "Identifier" ? node.name : "value" in node && node.value;
