/** The syntax tree of a transformation's code. Some code takes the parser minutes, so it runs only under a run's deadline (L1). */
import { type AnyNode, parse } from "acorn";

export function childrenOf(node: AnyNode): AnyNode[] {
  const children: AnyNode[] = [];
  for (const value of Object.values(node)) {
    if (Array.isArray(value)) children.push(...value.filter((item) => item !== null));
    else if (typeof value?.type === "string") children.push(value);
  }
  return children;
}

/**
 * Every node, parents first. Empty: the code does not parse.
 * @param descends says whether a node's children are included
 */
export function nodesOf(code: string, descends: (node: AnyNode) => boolean = () => true): AnyNode[] {
  let nodes: AnyNode[];
  try {
    nodes = [parse(code, { ecmaVersion: "latest", sourceType: "module" })];
  } catch {
    return [];
  }
  for (const node of nodes) if (descends(node)) nodes.push(...childrenOf(node)); // grows
  return nodes;
}
