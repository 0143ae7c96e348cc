/**
 * The fields of what code returns, beside `body` and `headers`. Pure.
 *
 * An extra field is ignored, unless it is a likely slip that would send a wrong request: ignoring `skip` would disclose an
 * event, and ignoring `url` would send it to another receiver.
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
  ...["url", "uri", "path", "query"].map((name) =>
    [name, "Every request goes to the endpoint's URL."] as const
  ),
  ["contentType", 'It must be a media type, such as "text/plain".'],
]);

/** A field with such a value asks for what is sent anyway. */
const AS_SENT: ReadonlyMap<string, string> = new Map([["method", "POST"], ["contentType", "JSON"]]);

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
    else if (String(value).toUpperCase() !== AS_SENT.get(name)) result.ignored.push(field);
  }
  return result;
}

/** The error for an ignored field that seems meant to skip the event or to change the request. Null: the field is harmless. */
export function slipOf([name, type, value]: ResultField): string | null {
  if (!value || type === "spread" || type === "copied") return null;
  if (name === "cancel") {
    return `"cancel" must be true or false, not ${type === "object" ? "an" : "a"} ${type}.`;
  }
  if (FIXED.has(name)) return `The result cannot have this "${name}". ${FIXED.get(name)}`;
  const meant = meantBy(name);
  return meant === undefined || meant === "body" ? null : unknownField(name, meant);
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

/** A sentence about the ignored fields, if there are any. */
export function fieldWarnings(ignored: readonly ResultField[]): string[] {
  if (ignored.length === 0) return [];
  const names = ignored.map(([name, type]) =>
    type === "spread" ? `the other fields of ${name}` : `"${name}"`
  );
  return [
    `Only body, headers, contentType and cancel have an effect. The service ignores ${names.join(", ")}.`,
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
