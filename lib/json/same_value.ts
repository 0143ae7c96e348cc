/** Compares JSON texts as values: white space, escapes, the order of members and a number's spelling do not count. */
import { canonical } from "../json_schema/run.ts";
import { parseDecimal } from "./decimal.ts";
import { numbersSurviveParsing } from "./layout.ts";

/** One spelling for each number: `1.50` and `15e-1` are both `0.15e1`. */
function normalised(number: string): string {
  const { digits, exponent } = parseDecimal(number);
  return digits === "" ? "0" : `${number[0] === "-" ? "-" : ""}0.${digits}e${exponent}`;
}

const withExactNumbers = (text: string): unknown =>
  JSON.parse(
    text,
    (_key: string, value: unknown, context?: { source: string }) =>
      typeof value === "number" ? normalised(context!.source) : value,
  );

/** Both texts must be valid. Numbers that differ beyond a double's precision, such as long ids, are different. */
export function isSameValue(a: string, b: string): boolean {
  if (a === b) return true;
  if (canonical(JSON.parse(a)) !== canonical(JSON.parse(b))) return false;
  return numbersSurviveParsing(a) && numbersSurviveParsing(b) ||
    canonical(withExactNumbers(a)) === canonical(withExactNumbers(b));
}
