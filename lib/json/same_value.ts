/** Compares JSON texts as values: white space, escapes, the order of members and a number's spelling do not count. */
import { canonical } from "../json_schema/run.ts";
import { numbersSurviveParsing } from "./layout.ts";

const NUMBER = /^(-?)(\d+)(?:\.(\d+))?(?:e([+-]?\d+))?$/i;

/** One spelling for each number: `1.50` and `15e-1` are both `0.15e1`. */
function normalised(number: string): string {
  const [, sign, whole, fraction = "", exponent = "0"] = NUMBER.exec(number)!;
  const all = whole! + fraction, first = all.search(/[1-9]/);
  if (first === -1) return "0";
  let end = all.length;
  while (all[end - 1] === "0") end--;
  return `${sign}0.${all.slice(first, end)}e${Number(exponent) + whole!.length - first}`;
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
