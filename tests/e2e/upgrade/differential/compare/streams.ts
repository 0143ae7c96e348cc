/**
 * Compares what a command prints, as a script would read it. A release may add a warning on standard error, a labelled
 * line unless it printed one bare value, and a column after the last one. A column in between would move the fields of `awk`.
 */
import { parse as parseYaml } from "yaml";
import type { Masks } from "./masks.ts";
import { type Expectation, isRecord, parseJson } from "./outcome.ts";
import { compareValues, show } from "./values.ts";

type Stream = "stdout" | "stderr";

const WARNING = /^(warning|pylota): /;
const TABLE_HEAD = /^[A-Z][A-Z _]*( {2}[A-Z][A-Z _]*)+$/;
const LABEL = String.raw`^ *(?!(warning|error):)[a-z][\w,-]*( [\w,()-]+)*`;
const LABELLED = new RegExp(`${LABEL}(: | {2})\\S`, "i");
/** Beside a table, two spaces mean a row. */
const WITH_COLON = new RegExp(`${LABEL}: \\S`, "i");
/** Indented lines continue a warning. */
const LINE_END = /(?<!(?:^|\n)warning: .*(?:\n .*)*)\n|\n(?! )/;
/** The help that follows a wrong command line. */
const HELP = /^(pylota-webhooks .*\[options\]: |Usage: )[^]*/m;

interface Content {
  values: unknown[];
  lines: string[];
  warnings: string[];
}

function contentOf(stream: Stream, text: string, masks: Masks, { stdout }: Expectation): Content {
  const whole = stream === "stdout" && stdout === "yaml" ? parseYaml(text) : parseJson(text);
  const content: Content = { values: [], lines: [], warnings: [] };
  const parts = whole === undefined ? text.replace(HELP, "").split(LINE_END) : [whole];
  for (const part of parts) {
    const value = typeof part === "string" ? parseJson(part) ?? part : part;
    const notice = stream === "stderr" && isRecord(value) ? value.notice : undefined;
    if (typeof value !== "string" && notice === undefined) {
      content.values.push(masks.value(value));
      continue;
    }
    const line = masks.text(String(notice ?? value)).replace(/ {2,}/g, "  ");
    if (line === "") continue;
    const list = stream === "stderr" && WARNING.test(line) ? content.warnings : content.lines;
    list.push(notice === undefined ? line : JSON.stringify({ notice: line }));
  }
  return content;
}

export function compareStreams(
  stream: Stream,
  texts: { before: string; after: string },
  masks: Masks,
  expectation: Expectation,
): string[] {
  if (stream === "stdout" && expectation.stdout === "unread") return [];
  const before = contentOf(stream, texts.before, masks, expectation);
  const after = contentOf(stream, texts.after, masks, expectation);
  return [
    ...compareValues(stream, before.values, after.values, expectation.grows),
    ...compareValues(`${stream}.warnings`, before.warnings, after.warnings),
    ...compareLines(stream, before.lines, after.lines, expectation),
  ];
}

function compareLines(stream: Stream, before: string[], after: string[], expected: Expectation): string[] {
  const isCsv = stream === "stdout" && expected.stdout === "csv";
  const isTable = isCsv || before.some((line) => TABLE_HEAD.test(line));
  const continues = (line: string, earlier: string): boolean =>
    line === earlier || isTable && line.startsWith(earlier + (isCsv ? "," : "  "));
  const added = [...after], lost: string[] = [];
  let next = 0;
  for (const earlier of before) {
    const at = added.findIndex((line, i) => (expected.grows || i >= next) && continues(line, earlier));
    if (at === -1) lost.push(earlier);
    else added.splice(next = at, 1);
  }
  const field = isTable ? WITH_COLON : LABELLED,
    takesFields = before.length > 1 || field.test(before[0] ?? "");
  const isAllowed = (line: string): boolean =>
    stream === "stdout" && (expected.grows || takesFields && field.test(line));
  return [
    ...lost.map((line) => `${stream} lost ${show(line)}`),
    ...added.filter((line) => !isAllowed(line)).map((line) => `${stream} gained ${show(line)}`),
  ];
}
