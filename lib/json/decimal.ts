/** Exact values of JSON number texts, without their sign. Pure. */

/** `0.d1d2… × 10^exponent`, without leading or trailing zeros. Zero has no digits. */
export interface Decimal {
  digits: string;
  exponent: number;
}

/** `"1.10"` → `{ digits: "11", exponent: 1 }` */
export function parseDecimal(text: string): Decimal {
  const [mantissa = "", power = "0"] = unsigned(text).split(/e/i);
  const [whole = "", fraction = ""] = mantissa.split(".");
  const all = whole + fraction, start = all.search(/[1-9]/);
  if (start < 0) return { digits: "", exponent: -Infinity };
  let end = all.length;
  while (all[end - 1] === "0") end--;
  return { digits: all.slice(start, end), exponent: whole.length - start + Number(power) };
}

export function compareDecimals(a: Decimal, b: Decimal): number {
  if (a.exponent !== b.exponent) return a.exponent < b.exponent ? -1 : 1;
  return a.digits === b.digits ? 0 : a.digits < b.digits ? -1 : 1;
}

/** Equal for texts of the same value, such as `1.10` and `11e-1`. */
export function valueKey(text: string): string {
  if (/^[1-9]\d{0,39}$/.test(text)) return text;
  const { digits, exponent } = parseDecimal(text);
  const isShortInteger = exponent >= digits.length && exponent <= 40;
  return isShortInteger ? digits.padEnd(exponent, "0") : `${digits}e${exponent}`;
}

export const unsigned = (text: string): string => text[0] === "-" ? text.slice(1) : text;

const bits = new DataView(new ArrayBuffer(8));

/** The smallest double above a positive one. */
export function nextDouble(value: number): number {
  bits.setFloat64(0, value);
  bits.setBigUint64(0, bits.getBigUint64(0) + 1n);
  return bits.getFloat64(0);
}
