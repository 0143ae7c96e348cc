/**
 * JSON values whose numbers keep their digits. A number that a double would change, such as `1234567890123456789` or
 * `42.50`, is a `JSON.rawJSON` object, which `JSON.stringify` writes as it was read.
 */
import { isMapping } from "../../lib/json/exact_numbers.ts";

/** The value with plain numbers, as a schema validator reads it. */
export const withDoubles = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

/** A text that is the same for equal values, whatever the order of keys. `42.50` equals `42.5`; no digit is rounded. */
export function exactCanonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(exactCanonical).join()}]`;
  if (isMapping(value)) {
    const keys = Object.keys(value).sort();
    return `{${keys.map((key) => `${JSON.stringify(key)}:${exactCanonical(value[key])}`).join()}}`;
  }
  const text = JSON.stringify(value), number = /^(-?)(\d+)(?:\.(\d+))?(?:e([-+]?\d+))?$/i.exec(text);
  if (number === null) return text;
  const [, sign, whole, fraction = "", exponent = "0"] = number;
  const digits = (whole + fraction).replace(/^0+/, ""), significant = digits.replace(/0+$/, "");
  if (significant === "") return "0";
  return `${sign}${significant}e${
    BigInt(exponent) + BigInt(digits.length - significant.length - fraction.length)
  }`;
}
