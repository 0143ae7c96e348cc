/** The service's side of `config export`, `config diff` and `config apply`. A diff is a dry run of an apply. */
import type * as z from "zod";
import { holds, scopeOf } from "../../../actors/accounts/model/reach.ts";
import type { PartnerId } from "../../../lib/ids.ts";
import { elementsOf, type JsonText, membersOf } from "../../../lib/json/json.ts";
import { cuttingMs } from "../../../lib/json/large.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { demand } from "../../server/auth.ts";
import { scopeDenied } from "../../server/scope.ts";
import { type Route, route } from "../../server/table.ts";
import { endpoints, exportEndpoints } from "./endpoints.ts";
import { defaultPolicy, policies } from "./policies.ts";
import { branding, ownBranding, ownPortalOptions, portal_options } from "./portal.ts";
import { configShown, entriesGiven, type EntryResult, resultsShown, type SectionName } from "./protocol.ts";
import { type ConfigDeps, type EntryContext, faultsOf, type Section } from "./section.ts";
import { exportSources, sources } from "./sources.ts";
import { types } from "./types.ts";
import { payload_versions, withPlannedVersions } from "./payload_versions.ts";
import { NO_VERSIONS, readVersionRow } from "../../../lib/store/events/version_list.ts";

const SECTIONS: Record<SectionName, Section> = {
  types,
  branding,
  portal_options,
  policies,
  payload_versions,
  endpoints,
  sources,
};

type Mode = keyof Section["permissions"];

interface EntriesRequest extends Pick<EntryContext, "services" | "key" | "budget"> {
  body: z.output<typeof entriesGiven>;
  json: JsonText | null;
}

/** Whose configuration a key works on. Null: the platform's. @throws ApiError 403 */
function ownerOf(key: KeyRow): PartnerId | null {
  if (scopeOf(key).level === "tenant") throw scopeDenied("a configuration needs a platform or partner key");
  return key.partner_id;
}

async function runEntries(
  mode: Mode,
  { services, key, body, json, budget }: EntriesRequest,
): Promise<EntryResult[]> {
  // A file's types are applied before its list.
  if (
    body.payload_versions && (mode === "diff" || body.entries.every(({ section }) => section === "types"))
  ) {
    services = await withPlannedVersions(services, body.payload_versions);
  }
  const shared = { services, key, partner: ownerOf(key), fileTypes: body.types }, results: EntryResult[] = [];
  const texts = await budget.run(
    3 * cuttingMs(json!.text.length),
    () => elementsOf(membersOf(json!)!.get("entries")!)!.map((entry) => membersOf(entry)!.get("settings")!),
  );
  for (const { section } of body.entries) demand(key, SECTIONS[section].permissions[mode]);
  for (const [i, { section, name, settings }] of body.entries.entries()) {
    // Like a request, each entry has its own round of the event loop and its own budget (L1).
    if (i > 0) await pause(0, services.timers);
    const entry = {
      ...shared,
      isDryRun: mode === "diff",
      prunes: body.prune ?? false,
      policy: mode === "diff" ? body.policy : undefined,
      listedEndpoints: body.endpoints,
      changedTypes: body.changed_types,
      name,
      settings: settings === null ? null : texts[i]!,
      budget: services.budgetOf(key.id),
    };
    results.push(await runEntry(mode, SECTIONS[section], entry));
    if (mode === "apply" && results[i]!.errors.length > 0) break;
  }
  return results;
}

const shownFields = (fields: EntryResult["fields"]): EntryResult["fields"] =>
  fields.map(({ field, old, new: next }) => ({ field, old, new: next }));

async function runEntry(mode: Mode, section: Section, entry: EntryContext): Promise<EntryResult> {
  const result: EntryResult = {
    action: "none",
    fields: [],
    quotas: [],
    errors: [],
    warnings: [],
    missing_permission: null,
  };
  try {
    const { write, action, fields = [], warnings = [], quotas = [], endpoints } = await section.plan(entry);
    if (mode === "apply") await write?.();
    const needed = write ? [section.permissions.apply, "webhooks:manage" as const] : [];
    return {
      ...result,
      action,
      fields: shownFields(fields),
      ...endpoints && { endpoints: endpoints.map((one) => ({ ...one, fields: shownFields(one.fields) })) },
      quotas,
      warnings,
      missing_permission: needed.find((one) => !holds(entry.key, one)) ?? null,
    };
  } catch (error) {
    return { ...result, errors: faultsOf(error) };
  }
}

const common = { scope: { by: "caller" }, status: 200 } as const;
const ofEntries = {
  ...common,
  method: "POST",
  body: entriesGiven,
  response: resultsShown,
} as const;

export const configRoutes: Route<ConfigDeps>[] = [
  route({
    ...common,
    method: "GET",
    path: "/v1/config",
    permission: "webhooks:read",
    summary:
      "For `config export`: read the branding, portal options, endpoints and sources of the calling key's scope.",
    response: configShown,
    handler: async ({ key, services }) => {
      const partner = ownerOf(key), scope = scopeOf(key);
      const { versions: listed } = partner === null ? await readVersionRow(services.kv) : NO_VERSIONS;
      const versions = listed.map(({ name }) => name);
      const body = {
        scope: scope.level,
        partner_id: partner,
        branding: await ownBranding(services.kv, partner) ?? {},
        portal_options: await ownPortalOptions(services.kv, partner) ?? {},
        ...versions.length > 0 && { payload_versions: { versions } },
        default_policy: defaultPolicy({ services, key }),
        endpoints: await exportEndpoints(services, scope),
        ...partner === null && { sources: await exportSources(services) },
      };
      return { body };
    },
  }),
  route({
    ...ofEntries,
    path: "/v1/config/diff",
    permission: "webhooks:read",
    summary: "For `config diff`: check entries of a configuration, and change nothing. " +
      "Types need `events:read`, policies `tenants:read`, and endpoints and sources `webhooks:manage`.",
    handler: async (ctx) => ({ body: { results: await runEntries("diff", ctx) } }),
  }),
  route({
    ...ofEntries,
    path: "/v1/config/apply",
    permission: "webhooks:manage",
    summary: "For `config apply`: write entries of a configuration in order, until one is refused. " +
      "Types need `events:write`, and policies `tenants:manage`.",
    handler: async (ctx) => ({ body: { results: await runEntries("apply", ctx) } }),
  }),
];
