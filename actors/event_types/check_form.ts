/**
 * Checks one form of an event against the schema of a payload version. A form is never refused for the time that this
 * takes: the check has the request's spare budget, which keeps L1, and a check that runs out of it is given up.
 */
import { ApiError } from "../../lib/errors.ts";
import type { CompiledSchema } from "../../lib/json_schema/compile.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import { checkData } from "./check_data.ts";
import { tooSlow } from "./type_cache.ts";

/** @returns the error of a form that fails the schema */
export async function checkForm(
  schema: CompiledSchema,
  data: unknown,
  path: string,
  budget: Budget,
): Promise<ApiError | "valid" | "unchecked"> {
  try {
    await checkData(schema, data, path, budget.spare?.() ?? budget, () => tooSlow(path, "its version"));
    return "valid";
  } catch (error) {
    // A batch that has used up its time puts the event off, and its repeat is checked.
    if (!(error instanceof ApiError) || error.retryable) throw error;
    if (error.declaredNames === undefined) return "unchecked";
    // The version's name is no part of the payload, so the list of rejected events may show it (P1).
    error.declaredNames = new Set([...error.declaredNames, ...path.split(".")]);
    return error;
  }
}
