/**
 * The section `sources`, each with the endpoints of its handlers. No change here gives a source another URL, and no
 * result contains a URL, because results end up in the logs of CI jobs.
 */
import * as z from "zod";
import { isWithheld, WITHHELD } from "../../../actors/accounts/endpoints/declared/export.ts";
import { principalOf } from "../../../actors/accounts/model/principal.ts";
import { allSources, previewSource } from "../../../actors/accounts/sources/declared.ts";
import { SOURCES_TENANT } from "../../../actors/accounts/sources/default_tenant.ts";
import { type NewSource, newSource, secretMeant } from "../../../actors/accounts/sources/input.ts";
import { sourcesOfTenant } from "../../../actors/accounts/sources/read.ts";
import {
  createSource,
  deleteSource,
  MAX_SOURCES_PER_TENANT,
  updateSource,
} from "../../../actors/accounts/sources/sources.ts";
import { sourceWarnings } from "../../../actors/accounts/sources/warnings.ts";
import { tenantNamed } from "../../../actors/accounts/tenants/claim_names.ts";
import { createTenant, tenantOf } from "../../../actors/accounts/tenants/tenancy.ts";
import { changesOf } from "../../../actors/audit/changes.ts";
import { openSecrets } from "../../../actors/delivery/endpoints/source_cache.ts";
import { type ApiError, invalidRequest } from "../../../lib/errors.ts";
import { EXTERNAL_ID_RULE, type ExternalId, parseExternalId, parseId } from "../../../lib/ids.ts";
import { isObject } from "../../../lib/json_schema/run.ts";
import { policyPatch } from "../../../lib/settings/tenant_policy.ts";
import { PROVIDER_NAMES } from "../../../lib/sources/providers.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { SourceRow } from "../../../lib/store/rows/sources.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { exportHandlers, planHandlers } from "./handlers.ts";
import { sourceAddress } from "./protocol.ts";
import {
  checkName,
  claimTenantName,
  type ConfigDeps,
  type EntryContext,
  parseSettings,
  type Plan,
  type Section,
  UNCHANGED,
} from "./section.ts";

const declaration = newSource.omit({ name: true }).extend({
  tenant: z.string().optional(),
  endpoints: z.record(z.string(), z.looseObject({})).optional(),
});

interface Declared {
  /** Without the secrets that a diff lacks. */
  given: NewSource;
  /** With `WITHHELD` in the place of each of those. Undefined: the stored secrets stay. */
  secrets: unknown[] | undefined;
}

const refusal = (path: string, message: string): ApiError => invalidRequest([{ path, message }]);

/** The one name that a file has for the tenant. Where possible, another service can have that name too. */
async function tenantNameOf(kv: Kv, { id, external_id, svix_id, slug }: TenantRow): Promise<string> {
  const name = external_id ?? svix_id ?? slug as ExternalId;
  return (await tenantNamed(kv, null, name))?.id === id ? name : id;
}

/** Null: the tenant does not exist, and may be created. @throws ApiError 400 */
async function findTenant({ services: { kv }, key }: EntryContext, name: string): Promise<TenantRow | null> {
  const id = parseId("tenant", name), external = parseExternalId(name);
  if (id === null && external === null) throw refusal("tenant", EXTERNAL_ID_RULE);
  const tenant = await (id ? tenantOf(kv, id) : tenantNamed(kv, null, external!));
  if (tenant === null && id) throw refusal("tenant", "is the id of no tenant of this service");
  if (tenant === null && !principalOf(key).mayCreateTenants) {
    throw refusal("", `needs the tenant "${name}", which this key may not create`);
  }
  // Under a second name, `--prune` would take the source for one that the file does not list.
  const usual = tenant ? await tenantNameOf(kv, tenant) : name;
  if (usual !== name) throw refusal("tenant", `must be written as ${JSON.stringify(usual)}`);
  return tenant;
}

/** @throws ApiError 400 */
async function parseSource(entry: EntryContext, name: string): Promise<Declared> {
  let secrets: unknown[] | undefined;
  const { tenant, endpoints: _, ...given } = await parseSettings(declaration, entry, (fields) => {
    if (!isObject(fields)) return fields;
    if ("url" in fields) throw refusal("url", "belongs to a handler: write it under endpoints.NAME");
    if (fields.secrets !== undefined) secrets = [fields.secrets].flat();
    return {
      provider: fields.custom ? "custom" : PROVIDER_NAMES.find((one) => one === name),
      ...fields,
      secrets: secrets?.filter((one) => !(entry.isDryRun && isWithheld(one))),
    };
  });
  if (tenant !== undefined && entry.name !== name) {
    throw refusal("tenant", "must be left out: the entry's name has the tenant after its @");
  }
  return { given: { ...given, name }, secrets };
}

