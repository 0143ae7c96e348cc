/** Creates or updates one endpoint. */
import { MAX_ENDPOINTS_PER_TENANT } from "../../../lib/limits.ts";
import { realNow } from "../../../lib/runtime/ports.ts";
import type { Json } from "../../api.ts";
import { Refused } from "../../command.ts";
import type { ImportedTenant } from "../application.ts";
import { type ImportContext, write } from "../context.ts";
import type { EventTypeImport } from "../event_types.ts";
import { Findings } from "../findings.ts";
import type { Subject } from "../report.ts";
import type { EndpointDetails, EndpointReader } from "../source/endpoint_details.ts";
import { patchOf } from "./changes.ts";
import { gapsOf, WEBHOOK_ID } from "./gaps.ts";
import { rotationNote } from "./rotation.ts";
import { hasOverriddenPassword, headerNamesOf, translate, type WantedEndpoint } from "./translate.ts";
import type { UrlCheck } from "./url_check.ts";

/** Room above its imported endpoints for a tenant whose limit is raised. */
const SPARE_ENDPOINTS = 20;

export interface EndpointContext extends ImportContext {
  reader: EndpointReader;
  types: EventTypeImport;
  urls: UrlCheck;
}

/** The tenant of the endpoints at hand. */
export interface Destination extends ImportedTenant {
  /** What it had before this import. */
  endpoints: readonly Json[];
  /** How many it has now. */
  count: number;
  /** How many it has when all have come. */
  needed: number;
}

export interface EndpointJob {
  subject: Subject;
  row: Json;
  details: EndpointDetails;
  here: Json | undefined;
}

/** @throws Refused */
export async function importEndpoint(ctx: EndpointContext, to: Destination, job: EndpointJob): Promise<void> {
  ctx.report.endpointIds.add(job.row.id);
  const { subject, row, details, here } = job,
    found = new Findings(),
    wanted = translate(row, details, found);
  const hasTransformation = here !== undefined &&
    [...details.features, ...details.unknownFeatures].includes("transformation") &&
    (await ctx.api.call("GET", `/v1/webhooks/${here.id}/transformation`)).version !== null;
  const gaps = gapsOf({ row, details, wanted, here, hasTransformation, siblings: to.endpoints });
  const isWaived = [row.id, "all"].some((id) => ctx.options.enableAnyway.includes(id));
  if (gaps.length > 0 && !isWaived) wanted.enabled = false;

  found.problems.push(...ctx.types.subscriptionProblems(wanted.events));
  const namesake = to.endpoints.find((other) =>
    wanted.external_id && other.svix_id === null && other.external_id === wanted.external_id
  );
  if (namesake !== undefined) {
    throw new Refused(
      "already_exists",
      `Cannot import the endpoint: ${namesake.id}, which was created here, has its uid.`,
      "Delete that one or change its uid, then run the import again.",
    );
  }

  const id = here === undefined
    ? await create(ctx, to, job, wanted, found)
    : await update(ctx, to, job, wanted, found);
  const withId = (text: string): string => text.replaceAll(WEBHOOK_ID, id);
  for (const { reason, fix } of gaps) {
    if (isWaived) found.notes.push(withId(reason));
    else {
      found.problems.push({
        reason: `Disabled here. ${withId(reason)}`,
        fix: `${withId(fix)} and run the import again, or pass --enable-anyway ${row.id}.`,
      });
    }
  }
  const rotation = rotationNote(row, realNow());
  if (rotation !== null) found.notes.push(withId(rotation));
  found.addTo(ctx.report, subject);
}

/** @returns our id of it */
async function create(
  ctx: EndpointContext,
  to: Destination,
  { row }: EndpointJob,
  wanted: WantedEndpoint,
  found: Findings,
): Promise<string> {
  if (ctx.options.dryRun) await ctx.urls.require(wanted.url);
  if (to.count >= MAX_ENDPOINTS_PER_TENANT) {
    throw new Refused(
      "webhook_limit_reached",
      `Cannot import the endpoint: an application can have at most ${MAX_ENDPOINTS_PER_TENANT}.`,
      "Delete some, or spread them over several applications, then run the import again.",
    );
  }
  await ctx.types.allowSubscribing(wanted.events);
  const body = { ...wanted, svix_id: row.id, body: "data", svix_headers: true };
  const post = (): Promise<Json> => write(ctx, "POST", `/v1/tenants/${to.id}/webhooks`, body);
  const created = await post().catch(async (error) => {
    if (!(error instanceof Refused) || error.code !== "webhook_limit_reached") throw error;
    await raiseLimit(ctx, to, error, found);
    return await post();
  });
  to.count++;
  ctx.report.count("endpoints", "created");
  return created?.id ?? WEBHOOK_ID;
}

/** @throws Refused `reached` for a key that may not */
async function raiseLimit(
  ctx: ImportContext,
  to: Destination,
  reached: Refused,
  found: Findings,
): Promise<void> {
  const max_endpoints = Math.min(to.needed + SPARE_ENDPOINTS, MAX_ENDPOINTS_PER_TENANT);
  try {
    await write(ctx, "PATCH", `/v1/tenants/${to.id}`, { policy: { max_endpoints } });
  } catch (error) {
    if (!(error instanceof Refused) || error.code !== "scope_denied") throw error;
    const fix = "Have the operator raise PM_ENDPOINTS_PER_TENANT or the tenant's policy.max_endpoints.";
    throw new Refused(reached.code, reached.message, fix);
  }
  found.notes.push(`Raised the tenant's policy.max_endpoints to ${max_endpoints}.`);
}

/** @returns our id of it */
async function update(
  ctx: EndpointContext,
  to: Destination,
  { subject, row, details, here }: EndpointJob,
  wanted: WantedEndpoint,
  found: Findings,
): Promise<string> {
  const path = `/v1/webhooks/${here.id}`, { hasReadableSecrets } = to;
  const comparesHeaders = hasReadableSecrets && Object.keys(wanted.headers).length > 0;
  const patch = patchOf({
    here,
    wanted,
    headersHere: comparesHeaders ? (await ctx.api.call("GET", `${path}/headers`)).headers : {},
    headerNames: headerNamesOf(details),
    isSvixNewer: Date.parse(row.updatedAt) > Date.parse(here.updated_at),
  }, found);
  if (hasOverriddenPassword(here, row, wanted)) patch.auth = null;
  if (!hasReadableSecrets) {
    found.problems.push({
      reason: "Cannot tell whether its secret has changed: the tenant's secrets are not readable.",
      fix: `Set policy.readable_secrets of ${to.id}, then run the import again.`,
    });
  }
  const rotates = hasReadableSecrets && wanted.secret !== undefined &&
    !isSameSecret(wanted.secret, (await ctx.api.call("GET", `${path}/secret`)).secret);
  if (ctx.options.dryRun && patch.url !== undefined) await ctx.urls.require(patch.url);
  await ctx.types.allowSubscribing(
    (patch.events ?? []).filter((name: string) => !here.events.includes(name)),
  );
  const fields = Object.keys(patch);
  // Before the PATCH, which may enable it. The previous secret signs beside it for a day, as in Svix.
  if (rotates) await write(ctx, "POST", `${path}/rotate-secret`, { secret: wanted.secret });
  if (fields.length > 0) await write(ctx, "PATCH", path, patch);
  ctx.report.compared("endpoints", subject, rotates ? [...fields, "secret"] : fields);
  return here.id;
}

/** By their bytes: the last character of base64 has spare bits. */
const isSameSecret = (a: string, b: string): boolean =>
  atob(a.replace("whsec_", "")) === atob(b.replace("whsec_", ""));
