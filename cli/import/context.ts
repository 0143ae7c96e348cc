/** What the steps of an import share, and which errors end it. */
import type { Api, Json } from "../api.ts";
import { Refused } from "../command.ts";
import { FIX_IN_SVIX } from "./findings.ts";
import type { Problem, Report } from "./report.ts";
import type { SvixClient } from "./source/client.ts";

export interface ImportOptions {
  dryRun: boolean;
  /** Gives Svix's policy to a tenant that has an application's uid and another policy. */
  adopt: boolean;
  /** Copies applications that were imported with another key a second time. */
  separate?: boolean;
  /** Svix's ids of endpoints that are enabled although they lack something, or `all`. */
  enableAnyway: readonly string[];
  /** Svix's ids of applications and endpoints, and names of types, whose changes here are replaced. Or `all`. */
  overwrite: readonly string[];
}

export interface ImportContext {
  svix: SvixClient;
  api: Api;
  options: ImportOptions;
  report: Report;
  notice(text: string): void;
}

/** Every change goes through here. @returns the response; null in a dry run */
export async function write(ctx: ImportContext, method: string, path: string, body: unknown): Promise<Json> {
  const response = ctx.options.dryRun ? null : await ctx.api.call(method, path, body);
  for (const warning of response?.warnings ?? []) {
    ctx.notice(`warning: ${response.id ?? response.name}: ${warning.path} ${warning.message}`);
  }
  return response;
}

/** Every later request would fail in the same way. */
const FATAL_CODES: ReadonlySet<string> = new Set([
  "unreachable",
  "unauthenticated",
  "key_revoked",
  "key_expired",
  "permission_denied",
  "rate_limited",
  "svix_token",
  "svix_down",
  "imported_with_another_key",
]);

/** A refusal that concerns one row, for the report. @throws the error itself if it ends the import */
export function problemOf(error: unknown): Problem {
  if (!(error instanceof Refused) || FATAL_CODES.has(error.code)) throw error;
  const fix = error.code === "invalid_request" ? FIX_IN_SVIX : error.fix;
  return { reason: error.message, fix };
}
