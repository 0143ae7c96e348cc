/**
 * Reads from a transformation's syntax tree which fields it returns. Pure.
 */
import type { AnyNode } from "acorn";
import type { ResultField } from "../ports.ts";
import { childrenOf, nodesOf } from "./syntax.ts";

const MAX_FIELDS = 20;
const MAX_NAME_CHARS = 64;

/**
 * The fields that code seems to return, for a new endpoint that has no event to run it on. The result serves only
 * warnings, so scopes are ignored and an expression that is not understood has no fields.
 *
 *   (e) => ({ ...e, body: 1, status: 200 })   →   ["e", "spread", true], ["status", "number", true]
 */
export function outlineOf(code: string): ResultField[] {
  const nodes = nodesOf(code), visited = new Set<AnyNode>();

  const valuesOf = (variable: string): AnyNode[] =>
    nodes.flatMap((node): AnyNode[] => {
      if (node.type === "FunctionDeclaration") return node.id?.name === variable ? [node] : [];
      if (node.type === "AssignmentExpression") return nameOf(node.left) === variable ? [node.right] : [];
      return node.type === "VariableDeclarator" && node.init && nameOf(node.id) === variable
        ? [node.init]
        : [];
    });

  /** `result.status = 200` */
  const assignedTo = (variable: string): ResultField[] =>
    nodes.flatMap((node) =>
      node.type === "AssignmentExpression" && node.left.type === "MemberExpression" &&
        nameOf(node.left.object) === variable
        ? field(node.left.property, node.left.computed, node.right)
        : []
    );

  const spread = ({ start, end }: AnyNode): ResultField => [code.slice(start, end), "spread", true];

  /** The fields of a value. For a function, those of what it returns. */
  function fieldsOf(node: AnyNode): ResultField[] {
    if (visited.has(node)) return [];
    visited.add(node);
    switch (node.type) {
      case "ArrowFunctionExpression":
      case "FunctionDeclaration":
      case "FunctionExpression":
        return (node.body.type === "BlockStatement" ? returnedIn(node.body) : [node.body]).flatMap(fieldsOf);
      case "ObjectExpression":
        return node.properties.flatMap((one) =>
          one.type === "Property" ? field(one.key, one.computed, one.value) : fieldsOf(one.argument)
        );
      case "Identifier": {
        if (node.name === "undefined") return [];
        const values = valuesOf(node.name);
        return [...values.length === 0 ? [spread(node)] : values.flatMap(fieldsOf), ...assignedTo(node.name)];
      }
      case "MemberExpression":
        return node.computed ? [] : [spread(node)];
      case "CallExpression": {
        const callee = code.slice(node.callee.start, node.callee.end);
        const passesOn = /^(Object\.(assign|freeze)|Promise\.resolve|structuredClone)$/.test(callee);
        return (passesOn ? node.arguments : valuesOf(callee)).flatMap(fieldsOf);
      }
      case "ConditionalExpression":
        return [node.consequent, node.alternate].flatMap(fieldsOf);
      case "LogicalExpression":
        return fieldsOf(node.right);
      case "SequenceExpression":
        return fieldsOf(node.expressions.at(-1)!);
      case "AwaitExpression":
        return fieldsOf(node.argument);
      default:
        return [];
    }
  }

  const exported = nodes.flatMap((node): AnyNode[] => {
    if (node.type === "ExportDefaultDeclaration") return [node.declaration];
    return node.type === "ExportSpecifier" && nameOf(node.exported) === "default" ? [node.local] : [];
  });
  const found = exported.flatMap(fieldsOf).filter(([name]) => name !== "body" && name !== "headers");
  return [...new Map(found.map((one) => [one[0], one])).values()].slice(0, MAX_FIELDS)
    .map(([name, type, value]) => [name.slice(0, MAX_NAME_CHARS), type, value]);
}

/** Every name that the code may give to a field outside its body. A result's field of another name was copied from the event. */
export function writtenNames(code: string): string[] {
  const names = new Set<string | null>();
  for (const node of nodesOf(code, (node) => !definesBody(node) && node.type !== "ObjectPattern")) {
    names.add(fieldSetBy(node));
    if (node.type === "Literal") names.add(String(node.value));
    if (node.type === "TemplateElement") names.add(node.value.raw);
  }
  return [...names].filter((name) => name !== null);
}

function fieldSetBy(node: AnyNode): string | null {
  switch (node.type) {
    case "Property":
    case "PropertyDefinition":
    case "MethodDefinition":
      return nameOf(node.key);
    case "AssignmentExpression":
      return node.left.type === "MemberExpression" ? nameOf(node.left.property) : null;
    default:
      return null;
  }
}

const definesBody = (node: AnyNode): boolean =>
  (node.type === "VariableDeclarator" ? nameOf(node.id) : fieldSetBy(node)) === "body";

const nameOf = (node: AnyNode): string | null => node.type === "Identifier" ? node.name : null;

/** What a function's body returns, without the functions inside it. */
function returnedIn(node: AnyNode): AnyNode[] {
  if (node.type === "ReturnStatement") return node.argument ? [node.argument] : [];
  return node.type.includes("Function") ? [] : childrenOf(node).flatMap(returnedIn);
}

function field(key: AnyNode, isComputed: boolean, given: AnyNode): ResultField[] {
  const name = key.type === "Literal" ? String(key.value) : isComputed ? null : nameOf(key);
  if (name === null) return [];
  if (given.type !== "Literal") {
    return [[name, given.type === "ObjectExpression" ? "object" : "unknown", true]];
  }
  const { value } = given;
  return [[name, value === null ? "null" : typeof value, typeof value === "string" ? value : Boolean(value)]];
}
