/** Removes what is never compared: ids, secrets, times, sizes and advice. */
import { isRecord, type Outcome, parseJson } from "./outcome.ts";

const MASKS: readonly [RegExp, string][] = [
  [/\b([a-z]{2,4})_[0-9A-HJKMNP-TV-Z]{26}\b/g, "<$1>"],
  [/\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g, "<uuid>"],
  [/\b(wh(?:sec|pk|sk)|pm[a-z]{1,3})_[\w+/=-]{8,}/g, "<$1>"],
  [/\b(v\da?),[\w+/]{40,}=*/g, "$1,<signature>"],
  [/\b\d{4}-\d\d-\d\d([T ])\d\d:\d\d:\d\d(?:\.\d+)?(Z|[+-]\d\d(?::\d\d)?)?/g, "<date>$1<time>$2"],
  [/\b\d\d:\d\d:\d\d\b/g, "<time>"],
  [/\b(1[7-9]|2\d)\d{8}\b/g, "<seconds>"],
  [/\b\d+(\.\d+)? ms\b|(?<=\bin )\d+(\.\d+)? s\b/g, "<duration>"],
  [/\b127\.0\.0\.1:\d+/g, "127.0.0.1:<port>"],
  [/\b[0-9A-HJKMNP-TV-Z]{26}_[0-9a-f]+\b|\b[0-9a-f]{16,}\b/g, "<random>"],
  [/(?<![\w+/$-])(?=[\w+/-]*\d)(?=[\w+/-]*[A-Z])[\w+/-]{26,}=*/g, "<random>"],
];

/** Only the type of such a field is compared. */
const MEASURED =
  /^(.*(duration|latency|age)_ms|ms|seconds|rows|bytes(_before)?|.*cursor|(schema|sql)_version)$/;
const ADVICE_FIELDS = /^(fix|advice|mend|hint|explanation)$/;
/** A clause that points to a command or to the manual. */
const ADVICE = /\b(pylota-webhooks|pmail) [a-z-]|\bdocs\/[a-z]/;
const CLAUSE = /(?<=[.?!]) (?=[A-Z])| {2,}|(?=; |, see | \()|(?<=\))/;

/** The texts of all fields that hold advice. The same texts follow a message where there are no fields. */
export function adviceIn(outcomes: readonly Outcome[]): string[] {
  const found = new Set<string>();
  const search = (value: unknown): void => {
    if (typeof value !== "object" || value === null) return;
    for (const [key, inner] of Object.entries(value)) {
      if (ADVICE_FIELDS.test(key) && typeof inner === "string" && inner !== "") found.add(withoutIds(inner));
      else search(inner);
    }
  };
  for (const { result, streams } of outcomes) {
    search([result, Object.values(streams ?? {}).flatMap((text) => text.split("\n").map(parseJson))]);
  }
  return [...found].sort((a, b) => b.length - a.length);
}

export const withoutIds = (text: string): string =>
  MASKS.reduce((masked, [pattern, mask]) => masked.replace(pattern, mask), text);

export class Masks {
  constructor(private readonly advice: readonly string[], private readonly varies?: RegExp) {}

  text(text: string): string {
    let masked = withoutIds(this.varies ? text.replace(new RegExp(this.varies, "gm"), "") : text);
    for (const advice of this.advice) masked = masked.replaceAll(advice, "");
    return masked.split("\n").map((line) => {
      const advice = line.split(CLAUSE).filter((clause) => ADVICE.test(clause));
      return advice.reduce((rest, clause) => rest.replace(clause, ""), line).trimEnd();
    }).join("\n").trimEnd();
  }

  value(value: unknown): unknown {
    if (typeof value === "string") {
      const nested = parseJson(value);
      return nested === undefined ? this.text(value) : { "<json>": this.value(nested) };
    }
    if (Array.isArray(value)) {
      const varies = (item: unknown): boolean => isRecord(item) && !!this.varies?.test(String(item.check));
      return value.filter((item) => !varies(item)).map((item) => this.value(item));
    }
    if (!isRecord(value)) return value;
    const fields = Object.entries(value).filter(([key]) => !this.varies?.test(key));
    return Object.fromEntries(fields.map(([key, inner]) => {
      if (ADVICE_FIELDS.test(key)) return [key, "<advice>"];
      const isMeasured = MEASURED.test(key) && inner !== null && typeof inner !== "object";
      return [withoutIds(key), isMeasured ? `<${typeof inner}>` : this.value(inner)];
    }));
  }
}
