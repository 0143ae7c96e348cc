/** Creates or updates one endpoint. */
import { MAX_ENDPOINTS_PER_TENANT } from "../../../lib/limits.ts";
import { realNow } from "../../../lib/runtime/ports.ts";
import type { Json } from "../../api.ts";
import { Refused } from "../../command.ts";
import type { ImportedTenant } from "../application.ts";
import { type ImportContext, write } from "../context.ts";
import type { EventTypeImport } from "../event_types.ts";
import { Findings } from "../findings.ts";
import { digestOf, Merge } from "../merge.ts";
import type { RecordedContext } from "../records.ts";
import type { Subject } from "../report.ts";
import type { EndpointDetails, EndpointReader } from "../source/endpoint_details.ts";
import { changesOf, type Comparison, NOTHING_HERE } from "./changes.ts";
import { enabledAfter, judgeGaps } from "./enabled.ts";
import { WEBHOOK_ID } from "./gaps.ts";
import { rotationNote } from "./rotation.ts";
import { hasExpired, translate, type WantedEndpoint } from "./translate.ts";
import type { UrlCheck } from "./url_check.ts";

/** Room above its imported endpoints for a tenant whose limit is raised. */
const SPARE_ENDPOINTS = 20;

export interface EndpointContext extends RecordedContext {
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
  refuseNamesake(to, wanted);
  const merge = mergeOf(ctx, job),
    stored = here === undefined ? NOTHING_HERE : await readBack(ctx, to, job, found);
  const changes = changesOf({ ...stored, row, details, wanted }, merge, found);
  const hasTransformation = here !== undefined &&
    [...details.features, ...details.unknownFeatures].includes("transformation") &&
    (await ctx.api.call("GET", `/v1/webhooks/${here.id}/transformation`)).version !== null;
  recordTransformation(ctx, job, hasTransformation, merge, found);
  const { gaps, isWaived } = judgeGaps(ctx, to, job, { wanted, changes, hasTransformation }, merge);
  const enabled = enabledAfter(here, wanted, gaps.length > 0 && !isWaived, merge, found);
  if (!merge.kept.includes("events")) found.problems.push(...ctx.types.subscriptionProblems(wanted.events));

  const id = here === undefined ? await create(ctx, to, job, { ...wanted, enabled }, found) : await update(
    ctx,
    job,
    { ...changes.patch, ...enabled !== here.enabled && { enabled } },
    changes.rotates && wanted.secret,
  );
  const withId = (text: string): string => text.replaceAll(WEBHOOK_ID, id);
  const waiver = hasExpired(row) ? "" : `, or pass --enable-anyway ${row.id}`;
  for (const { reason, fix } of gaps) {
    if (isWaived) found.notes.push(withId(reason));
    else {
      found.problems.push({
        reason: `Disabled here. ${withId(reason)}`,
        fix: `${withId(fix)} and run the import again${waiver}.`,
      });
    }
  }
  const rotation = rotationNote(row, realNow());
  if (rotation !== null) found.notes.push(withId(rotation));
  merge.addTo(ctx.report, subject);
  found.addTo(ctx.report, subject);
  await ctx.records.save(subject, merge.digests);
}

/** @throws Refused */
function refuseNamesake({ endpoints }: Destination, { external_id }: WantedEndpoint): void {
  const namesake = endpoints.find((other) =>
    external_id && other.svix_id === null && other.external_id === external_id
  );
  if (namesake === undefined) return;
  throw new Refused(
    "already_exists",
    `Cannot import the endpoint: ${namesake.id}, which was created here, has its uid.`,
    "Delete that one or change its uid, then run the import again.",
  );
}

const mergeOf = ({ records }: EndpointContext, { subject, row, here }: EndpointJob): Merge =>
  here === undefined ? Merge.ofNew() : new Merge({
    last: records.of(subject),
    isUntouched: here.updated_at === here.created_at,
    isSvixNewer: Date.parse(row.updatedAt) > Date.parse(here.updated_at),
    overwrites: records.isOverwritten(subject),
  });

/** The secret and the headers here, as far as the service shows them. */
async function readBack(
  { api }: EndpointContext,
  to: Destination,
  { here }: EndpointJob,
  found: Findings,
): Promise<Pick<Comparison, "here" | "headersHere" | "secretHere">> {
  if (!to.hasReadableSecrets) {
    found.problems.push({
      reason: "Cannot tell whether its secret has changed: the tenant's secrets are not readable.",
      fix: `Set policy.readable_secrets of ${to.id}, then run the import again.`,
    });
    return { here, headersHere: {}, secretHere: undefined };
  }
  const path = `/v1/webhooks/${here.id}`, hasHeaders = Object.keys(here.headers).length > 0;
  return {
    here,
    headersHere: hasHeaders ? (await api.call("GET", `${path}/headers`)).headers : {},
    secretHere: (await api.call("GET", `${path}/secret`)).secret,
  };
}

/** Code that was rewritten here does not follow a change of the code in Svix, which may withhold more. */
function recordTransformation(
  { records, report }: EndpointContext,
  { subject, details: { transformation } }: EndpointJob,
  isRewritten: boolean,
  merge: Merge,
  found: Findings,
): void {
  if (transformation === undefined) return;
  const last = records.of(subject)?.transformation, name = "changed-transformations";
  const hasChanged = isRewritten && last !== undefined && last !== digestOf(transformation);
  if (hasChanged) {
    found.losses.push([name, {
      reason: "Its transformation has changed in Svix since the last import.",
      fix: "Make the same change to the code here.",
    }]);
  }
  if (!hasChanged || report.accepts(name)) merge.record("transformation", transformation);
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

/** @param secret what to rotate its secret to, if anything @returns our id of it */
async function update(
  ctx: EndpointContext,
  { subject, here }: EndpointJob,
  patch: Json,
  secret: string | false | undefined,
): Promise<string> {
  const path = `/v1/webhooks/${here.id}`, fields = Object.keys(patch);
  if (ctx.options.dryRun && patch.url !== undefined) await ctx.urls.require(patch.url);
  await ctx.types.allowSubscribing(
    (patch.events ?? []).filter((name: string) => !here.events.includes(name)),
  );
  // Before the PATCH, which may enable it. The previous secret signs beside it for a day, as in Svix.
  if (secret) await write(ctx, "POST", `${path}/rotate-secret`, { secret });
  if (fields.length > 0) await write(ctx, "PATCH", path, patch);
  ctx.report.compared("endpoints", subject, secret ? [...fields, "secret"] : fields);
  return here.id;
}
