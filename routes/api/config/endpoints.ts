/** The section `endpoints`: those of the platform or the partner itself. Of tenants' endpoints, a file has only sources' handlers. */
import { isDeepStrictEqual } from "node:util";
import { withWholeUrl } from "../../../actors/accounts/endpoints/chat/sealed_url.ts";
import { compareEndpoint } from "../../../actors/accounts/endpoints/declared/compare.ts";
import {
  declaration,
  declaredName,
  DEV_RECEIVER_ID,
} from "../../../actors/accounts/endpoints/declared/declaration.ts";
import { exportEndpoint } from "../../../actors/accounts/endpoints/declared/export.ts";
import { createEndpoint, deleteEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { endpointLimitOf, isGone } from "../../../actors/accounts/endpoints/limit.ts";
import { endpointExternalId } from "../../../actors/accounts/endpoints/names.ts";
import type { NewEndpoint } from "../../../actors/accounts/endpoints/settings/all.ts";
import { firstCodeOf } from "../../../actors/accounts/endpoints/settings/url.ts";
import { setTransformation } from "../../../actors/accounts/endpoints/transformations.ts";
import { DEFAULT_OVERLAP_HOURS } from "../../../actors/accounts/keys/key_rules.ts";
import { liveEndpointsOf } from "../../../actors/accounts/tenants/lists.ts";
import { scopeOf } from "../../../actors/accounts/model/reach.ts";
import { type FieldError, invalidRequest } from "../../../lib/errors.ts";
import { takes } from "../../../lib/events/match.ts";
import { DryRunCommitter } from "../../../lib/store/commit/dry_run.ts";
import { type EndpointRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import type { SourceRow } from "../../../lib/store/rows/sources.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { changeEndpoint } from "../endpoints/change.ts";
import { rotateSecret } from "../../../actors/accounts/endpoints/credentials/rotation.ts";
import { warningsOf } from "../endpoints/warnings.ts";
import type { Quota } from "./protocol.ts";
import {
  checkName,
  type ConfigDeps,
  type EntryContext,
  parseSettings,
  type Plan,
  type Section,
  UNCHANGED,
  uniqueName,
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
    const { allow_unknown_types, all_tenants, ...given } = await parseSettings(
      declaration,
      entry,
      (settings) => fill(source ? { source: source.name, events: ["*"], ...settings as object } : settings),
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
    if (all_tenants && source) {
      throw invalidRequest([{
        path: "all_tenants",
        message: "must be left out: a handler gets only its source's events",
      }]);
    }
    const typed = withFilterReview(
      withTypes(entry, [...entry.fileTypes, ...allow_unknown_types ? given.events ?? [] : []]),
      given,
    );
    // A source's types are registered by their first events.
    if (!allow_unknown_types && !source) {
      await refuseUnknownTypes(typed, given.events ?? [], old?.events ?? []);
    }
    return await (old ? planUpdate(typed, given, old) : planCreate(typed, given, stored, source));
  }
  const mayWithhold = entry.isDryRun && entry.settings.text.includes('"withheld"');
  return await (mayWithhold ? planWithheld(entry, old, plan) : plan());
}

/** Only a dry run judges a filter, so that no apply stops at one. It lacks the schemas that the file changes. */
function withFilterReview(entry: EntryContext, { events = [] }: NewEndpoint): EntryContext {
  if (!entry.isDryRun || entry.changedTypes.some((name) => takes(events, name))) return entry;
  return { ...entry, services: { ...entry.services, filterReviewer: entry.key } };
}

async function planCreate(
  entry: EntryContext,
  given: NewEndpoint,
  stored: ReadonlyMap<string, EndpointRow>,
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
  const planned = await create(new DryRunCommitter());
  refuseRenaming(entry, await withWholeUrl(services, planned), stored);
  const warnings = await review(entry, planned, firstCodeOf(given.transformation), given);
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
  return { action: "create", warnings, quotas: await quotasOf(entry, planned), write };
}

/**
 * A changed name would create a second endpoint. The receiver would get each event twice, and `--prune` would drop what
 * waits for the first.
 * @throws ApiError 400
 */
function refuseRenaming(
  { listedEndpoints }: EntryContext,
  planned: EndpointRow,
  stored: ReadonlyMap<string, EndpointRow>,
): void {
  for (const [name, row] of stored) {
    const isTwin = row.url === planned.url && isDeepStrictEqual(row.destination, planned.destination);
    if (!isTwin || listedEndpoints.includes(name)) continue;
    throw invalidRequest([{
      path: "",
      message: `is new, but has the URL of the endpoint "${name}", which the file does not list. ` +
        `If you want both, list both. To rename that one, first run: ` +
        `pylota-webhooks endpoints update ${row.id} --external-id ${JSON.stringify(planned.external_id)}`,
    }]);
  }
}

/** What the endpoint takes that the file's other endpoints cannot have too. @param old undefined: it is new */
async function quotasOf({ services }: EntryContext, row: EndpointRow, old?: EndpointRow): Promise<Quota[]> {
  const member = `${row.source?.name}/${declaredName(row)}`, scope = scopeOfEndpoint(row);
  const quotas = [row.external_id, row.svix_id].flatMap((name) =>
    name === undefined ? [] : uniqueName(`endpoints with the id ${JSON.stringify(name)}`, member)
  );
  if (old !== undefined && (!isGone(old) || isGone(row))) return quotas;
  const used = (await liveEndpointsOf(services, scope)).filter((one) => !isGone(one)).length;
  return [...quotas, { subject: "endpoints", used, limit: await endpointLimitOf(services, scope), member }];
}

async function planUpdate(entry: EntryContext, given: NewEndpoint, old: EndpointRow): Promise<Plan> {
  const { services, key, budget } = entry;
  const { row, fields, patch, code, secret } = await compareEndpoint(services, old, given, key, budget);
  if (fields.length === 0) return UNCHANGED;
  const dryRun = { ...services, committer: new DryRunCommitter() };
  if (secret !== undefined) await rotateSecret(dryRun, old.id, DEFAULT_OVERLAP_HOURS, key, secret);
  if (code === null) await setTransformation(dryRun, old.id, code, key, { isFitChecked: true });
  async function write(): Promise<void> {
    // The patch is last, because it may enable the endpoint or point it at a receiver that expects the rest.
    if (secret !== undefined) await rotateSecret(services, old.id, DEFAULT_OVERLAP_HOURS, key, secret);
    if (code !== undefined) await setTransformation(services, old.id, code, key, { isFitChecked: true });
    if (patch !== undefined) await changeEndpoint(entry, old, patch);
    if (code !== undefined && !row.paused_at) await services.deliveries.unpark(old.id);
  }
  const warnings = await review(entry, row, code ?? undefined, given);
  return { action: "update", fields, warnings, quotas: await quotasOf(entry, row, old), write };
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
      all_tenants: true,
      ...await exportEndpoint(services, row),
      ...hasUnknown && { allow_unknown_types: true },
    });
  }
  return Object.fromEntries(exported);
}
