/** Identifiers for generated code. */
import { pascalCase } from "../../lib/json_schema/types/names.ts";
import type { Definition, Definitions } from "./definition.ts";

const DOTTED_LOWER_CASE = /^(?=.{1,128}$)[a-z0-9_]+(\.[a-z0-9_]+)+$/;

/** `order.paid`, `orderPaid` and `ORDER_PAID` all become `OrderPaid`. */
export const identifierOf = (type: string): string =>
  pascalCase(/[a-z]/.test(type) ? type : type.toLowerCase());

/**
 * The order in which types get their identifiers. Dotted lower-case names come first, so a type such as `ORDER_PAID`
 * never takes `OrderPaid` from code that uses it for `order.paid`. The others are sorted, so a file and the service
 * give the same result.
 */
export function inNamingOrder(types: Definitions): [string, Definition][] {
  const all = [...types], others = all.filter(([type]) => !DOTTED_LOWER_CASE.test(type));
  return [
    ...all.filter(([type]) => DOTTED_LOWER_CASE.test(type)),
    ...others.sort(([a], [b]) => a < b ? -1 : 1),
  ];
}

/** `OrderPaid` in the payload version `2026-04` is `OrderPaidV2026_04`. */
export const formName = (name: string, version: string): string =>
  `${name}V${version.replace(/^v(?=\d)/i, "").replace(/\W/g, "_")}`;
