/** Writes the routes of the Python client: a class for each group of them. */
import { snakeCase } from "../../../clients/names.ts";
import { typingImport, unionOf } from "../../../lib/json_schema/types/python_syntax.ts";
import { type ClientCall, grouped, type Parameter } from "../calls.ts";
import { type CallTypes, parameterType } from "./types.ts";

const MAX_LINE = 110;

/** What the names of a client's classes begin with. */
type Prefix = "" | "Async";

export function pythonRoutes(
  calls: readonly ClientCall[],
  types: ReadonlyMap<ClientCall, CallTypes>,
  prefix: Prefix,
): string {
  const plain = grouped(calls, false), mail = grouped(calls, true);
  const classes = [...plain, ...mail].map(([group, calls]) =>
    `class ${className(group, prefix)}(_Group):\n${
      calls.map((call) => methodOf(call, types.get(call)!, prefix)).join("\n")
    }`
  ).join("\n\n");
  return `"""Every route of the API, by what it is about. Made by \`deno task clients\` from the route table."""

# mypy: disable-error-code="no-any-return"

from __future__ import annotations

${typingImport(classes)}
from .. import inputs, types
from .._pages import Call, ${prefix}Pages


class _Group:
    def __init__(self, call: Call) -> None:
        self._call = call


${classes}

${partOf("Mail", "The part for mail platforms.", mail.map(([group]) => group), prefix)}

${partOf("Routes", "Every route of the API.", [...plain.map(([group]) => group), "mail"], prefix)}`;
}

const className = (group: string, prefix: Prefix): string =>
  prefix + group[0]!.toUpperCase() + group.slice(1);

const partOf = (name: string, about: string, groups: string[], prefix: Prefix): string =>
  `class ${prefix}${name}:
    """${about}"""

    def __init__(self, call: Call) -> None:
${groups.map((group) => `        self.${snakeCase(group)} = ${className(group, prefix)}(call)\n`).join("")}`;

function methodOf(
  { method, verb, path, query, body, item, summary }: ClientCall,
  types: CallTypes,
  prefix: Prefix,
): string {
  const names = path.flatMap((part) => typeof part === "string" ? [] : [argument(part.param)]);
  const parts = path.map((part) => typeof part === "string" ? JSON.stringify(part) : argument(part.param));
  const taken = ["self", ...names.map((name) => `${name}: inputs.Id`)], keywords = query.map(keyword);
  const sent = [item === null ? JSON.stringify(verb) : "self._call", `(${parts.join(", ")})`];
  if (body !== null) {
    taken.push(`body: ${body.required ? unionOf(types.body) : optional(types.body)}`);
    sent.push("body=body");
  }
  if (query.length > 0) {
    const entries = query.map(({ name }) => `"${name}": ${name}`);
    sent.push(`query=${within("{", entries, "}", 12)}`);
  }
  if (verb === "POST") {
    keywords.push("idempotency_key: Optional[inputs.Id] = None");
    sent.push("idempotency_key=idempotency_key");
  }
  if (keywords.length > 0) taken.push("*", ...keywords);
  const isAwaited = prefix === "Async" && item === null;
  const type = item === null ? types.result : `${prefix}Pages[${types.item}, ${types.result}]`;
  const callee = item === null ? `${isAwaited ? "await " : ""}self._call` : `${prefix}Pages`;
  const call = `${type === "None" ? "" : "return "}${callee}(`;
  return `    ${within(`${isAwaited ? "async " : ""}def ${snakeCase(method)}(`, taken, `) -> ${type}:`, 4)}
        """${wrapped(summary, 8)}"""
        ${within(call, sent, ")", 8)}
`;
}

/** A tenant goes by the caller's own id, too. */
const argument = (param: string): string => param === "tenant_id" ? "tenant" : param;

const keyword = (parameter: Parameter): string => `${parameter.name}: ${optional(parameterType(parameter))}`;

const optional = (types: readonly string[]): string =>
  `${types.length === 1 ? `Optional[${types[0]}]` : unionOf([...types, "None"])} = None`;

/** Items between brackets: in one line if they fit, else each in its own. */
function within(open: string, items: readonly string[], close: string, indent: number): string {
  const line = open + items.join(", ") + close, space = " ".repeat(indent);
  if (indent + line.length <= MAX_LINE && !line.includes("\n")) return line;
  return `${open}\n${items.map((item) => `${space}    ${item},\n`).join("")}${space}${close}`;
}

/** Breaks a text between words. */
function wrapped(text: string, indent: number): string {
  const lines = [""], room = MAX_LINE - indent - 6; // with the quotes on both sides
  for (const word of text.replaceAll("\\", "\\\\").split(" ")) {
    if (lines.at(-1)!.length + word.length > room) lines.push("");
    lines.push(`${lines.pop()}${word} `);
  }
  return lines.map((line) => line.trimEnd()).join(`\n${" ".repeat(indent)}`);
}
