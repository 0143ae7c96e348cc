/** An endpoint as the fields of a form, and back to what the API takes. */
import { ApiError, type FieldError } from "../../../../../lib/errors.ts";
import { filterText, MAX_FILTER_CHARS } from "../../../../../lib/filter/compile.ts";
import { malformed, pretty, readJson } from "../../../../../lib/json/json.ts";
import { type EndpointRow, signatureVersionsOf } from "../../../../../lib/store/rows/endpoints.ts";
import { familiesOf } from "../../../../../lib/events/type_names.ts";
import { type LegacyTexts, legacyTexts } from "./legacy.tsx";
import { settingsBody, type SettingTexts, settingTexts, settingTextsOf } from "../plain_settings.tsx";

/** What the form holds: an endpoint's fields as text. */
export interface Draft {
  url: string;
  settings: SettingTexts;
  all: boolean;
  events: string[];
  identities: string;
  filter: string;
  headers: string;
  v1a: boolean;
  v2a: boolean;
  /** One that the receiver has already. Only of a new endpoint. */
  secret: string;
  legacy: LegacyTexts;
}

export const draftOf = (row: EndpointRow): Draft => ({
  ...EMPTY_DRAFT,
  url: row.url,
  settings: settingTextsOf(row),
  all: row.events[0] === "*",
  events: row.events.filter((type) => type !== "*"),
  identities: (row.identity_ids ?? []).join("\n"),
  filter: row.filter ? indented(row.filter) : "",
  v1a: signatureVersionsOf(row).includes("v1a"),
  v2a: signatureVersionsOf(row).includes("v2a"),
});

export function draftFrom(form: URLSearchParams): Draft {
  const text = (name: string) => (form.get(name) ?? "").trim();
  return {
    url: text("url"),
    settings: settingTexts(text),
    all: form.get("all") === "1",
    events: withoutCovered([...new Set(form.getAll("events").flatMap(linesOf))]),
    identities: text("identities"),
    filter: text("suggested_filter") || text("filter"),
    headers: text("headers"),
    v1a: form.get("v1a") === "1",
    v2a: form.get("v2a") === "1",
    secret: text("secret"),
    legacy: legacyTexts(text),
  };
}

/** Who takes `order.*` needs no other type that begins with `order.` */
function withoutCovered(events: readonly string[]): string[] {
  const chosen = new Set(events);
  return events.filter((name) =>
    [...familiesOf([name])].every((family) => name === family || !chosen.has(family))
  );
}

const linesOf = (text: string): string[] => text.split(/[\s,]+/).filter((line) => line !== "");

export const EMPTY_DRAFT: Draft = draftFrom(new URLSearchParams({ all: "1" }));

/** `Name: value` lines. @throws ApiError 400 for a line that is not one. */
export function headersOf(text: string): Record<string, string> {
  const headers: Record<string, string> = {};
  const errors: FieldError[] = [];
  for (const line of text.split("\n").map((line) => line.trim()).filter((line) => line !== "")) {
    const [, name, value] = /^([^:\s]+)\s*:\s*(.*)$/.exec(line) ?? [];
    if (name === undefined || value === undefined) {
      errors.push({ path: "headers", message: "must be lines of Name: value" });
    } else Object.defineProperty(headers, name, { value, enumerable: true, configurable: true });
  }
  if (errors.length > 0) {
    throw new ApiError("invalid_request", "Cannot read the headers.", "", { errors: errors.slice(0, 1) });
  }
  return headers;
}

/** With white space. A longer text is not read (L1). */
const MAX_TYPED_CHARS = 4 * MAX_FILTER_CHARS;

/** As a row would hold it. @throws ApiError 400 */
export function filterOf({ filter }: Draft): string | null {
  if (filter.length > MAX_TYPED_CHARS) throw malformed("is too long", "filter");
  return filterText(readJson(filter || "null", "filter").value);
}

function indented(filter: string): string {
  const text = pretty(filter);
  return text.length > MAX_FILTER_CHARS ? filter : text;
}

export const channelsOf = (draft: Draft): string[] | null => draft.settings.channels!.match(/[^\s,]+/g);

export const bodyOf = (draft: Draft) => ({
  url: draft.url,
  events: draft.all ? ["*"] : draft.events,
  identity_ids: linesOf(draft.identities).length === 0 ? null : linesOf(draft.identities),
  filter: JSON.parse(filterOf(draft) ?? "null"),
  ...settingsBody(draft.settings),
  signature_versions: ["v1", ...draft.v1a ? ["v1a"] : [], ...draft.v2a ? ["v2a"] : []],
});
