/**
 * The fields of what code returns, beside `body` and `headers`. Pure.
 *
 * An extra field is ignored with a warning, because release 0.4.0 delivered such results. The exception is a likely slip
 * whose effect cannot be undone: ignoring `skip` would disclose an event, and an output without its `header` is final (O3).
 */
import * as z from "zod";
import { misspells } from "../../../lib/text/nearest.ts";
import type { ResultField } from "../../../lib/runtime/ports.ts";

/** As `lib/runtime/sandbox/guest/caller.js` writes it. */
const restSchema = z.object({
  fields: z.array(z.tuple([z.string(), z.string(), z.union([z.string(), z.boolean()])])),
  encoding: z.enum(["form", "bytes"]).optional(),
  unchanged: z.boolean().optional(),
});

export interface ResultFields {
  cancel: boolean;
  contentType: string | null;
  /** The body is a string that came from a `URLSearchParams`, or holds bytes as Latin-1. */
  encoding: "form" | "bytes" | undefined;
  /** The endpoint has `body: "data"`, and the body is the event's data as the code got it. */
  unchanged: boolean;
  ignored: ResultField[];
}

const FIELDS = ["body", "headers", "contentType", "cancel"];
const ENVELOPE_FIELDS = ["id", "type", "data"];
/** What other products call them. */
const SYNONYMS: Record<string, RegExp> = {
  body: /^(payload|data|json|form)$/,
  cancel: /^(skip|skipped|drop|ignore|cancell?ed)$/,
};
const FIXED: ReadonlyMap<string, string> = new Map([
  ["method", "Every request is a POST."],
  ["url", "Every request goes to the endpoint's URL."],
  ["contentType", 'It must be a media type, such as "text/plain".'],
]);

/** Null: the code has changed the built-in prototypes. */
export function readFields(json = '{"fields":[]}'): ResultFields | null {
  let rest: z.infer<typeof restSchema>;
  try {
    rest = restSchema.parse(JSON.parse(json));
  } catch {
    return null;
  }
  const { encoding, unchanged = false } = rest;
  const result: ResultFields = { cancel: false, contentType: null, encoding, unchanged, ignored: [] };
  for (const field of rest.fields) {
    const [name, type, value] = field;
    if (FIELDS.includes(name) && (!value || value === "false" || type === "unknown")) continue;
    if (name === "cancel" && type === "boolean") result.cancel = true;
    else if (name === "contentType" && String(value).includes("/")) result.contentType = String(value);
    else if (name !== "method" || String(value).toUpperCase() !== "POST") result.ignored.push(field);
  }
  return result;
}

/** The error for an ignored field that seems meant to skip the event or to set headers. Null: the field is harmless. */
export function slipOf([name, type, value]: ResultField): string | null {
  if (!value || type === "spread" || type === "copied") return null;
  if (name === "cancel") {
    return `"cancel" must be true or false, not ${type === "object" ? "an" : "a"} ${type}.`;
  }
  const meant = meantBy(name);
  const isSlip = type !== "string" && (meant === "cancel" || meant === "headers");
  return isSlip ? unknownField(name, meant) : null;
}

/** The error for a result that has no body. */
export function missingBody(ignored: readonly ResultField[]): string {
  const names = ignored.map(([name]) => name);
  if (ENVELOPE_FIELDS.every((field) => names.includes(field))) {
    return "The function returns the event itself. Return { body: event } to send all of it, " +
      "or { body: event.data } for its payload.";
  }
  const misnamed = names.find((name) => ["body", "cancel"].includes(meantBy(name) ?? ""));
  return misnamed !== undefined
    ? unknownField(misnamed, meantBy(misnamed)!)
    : "The function must return { body } or { cancel: true }. Its body is undefined; the event's payload is event.data.";
}

/** Sentences about ignored fields. Those without advice of their own share one. */
export function fieldWarnings(ignored: readonly ResultField[]): string[] {
  const warnings: string[] = [], plain: string[] = [];
  for (const [name, type] of ignored) {
    const meant = meantBy(name);
    if (type === "spread") plain.push(`the other fields of ${name}`);
    else if (type === "copied") plain.push(`"${name}"`);
    else if (FIXED.has(name)) warnings.push(`The result's "${name}" is ignored. ${FIXED.get(name)}`);
    else if (meant === undefined || meant === "body") plain.push(`"${name}"`);
    else warnings.push(unknownField(name, meant));
  }
  if (plain.length === 0) return warnings;
  return [
    ...warnings,
    `Only body, headers, contentType and cancel have an effect. The service ignores ${plain.join(", ")}.`,
  ];
}

function meantBy(name: string): string | undefined {
  if (FIELDS.includes(name)) return undefined;
  const plain = name.toLowerCase().replace(/[-_]/g, "");
  return FIELDS.find((field) =>
    plain[0] === field[0] && misspells(plain, [field.toLowerCase()]) || SYNONYMS[field]?.test(plain)
  );
}

const unknownField = (name: string, meant: string): string =>
  `The result has an unknown field "${name}". Did you mean "${meant}"?`;
