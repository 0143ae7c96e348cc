/** The section `endpoints`: those of the platform or the partner itself. Of tenants' endpoints, a file has only sources' handlers. */
import { withWholeUrl } from "../../../actors/accounts/endpoints/chat/sealed_url.ts";
import { compareEndpoint } from "../../../actors/accounts/endpoints/declared/compare.ts";
import {
  declaration,
  declaredName,
  DEV_RECEIVER_ID,
} from "../../../actors/accounts/endpoints/declared/declaration.ts";
import { exportEndpoint } from "../../../actors/accounts/endpoints/declared/export.ts";
import { createEndpoint, deleteEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { endpointExternalId } from "../../../actors/accounts/endpoints/names.ts";
import type { NewEndpoint } from "../../../actors/accounts/endpoints/settings/all.ts";
import { firstCodeOf } from "../../../actors/accounts/endpoints/settings/url.ts";
import { setTransformation } from "../../../actors/accounts/endpoints/transformations.ts";
import { DEFAULT_OVERLAP_HOURS } from "../../../actors/accounts/keys/key_rules.ts";
import { liveEndpointsOf } from "../../../actors/accounts/tenants/lists.ts";
import { scopeOf } from "../../../actors/accounts/model/reach.ts";
import { type FieldError, invalidRequest } from "../../../lib/errors.ts";
import { DryRunCommitter } from "../../../lib/store/commit/dry_run.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { SourceRow } from "../../../lib/store/rows/sources.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { changeEndpoint } from "../endpoints/change.ts";
import { rotateSecret } from "../../../actors/accounts/endpoints/credentials/rotation.ts";
import { warningsOf } from "../endpoints/warnings.ts";
import {
  checkName,
  type ConfigDeps,
  type EntryContext,
  parseSettings,
  type Plan,
  type Section,
  UNCHANGED,
} from "./section.ts";
import { refuseUnknownTypes, unknownTypes, withTypes } from "./subscriptions.ts";
import { planWithheld } from "./withheld.ts";

export const endpoints: Section = {
  // A diff tells whether a guessed secret is right, resolves host names and runs code.
  permissions: { diff: "webhooks:manage", apply: "webhooks:manage" },
  plan: async (entry) =>
    await planEndpoint(entry, await endpointsOfScope(entry.services, scopeOf(entry.key))),
};

/** By their declared names, with their whole URLs. */
export async function endpointsOfScope(d: ConfigDeps, scope: Scope): Promise<Map<string, EndpointRow>> {
  const rows = await Promise.all((await liveEndpointsOf(d, scope)).map((row) => withWholeUrl(d, row)));
  return new Map(rows.map((row) => [declaredName(row), row]));
}

/** A handler's `external_id`. The prefix lets the sources of one tenant give their handlers the same name. */
export const handlerId = (source: SourceRow, name: string): string => `${source.name}:${name}`;

/** @param stored the endpoints that the entry may name @param source the one whose handler it is @throws ApiError */
export async function planEndpoint(
  entry: EntryContext,
  stored: ReadonlyMap<string, EndpointRow>,
  source?: SourceRow,
): Promise<Plan> {
  const { services, key, name } = entry, old = stored.get(name);
  checkName(endpointExternalId.safeParse(name).error?.issues[0]?.message);
  if (entry.settings === null) {
    return old ? { action: "delete", write: () => deleteEndpoint(services, old.id, key) } : UNCHANGED;
  }
  async function plan(fill = (settings: unknown): unknown => settings): Promise<Plan> {
    const { allow_unknown_types, ...given } = await parseSettings(
      declaration,
      entry,
      (settings) =>
        fill(source ? { source: source.name, events: ["*"], body: "data", ...settings as object } : settings),
    );
    if ((given.external_id ?? name) !== name) {
      throw invalidRequest([{
        path: "external_id",
        message: "must be left out: the entry's name is that id",
      }]);
    }
    if ((given.source ?? undefined) !== source?.name) {
      const message =
        "cannot be declared in a file: list a handler under its source, in sources.NAME.endpoints";
      throw invalidRequest([{ path: "source", message }]);
    }
    const typed = withTypes(entry, [...entry.fileTypes, ...allow_unknown_types ? given.events ?? [] : []]);
    // A source's types are registered by their first events.
    if (!allow_unknown_types && !source) {
      await refuseUnknownTypes(typed, given.events ?? [], old?.events ?? []);
    }
    return await (old
      ? planUpdate(typed, given, old)
      : planCreate(typed, given, [...stored.values()], source));
  }
  const mayWithhold = entry.isDryRun && entry.settings.text.includes('"withheld"');
  return await (mayWithhold ? planWithheld(entry, old, plan) : plan());
}

async function planCreate(
  entry: EntryContext,
  given: NewEndpoint,
  others: readonly EndpointRow[],
  source: SourceRow | undefined,
): Promise<Plan> {
  const { services, key, name, budget } = entry;
  const external_id = given.external_id ?? (source ? handlerId(source, name) : name);
  const create = async (committer = services.committer): Promise<EndpointRow> =>
    (await createEndpoint(
      { ...services, committer },
      source ? { level: "tenant", tenant: source.tenant_id } : scopeOf(key),
      { ...given, external_id },
      key,
      budget,
    )).row;
  const planned = await create(new DryRunCommitter()), twin = others.find(({ url }) => url === planned.url);
  const warnings = await review(entry, planned, firstCodeOf(given.transformation), given);
  if (twin !== undefined) {
    const message = `is new, and has the URL of the endpoint "${declaredName(twin)}". ` +
      `To keep that endpoint under this name, set its external id first`;
    warnings.push({ path: "", message });
  }
  if (given.secret === undefined && !given.integration && !given.destination && !source) {
    warnings.push({
      path: "secret",
      message: "is not given, so one is generated and not shown. Rotate it to get one",
    });
  }
  async function write(): Promise<void> {
    const row = await create();
    if (row.ordering) await services.deliveries.orderKnown();
    // A new chat endpoint always gets its service's rate limit.
    if (given.max_per_second === null && row.max_per_second) {
      await changeEndpoint(entry, row, { max_per_second: null });
    }
  }
  return { action: "create", warnings, write };
}

async function planUpdate(entry: EntryContext, given: NewEndpoint, old: EndpointRow): Promise<Plan> {
  const { services, key, budget } = entry;
  const { row, fields, patch, code, secret } = await compareEndpoint(services, old, given, key, budget);
  if (fields.length === 0) return UNCHANGED;
  async function write(): Promise<void> {
    // The patch is last, because it may enable the endpoint or point it at a receiver that expects the rest.
    if (secret !== undefined) await rotateSecret(services, old.id, DEFAULT_OVERLAP_HOURS, key, secret);
    if (code !== undefined) await setTransformation(services, old.id, code, key);
    if (patch !== undefined) await changeEndpoint(entry, old, patch);
    if (code !== undefined && !row.paused_at) await services.deliveries.unpark(old.id);
  }
  const warnings = await review(entry, row, code ?? undefined, given);
  return { action: "update", fields, warnings, write };
}

async function review(
  entry: EntryContext,
  row: EndpointRow,
  code: string | undefined,
  given: NewEndpoint,
): Promise<FieldError[]> {
  const { warnings = [] } = await warningsOf(entry, row, code, given);
  return warnings.map(({ path, message }) => ({ path, message }));
}

/** The section as an export has it. */
export async function exportEndpoints(services: ConfigDeps, scope: Scope): Promise<Record<string, unknown>> {
  const exported = new Map<string, unknown>();
  for (const row of await liveEndpointsOf(services, scope)) {
    if (row.external_id === DEV_RECEIVER_ID) continue;
    const hasUnknown = (await unknownTypes(services, scope, row.events)).length > 0;
    exported.set(declaredName(row), {
      ...await exportEndpoint(services, row),
      ...hasUnknown && { allow_unknown_types: true },
    });
  }
  return Object.fromEntries(exported);
}