/** What a declaration would change of the source itself. @throws ApiError 400 */
async function compareSource(
  d: ConfigDeps,
  old: SourceRow,
  { given, secrets }: Declared,
): Promise<Plan["fields"] & object> {
  if (given.provider !== old.provider) {
    throw refusal(
      "provider",
      `cannot change from ${old.provider}. For another provider, add a source with another name, which gets its own URL`,
    );
  }
  const stored = (await openSecrets(d.sealer, old))?.secrets ?? [];
  const wanted =
    secrets?.map((one, i) => isWithheld(one) ? stored[i] ?? "withheld" : secretMeant(String(one))) ?? stored;
  const fieldsOf = ({ custom, forward_headers = [] }: SourceRow | NewSource, list: unknown[]): object => ({
    custom,
    forward_headers,
    secrets: list.join("\n") || null,
  });
  return changesOf(fieldsOf(old, stored), fieldsOf(given, wanted), ["custom.*", "forward_headers"]);
}

async function planDeletion(entry: EntryContext, old: SourceRow): Promise<Plan> {
  const { endpoints, write: deleteHandlers } = await planHandlers(entry, old);
  async function write(): Promise<void> {
    await deleteHandlers?.();
    await deleteSource(entry.services, old.id, entry.key);
  }
  return { action: "delete", endpoints, write };
}

export const sources: Section = {
  // A diff tells whether a guessed secret is right.
  permissions: { diff: "webhooks:manage", apply: "webhooks:manage" },
  async plan(entry) {
    const { services, key, settings } = entry,
      { name, tenant: tenantName } = sourceAddress(entry.name, settings?.value);
    if (entry.partner !== null) {
      throw refusal("", "cannot be in a partner's configuration: only a platform key manages sources");
    }
    checkName(newSource.shape.name.safeParse(name).error?.issues[0]?.message);
    const found = await findTenant(entry, tenantName);
    const siblings = found ? await sourcesOfTenant(services.kv, found.id) : [];
    const old = siblings.find((row) => row.name === name);
    if (settings === null) return old ? await planDeletion(entry, old) : UNCHANGED;

    const declared = await parseSource(entry, name), { given } = declared;
    const fields = old ? await compareSource(services, old, declared) : [];
    const action = !old ? "create" : fields.length > 0 ? "update" : "none";
    async function save(d: ConfigDeps): Promise<SourceRow> {
      if (old && action === "none") return old;
      if (old) {
        return await updateSource(d, old.id, { forward_headers: old.forward_headers && [], ...given }, key);
      }
      const tenant = found ??
        await createTenant(
          d,
          { external_id: tenantName as ExternalId, partner: null, idPath: "tenant" },
          key,
        );
      return await createSource(d, tenant, given, key);
    }

    const { planned, kv } = await previewSource(
      services.kv,
      (committer) => save({ ...services, committer }),
      policyPatch.safeParse(entry.policy).data, // its own entry reports a fault
    );
    const handlers = await planHandlers({ ...entry, services: { ...services, kv } }, planned);

    const warnings = [
      ...sourceWarnings(planned, services.config.hasPublicUrl),
      ...handlers.warnings,
    ];
    if (!found && tenantName !== SOURCES_TENANT) {
      warnings.push({ path: "tenant", message: "names no tenant of this service yet, so one is created" });
    }
    if (!old) {
      const message =
        `gets a secret URL to paste at the provider. Once the file is applied, print it with: pylota-webhooks sources show ${name}`;
      warnings.push({ path: "", message });
    }
    if ((declared.secrets?.length ?? planned.secret_count) === 0) {
      warnings.push({ path: "secrets", message: "has no secret yet, so the provider's requests get 503" });
    }
    const subject = `sources of the tenant ${JSON.stringify(tenantName)}`;
    const quotas = [
      ...found || tenantName === SOURCES_TENANT
        ? []
        : [await claimTenantName(entry, tenantName as ExternalId)],
      ...old ? [] : [{ subject, used: siblings.length, limit: MAX_SOURCES_PER_TENANT, member: name }],
      ...handlers.quotas,
    ];
    const write = async (): Promise<unknown> =>
      await (await planHandlers(entry, await save(services))).write?.();
    return {
      action,
      fields,
      warnings,
      quotas,
      endpoints: handlers.endpoints,
      ...(action !== "none" || handlers.write) && { write },
    };
  },
};

/** The section as an export has it. A name that several tenants use is followed by the tenant: `stripe@acme`. */
export async function exportSources(services: ConfigDeps): Promise<Record<string, unknown>> {
  const { kv } = services, found: { row: SourceRow; tenant: string }[] = [];
  for await (const [row, tenant] of allSources(kv)) {
    found.push({ row, tenant: await tenantNameOf(kv, tenant) });
  }
  const namesakes = Map.groupBy(found, ({ row }) => row.name), exported = new Map<string, unknown>();
  for (const { row, tenant } of found) {
    const { name, provider, custom, forward_headers, secret_count: length } = row;
    const isElsewhere = tenant !== SOURCES_TENANT,
      isQualified = isElsewhere && namesakes.get(name)!.length > 1;
    exported.set(isQualified ? `${name}@${tenant}` : name, {
      ...provider !== name && { provider },
      ...isElsewhere && !isQualified && { tenant },
      ...length > 0 && { secrets: Array.from({ length }, () => WITHHELD) },
      ...custom &&
        { custom: Object.fromEntries(Object.entries(custom).filter(([, value]) => value?.length)) },
      ...forward_headers?.length && { forward_headers },
      endpoints: await exportHandlers(services, row),
    });
  }
  return Object.fromEntries(exported);
}
