/**
 * The fields of what code returns, beside `body` and `headers`. Pure.
 *
 * Code that an earlier release stored is lenient: a field that changed nothing then is still ignored. A field that asks for
 * something that is not done, such as another `url`, is an error for all code.
 */
import * as z from "zod";
import { misspells } from "../../../lib/nearest.ts";

/** As `lib/runtime/sandbox/guest/caller.js` writes it: name, type, and the value if a string, else whether it is truthy. */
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
}

const FIELDS = ["body", "headers", "contentType", "cancel"];
const ENVELOPE_FIELDS = ["id", "type", "data"];
/** Any other value, such as a payment's `method`, was never meant for the request. */
const OTHER_METHOD = /^(GET|PUT|PATCH|DELETE|HEAD|OPTIONS)$/i;
/** What other products call them. */
const SYNONYMS: Record<string, RegExp> = {
  body: /^(payload|data|json|form)$/,
  cancel: /^(skip|skipped|drop|ignore|cancell?ed)$/,
};

/** @param url the endpoint's */
export function readFields(json: string, url: string, lenient: boolean): ResultFields | { error: string } {
  const rest = parseRest(json);
  if (rest === null) return { error: "The function must return a plain object." };
  if (!lenient && ENVELOPE_FIELDS.every((field) => rest.fields.some(([name]) => name === field))) {
    return {
      error: "The function returns the event itself. Return { body: event } to send all of it, " +
        "or { body: event.data } for its payload.",
    };
  }
  const { encoding, unchanged = false } = rest;
  const result: ResultFields = { cancel: false, contentType: null, encoding, unchanged };
  for (const [name, type, value] of rest.fields) {
    const isEmpty = type === "null" || lenient && !value;
    if (name === "cancel") {
      if (type === "boolean") result.cancel = value === true;
      else if (!isEmpty) return { error: `"cancel" must be true or false, not ${withArticle(type)}.` };
    } else if (name === "contentType") {
      if (typeof value === "string") result.contentType = value;
      else if (!isEmpty && !lenient) {
        return { error: `"contentType" must be a string, not ${withArticle(type)}.` };
      }
    } else if (name === "method") {
      if (lenient ? !OTHER_METHOD.test(String(value)) : String(value).toUpperCase() === "POST") continue;
      return { error: 'The code cannot set "method": every request is a POST. Remove the field.' };
    } else if (name === "url") {
      if (lenient && (isEmpty || URL.parse(String(value))?.href === URL.parse(url)?.href)) continue;
      return {
        error: 'The code cannot set "url". Remove the field, and change the endpoint\'s URL instead.',
      };
    } else if (!lenient) return { error: unknownField(name) };
  }
  return result;
}

function parseRest(json: string): z.infer<typeof restSchema> | null {
  try {
    return restSchema.parse(JSON.parse(json));
  } catch {
    return null; // the code has changed the built-in prototypes
  }
}

const withArticle = (type: string): string => `${type === "object" ? "an" : "a"} ${type}`;

function unknownField(name: string): string {
  const plain = name.toLowerCase().replace(/[-_]/g, "");
  const meant = FIELDS.find((field) =>
    misspells(plain, [field.toLowerCase()]) || SYNONYMS[field]?.test(plain)
  );
  const hint = meant === undefined
    ? "The function must return { body }, and may add headers, contentType and cancel."
    : `Did you mean "${meant}"?`;
  return `The result has an unknown field "${name}". ${hint}`;
}
