/** The path of an event's error without the parts that are payload, so that it may be stored and logged (P1). Pure. */
import type { FieldError } from "../../lib/errors.ts";

const MAX_PATH_CHARS = 256;
const INDEX = /^\d{1,3}$/, PLAIN_NAME = /^[A-Za-z_][A-Za-z_-]{0,39}\d?$/;
export const EXTRA_NAME = /^((?:headers|versions)\.).*/s;

/**
 * The keys of a map are data: `data.balances.ann@example.com.total` becomes `data.balances.*.total`.
 * @param declared the property names of the schema that refused the payload. Absent: the path is in the envelope.
 */
export function maskedPath({ path, message }: FieldError, declared: ReadonlySet<string> | undefined): string {
  const parts = path.slice(0, MAX_PATH_CHARS).replace(/^events\.\d+\./, "").split(".");
  if (declared === undefined) {
    if (EXTRA_NAME.test(parts.join("."))) return parts.join(".");
    if (parts.every((part) => PLAIN_NAME.test(part) || INDEX.test(part))) return parts.join(".");
    return path === "" ? "body" : "*";
  }
  const masked = parts.map((part, i) => i === 0 || declared.has(part) || INDEX.test(part) ? part : "*");
  // An object that allows no further properties is not a map, and the name of the extra one is the finding.
  const isExtraField = message === "is not allowed" && masked.indexOf("*") === parts.length - 1 &&
    PLAIN_NAME.test(parts.at(-1)!);
  return (isExtraField ? parts : masked.filter((part, i) => part !== "*" || masked[i - 1] !== "*")).join(".");
}
