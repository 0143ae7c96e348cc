/** What each section of a configuration provides: it plans the change of one entry, and writes only when asked. */
import type * as z from "zod";
import { scopeOf } from "../../../actors/accounts/model/reach.ts";
import { firstUseRefusal } from "../../../actors/accounts/tenants/first_use.ts";
import type { SourceDeps } from "../../../actors/accounts/sources/sources.ts";
import type { TenancyDeps } from "../../../actors/accounts/tenants/tenancy.ts";
import { ApiError, type FieldError, invalidRequest } from "../../../lib/errors.ts";
import type { ExternalId, PartnerId } from "../../../lib/ids.ts";
import type { JsonText } from "../../../lib/json/json.ts";
import { readingMs } from "../../../lib/json/large.ts";
import { nearestField } from "../../../lib/json/meant_field.ts";
import { fieldErrors, validateRequest } from "../../../lib/json/validate.ts";
import type { Budget } from "../../../lib/runtime/budget.ts";
import type { KeyRow, Permission } from "../../../lib/store/rows/control.ts";
import type { Uses } from "../../server/table.ts";
import type { ChangeDeps } from "../endpoints/change.ts";
import type { WarningDeps } from "../endpoints/warnings.ts";
import type { EntryResult, Quota } from "./protocol.ts";

export type ConfigDeps =
  & ChangeDeps
  & WarningDeps
  & TenancyDeps
  & SourceDeps
  & Uses<"config" | "eventTypes" | "memoryBytes" | "budgetOf" | "timers">;

export interface EntryContext {
  services: ConfigDeps;
  key: KeyRow;
  /** Null: the configuration is the platform's. */
  partner: PartnerId | null;
  budget: Budget;
  name: string;
  /** Null: the entry is to be deleted. */
  settings: JsonText | null;
  fileTypes: readonly string[];
  /** Those of `fileTypes` that the store does not have in that form. */
  changedTypes: readonly string[];
  isDryRun: boolean;
  /** The request's `prune` and, in a dry run, its `policy`. Both concern a source's endpoints. */
  prunes: boolean;
  policy: unknown;
  /** The names of the endpoints that the file lists beside this one: in its section, or under its source. */
  listedEndpoints: readonly string[];
}

export interface Plan
  extends
    Pick<EntryResult, "action">,
    Partial<Pick<EntryResult, "fields" | "warnings" | "endpoints" | "quotas">> {
  write?(): Promise<unknown>;
}

export interface Section {
  permissions: { diff: Permission; apply: Permission };
  /** Runs every check of the write, and changes nothing. @throws ApiError */
  plan(entry: EntryContext): Promise<Plan>;
}

export const UNCHANGED: Plan = { action: "none" };

/** A name that only one entry of a file may take. @param subject such as `tenants named "acme"` */
export const uniqueName = (subject: string, member: string): Quota => ({
  subject,
  used: 0,
  limit: 1,
  member,
});

/**
 * An entry creates its tenant on first use, as an event does. So a file that still lists a deleted customer does not bring
 * them back.
 * @throws ApiError if the name most likely means another tenant
 */
export async function claimTenantName({ services, key }: EntryContext, name: ExternalId): Promise<Quota> {
  const refusal = await firstUseRefusal(
    { kv: services.kv, hashKey: services.config.hashKey },
    scopeOf(key),
    name,
  );
  if (refusal !== null) throw refusal;
  return uniqueName(`tenants named ${JSON.stringify(name.toLowerCase())}, in any letter case`, name);
}

/** @throws ApiError 400 with every fault */
export const parseSettings = <S extends z.ZodType>(
  schema: S,
  { settings, budget }: EntryContext,
  prepare = (value: unknown): unknown => value,
): Promise<z.output<S>> =>
  budget.run(readingMs(settings?.text.length ?? 0), () => {
    const parsed = validateRequest(schema, prepare(settings?.value));
    if (parsed.success) return parsed.data as z.output<S>;
    throw invalidRequest(fieldErrors(parsed.error, "", schema, nearestField));
  });

/** Why an entry is refused. @throws the error itself, unless a change of the entry can fix it */
export function faultsOf(error: unknown): FieldError[] {
  if (!(error instanceof ApiError) || error.retryable) throw error;
  const errors = error.details?.errors as FieldError[] | undefined;
  return errors ?? [{ path: "", message: `is refused. ${error.message} ${error.fix}` }];
}

/** @throws ApiError 400 */
export function checkName(problem: string | null | undefined): void {
  if (problem) throw invalidRequest([{ path: "", message: `has a name that ${problem}` }]);
}
