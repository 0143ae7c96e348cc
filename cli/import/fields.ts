/** Validates and compares the fields of one row. Pure. */
import type * as z from "zod";
import { cleanLine } from "../../lib/text/text.ts";
import type { Json } from "../api.ts";
import { Refused } from "../command.ts";
import { exactCanonical } from "../files/exact_numbers.ts";
import { type Findings, FIX_IN_SVIX } from "./findings.ts";

const issuesOf = ({ issues }: z.ZodError): string =>
  issues.slice(0, 3).map(({ path, message }) => [path.join("."), message].filter(Boolean).join(": ")).join(
    "; ",
  );

/** Validates a row by a schema of `/api/v1`. @throws Refused */
export function required<T>(schema: z.ZodType<T>, row: unknown, what: string): T {
  const result = schema.safeParse(row);
  if (result.success) return result.data;
  throw new Refused("invalid_request", `Cannot import the ${what}: ${issuesOf(result.error)}.`, FIX_IN_SVIX);
}

/** A field that the row can come without. Undefined, with a problem, if it is refused. */
export function optional<T>(schema: z.ZodType<T>, row: Json, field: string, found: Findings): T | undefined {
  const result = schema.safeParse(row[field] ?? null);
  if (!result.success) {
    found.problems.push({
      reason: `Imported without its ${field}: ${issuesOf(result.error)}.`,
      fix: field === "uid" ? `Use its id, which keeps working. Or: ${FIX_IN_SVIX}` : FIX_IN_SVIX,
    });
  }
  return result.data;
}

/** Svix takes any text as a name or description. This makes one fit. */
export function singleLine(row: Json, field: string, maxChars: number, found: Findings): string {
  const text = typeof row[field] === "string" ? row[field] : "";
  if (text.length <= maxChars && !/\p{Cc}/u.test(text)) return text;
  if (text.length > maxChars) found.addCutText(field, maxChars);
  else found.notes.push(`Its ${field} is stored as one line.`);
  return cleanLine(text.replace(/\p{Cc}/gu, " "), maxChars);
}

/** Lists of names are sets. */
const canonical = (value: unknown): string =>
  exactCanonical(Array.isArray(value) ? value.toSorted() : value ?? null);

/** The fields of `wanted` that `here` does not have already. Undefined ones are left alone. */
export const differences = (here: Json, wanted: object): Json =>
  Object.fromEntries(
    Object.entries(wanted).filter(([field, value]) =>
      value !== undefined && canonical(value) !== canonical(here[field])
    ),
  );
