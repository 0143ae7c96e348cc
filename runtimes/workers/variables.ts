/** The Worker's `PM_*` variables and secrets, as text. */
import { cleanEnvironment } from "../../lib/settings/clean_text.ts";
import type { Env } from "./platform.ts";

/** `wrangler.json` may give a variable as a number. Bindings are objects, and are left out unless they have our prefix. */
export const textsOf = (env: Readonly<Record<string, unknown>>): Record<string, string> =>
  Object.fromEntries(
    Object.entries(env).filter(([name]) => /^\uFEFF?pm/i.test(name)).map((
      [name, value],
    ) => [name, value?.constructor === Object ? JSON.stringify(value) : String(value)]),
  );

const cleaned = new WeakMap<Env, Record<string, string>>();

/** One setting as the service reads it, but unchecked. Null: it is not set, or empty. */
export const variableOf = (env: Env, name: string): string | null =>
  cleaned.getOrInsertComputed(env, () => cleanEnvironment(textsOf(env)))[name] || null;
