/** Warnings about an endpoint: what is saved as given, but probably does not do what was meant. */
import * as z from "zod";
import { type Given, settingWarnings } from "../../../actors/accounts/endpoints/settings/warnings.ts";
import type { EndpointDeps, EndpointPatch } from "../../../actors/accounts/endpoints/endpoints.ts";
import { tlsWarnings } from "../../../actors/accounts/endpoints/credentials/tls_warnings.ts";
import type { TypeDeps } from "../../../actors/accounts/subscriptions/check_subscriptions.ts";
import { filterWarnings } from "../../../actors/accounts/subscriptions/filter_warnings.ts";
import { typeWarnings } from "../../../actors/accounts/subscriptions/type_warnings.ts";
import { policyOfScope } from "../../../actors/accounts/tenants/scope_policy.ts";
import { codeWarnings } from "../../../actors/delivery/transform/check_code.ts";
import type { FieldError } from "../../../lib/errors.ts";
import type { FilterWarning } from "../../../lib/filter/review/review.ts";
import type { Budget } from "../../../lib/runtime/budget.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { type EndpointRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import type { Uses } from "../../server/table.ts";
import { urlWarnings } from "./chat.ts";

export type WarningDeps = TypeDeps & Pick<EndpointDeps, "sealer"> & Uses<"now" | "guard" | "sandbox" | "log">;

export const warnings = z.array(z.object({
  path: z.string(),
  message: z.string(),
  suggestion: z.record(z.string(), z.unknown()).optional().meta({
    description: "The whole filter as it was probably meant.",
  }),
})).optional().meta({
  description:
    "Entries of `events` that look misspelt, parts of the filter that probably cannot match, a chat's " +
    "`url` that probably will not post, and settings without effect or with a surprising one. All are saved as given. " +
    "Also certificates of `tls` that expire. Absent when there is none.",
});

export async function warningsOf(
  { key, budget, services }: { key: KeyRow; budget: Budget; services: WarningDeps },
  row: EndpointRow,
  firstCode?: string,
  given?: Given,
): Promise<{ warnings?: FilterWarning[] }> {
  const found = [
    ...urlWarnings(row),
    ...await settingWarnings(services.sealer, row, given),
    ...await codeWarnings(services.sandbox, row, firstCode, "transformation.code"),
    ...await typeWarnings(services, row, budget),
    ...await filterWarnings(services, row, key, budget),
    ...tlsWarningsOf(services, row),
    ...await storageWarnings(services, row),
  ];
  return found.length > 0 ? { warnings: found } : {};
}

/** The same after an update. Event types and the filter cost reads, so only some changes have them reviewed. */
export async function changeWarnings(
  context: Parameters<typeof warningsOf>[0],
  row: EndpointRow,
  patch: EndpointPatch,
): Promise<{ warnings?: FilterWarning[] }> {
  const { paused: _, enabled: __, ...settings } = patch, { services } = context;
  if (Object.keys(settings).length === 0) return {};
  if (
    patch.filter !== undefined || patch.events || patch.url || patch.payload_version
  ) {
    return await warningsOf(context, row);
  }
  const found = [
    ...await settingWarnings(services.sealer, row),
    ...tlsWarningsOf(services, row),
    ...await storageWarnings(services, row),
  ];
  return found.length > 0 ? { warnings: found } : {};
}

export const tlsWarningsOf = ({ now, guard }: Uses<"now" | "guard">, row: EndpointRow): FieldError[] =>
  tlsWarnings(row, now(), guard.whyNoTls).map(({ path, message }) => ({ path, message }));

/** Warns of successful responses that the tenant's policy does not let the endpoint keep. */
export async function storageWarnings({ kv }: Uses<"kv">, row: EndpointRow): Promise<FieldError[]> {
  if (!row.keep_successful_responses) return [];
  if ((await policyOfScope(kv, scopeOfEndpoint(row)))?.keep_answers ?? true) return [];
  return [{
    path: "keep_successful_responses",
    message: "has no effect, because the account's policy (keep_answers) turns stored responses off",
  }];
}
