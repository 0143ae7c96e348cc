/** The file formats of an export. A file that lacks rows ends with a line that says so. */
import { stringify } from "../../../lib/json/json.ts";
import { BYTE_ORDER_MARK, type Cell, csvLine } from "./csv.ts";

export const EXPORT_FORMATS = ["csv", "jsonl"] as const;
export type ExportFormat = typeof EXPORT_FORMATS[number];

/** A row as its list shows it. */
// deno-lint-ignore no-explicit-any
export type Row = Record<string, any>;

/** A CSV column: a field of the row, or a name and how to get the value. */
export type Column = string | readonly [name: string, value: (row: Row) => Cell];

/** Why a file lacks rows. */
export interface Incomplete {
  code: string;
  message: string;
  fix: string;
}

export interface Encoder {
  mediaType: string;
  header: string;
  row(row: Row): string;
  incomplete(why: Incomplete): string;
}

const INCOMPLETE = "EXPORT INCOMPLETE: ";

export const ENCODERS: Record<ExportFormat, (columns: readonly Column[]) => Encoder> = {
  csv: (columns) => ({
    mediaType: "text/csv; charset=utf-8",
    header: BYTE_ORDER_MARK + csvLine(columns.map((one) => typeof one === "string" ? one : one[0])),
    row: (row) => csvLine(columns.map((one) => typeof one === "string" ? row[one] : one[1](row))),
    incomplete: ({ message, fix }) =>
      csvLine(columns.map((_, i) => i === 0 ? `${INCOMPLETE}${message} ${fix}` : null)),
  }),
  jsonl: () => ({
    mediaType: "application/x-ndjson; charset=utf-8",
    header: "",
    // Valid JSON has line breaks only between tokens. Some readers also break lines at these three characters.
    row: (row) => `${stringify(row).replace(/[\r\n]/g, " ").replace(/[\u0085\u2028\u2029]/g, escapeChar)}\n`,
    incomplete: (error) => `${JSON.stringify({ error })}\n`,
  }),
};

const escapeChar = (char: string): string => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`;

/** What the last line of a file says about missing rows. Null: the file is complete. @param tail the file's end */
export function incompleteIn(tail: string, format: ExportFormat): string | null {
  const line = tail.trimEnd().split("\n").at(-1)!;
  if (format === "csv") return new RegExp(`^"${INCOMPLETE}(.*)",*$`).exec(line)?.[1] ?? null;
  if (!line.startsWith('{"error":{"code":')) return null;
  const { message, fix } = JSON.parse(line).error as Incomplete;
  return `${message} ${fix}`;
}
