/**
 * CSV (RFC 4180) whose cells a spreadsheet shows as text. An apostrophe goes before what it would run as a formula
 * (OWASP, "CSV Injection"), and before an id that it would change by reading it as a number.
 *
 *   =1+1  →  "'=1+1"      00123  →  "'00123"      say "hi"  →  "say ""hi"""      502 (a number)  →  502
 */

export type Cell = string | number | boolean | null | undefined;

/** Without it Excel reads UTF-8 in the system's code page. */
export const BYTE_ORDER_MARK = "\ufeff";

/** `= + - @`, their full-width and small forms, and the minus sign. */
const OPERATOR = "[=+\\-@＝＋－＠﹦﹢﹣﹫−]";
/** Some spreadsheets trim a cell before they look at it. */
const FORMULA = new RegExp(String.raw`^(?:[\t\r\n\0]|[\s\p{Cc}\p{Cf}]*${OPERATOR})`, "u");
/** Where the list separator is not a comma, the quotes are not recognised, and a new cell or row begins here. */
const INNER_FORMULA = new RegExp(String.raw`[;\t\r\n](?=(?:[^\S\t\r\n]|["\p{Cf}])*${OPERATOR})`, "gu");
/** Leading zeros are dropped, from 12 digits on a number is shown rounded, and `12e3` becomes 12000. */
const LOSSY_NUMBER = /^(?:0\d+|\d{12,}|\d+e\d+)$/i;

function formatCell(value: Cell): string {
  if (typeof value !== "string") return String(value ?? "");
  const prefix = FORMULA.test(value) || LOSSY_NUMBER.test(value) ? "'" : "";
  // On a payload of megabytes, `replaceAll` takes nearly twice as long (L1).
  return `"${prefix}${value.replace(INNER_FORMULA, "$&'").split('"').join('""')}"`;
}

export const csvLine = (cells: readonly Cell[]): string => `${cells.map(formatCell).join(",")}\r\n`;
