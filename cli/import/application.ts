/** Creates or updates the tenant of one application. */
import { SVIX_POLICY } from "../../actors/accounts/tenants/policy.ts";
import { MAX_TENANT_NAME_CHARS } from "../../lib/store/rows/tenants.ts";
import { applicationIn, tenantPatchOf } from "../../routes/svix/applications/schemas.ts";
import type { Json } from "../api.ts";
import { Refused } from "../command.ts";
import { type ImportContext, write } from "./context.ts";
import { differences, optional, required, singleLine } from "./fields.ts";
import { Findings } from "./findings.ts";
import { Merge } from "./merge.ts";
import type { RecordedContext } from "./records.ts";
import type { Subject } from "./report.ts";
import { unknownFieldsOf } from "./source/known_fields.ts";
import { importedWithAnotherKey, type Tenants } from "./tenants.ts";

/** A tenant after its import. */
export interface ImportedTenant {
  /** In a dry run a new tenant has none, and this is the application's. */
  id: string;
  isNew: boolean;
  hasReadableSecrets: boolean;
  /** Of the application. They may limit what its endpoints get. */
  unknownFields: string[];
}

interface Wanted {
  name: string;
  /** Undefined: none, or one that is refused. */
  external_id: string | undefined;
  metadata: Record<string, string> | null | undefined;
  rate: number | null;
}

/** The side of an application that does not exist here yet. */
const NO_TENANT = { external_id: null, metadata: {}, policy: {} };

/** @throws Refused */
export async function importTenant(
  ctx: RecordedContext,
  tenants: Tenants,
  app: Json,
  subject: Subject,
): Promise<ImportedTenant> {
  const found = new Findings(), wanted = wantedOf(app, found), namesake = tenants.named(wanted.external_id);
  const here = tenants.named(app.id) ?? (namesake?.svix_id === null ? namesake : undefined);
  if (namesake !== undefined && namesake !== here) {
    wanted.external_id = undefined;
    found.problems.push({
      reason: `Imported without its uid: the tenant ${namesake.id} has it, and gets the messages sent to it.`,
      fix: "Delete that tenant if it is obsolete, then run the import again.",
    });
  }
  if (here?.svix_id === null && tenants.missing.length > 0 && !ctx.options.adopt) {
    throw new Refused(
      "tenant_exists",
      `Cannot import the application: the tenant ${here.id} has its uid, and may belong to another Svix environment.`,
      "Import each environment with its own partner key. If it is the same customer, --adopt merges them.",
    );
  }
  const other = tenants.namedElsewhere(wanted.external_id);
  if (other !== undefined) {
    found.notes.push(
      `The tenant ${other.id} of the partner ${other.partner_id} has the same uid, and gets what that partner's keys send.`,
    );
  }
  const unknownFields = unknownFieldsOf("application", app);
  found.addUnknownFields(unknownFields, "Its endpoints are disabled meanwhile.");
  const merge = here === undefined ? Merge.ofNew() : new Merge({
    last: ctx.records.of(subject),
    isUntouched: here.svix_id === null || here.updated_at === here.created_at,
    overwrites: ctx.records.isOverwritten(subject),
  });
  const changes = changesOf(here ?? NO_TENANT, app, wanted, merge, found);
  let tenant: ImportedTenant;
  if (here === undefined) {
    const { rate, ...fields } = wanted, slug = tenants.claimSlug(wanted.external_id ?? wanted.name, app.id);
    const policy = { ...SVIX_POLICY, endpoint_max_per_second: rate };
    const created = await writeTenant(ctx, "POST", "/v1/tenants", {
      ...fields,
      slug,
      svix_id: app.id,
      svix_token_digest: ctx.svix.organization?.tokenDigest,
      policy,
    });
    ctx.report.count("applications", "created");
    tenant = { id: created?.id ?? app.id, isNew: true, hasReadableSecrets: true, unknownFields };
  } else {
    const patch = patchOf(ctx, here, app, changes), { policy = {}, ...others } = patch;
    const fields = [...Object.keys(others), ...Object.keys(policy).map((field) => `policy.${field}`)];
    if (fields.length > 0) await writeTenant(ctx, "PATCH", `/v1/tenants/${here.id}`, patch);
    ctx.report.compared("applications", subject, fields);
    tenant = {
      id: here.id,
      isNew: false,
      hasReadableSecrets: { ...here.policy, ...policy }.readable_secrets,
      unknownFields,
    };
  }
  merge.addTo(ctx.report, subject);
  found.addTo(ctx.report, subject);
  await ctx.records.save(subject, merge.digests);
  return tenant;
}

/** @throws Refused that ends the import, if the service knows the application from an import with another key */
async function writeTenant(ctx: ImportContext, method: string, path: string, body: Json): Promise<Json> {
  try {
    return await write(ctx, method, path, { ...body, ...ctx.options.separate && { separate: true } });
  } catch (error) {
    const isTwin = error instanceof Refused && (error.details as Json)?.imported_with_another_key;
    throw isTwin && body.svix_id ? importedWithAnotherKey(body.svix_id) : error;
  }
}

function wantedOf(app: Json, found: Findings): Wanted {
  const uid = optional(applicationIn.shape.uid, app, "uid", found);
  const input = required(applicationIn, {
    name: singleLine(app, "name", MAX_TENANT_NAME_CHARS, found) || uid || app.id,
    uid,
    metadata: optional(applicationIn.shape.metadata, app, "metadata", found),
    throttleRate: app.throttleRate,
    rateLimit: app.rateLimit,
  }, "application");
  const { name, external_id, policy } = tenantPatchOf(input), { metadata } = input;
  found.noteRate(policy?.endpoint_max_per_second, "here for each endpoint that has none");
  return { name: name!, external_id, metadata, rate: policy?.endpoint_max_per_second ?? null };
}

/** The fields that follow Svix, as the body of a PATCH. */
function changesOf(here: Json, app: Json, wanted: Wanted, merge: Merge, found: Findings): Json {
  const metadata = merge.entryChanges(
    "metadata",
    here.metadata,
    wanted.metadata === null ? {} : wanted.metadata,
  );
  return {
    ...merge.changes(here, { name: wanted.name }),
    ...uidChange(here, app, wanted, merge, found),
    ...Object.keys(metadata).length > 0 && { metadata },
    policy: merge.changes(here.policy, { endpoint_max_per_second: wanted.rate }),
  };
}

/** `/v1` gives a tenant a uid, and never changes it. */
function uidChange(here: Json, app: Json, wanted: Wanted, merge: Merge, found: Findings): object {
  const uid = app.uid ? wanted.external_id : null;
  if (here.external_id === app.id || !merge.takes("uid", here.external_id, uid)) return {};
  if (here.external_id === null) return { external_id: uid };
  merge.postpone("uid");
  found.problems.push({
    reason: `Its uid has changed in Svix, and stays ${here.external_id} here.`,
    fix: `Change it here too: PATCH /api/v1/app/${app.id} with ${JSON.stringify({ uid })}.`,
  });
  return {};
}

/** The policy is set once. What an operator changes in it afterwards stays. @throws Refused */
function patchOf(ctx: ImportContext, here: Json, app: Json, { policy: rate, ...changes }: Json): Json {
  const adoption = here.svix_id === null ? differences(here.policy, SVIX_POLICY) : {};
  if (Object.keys(adoption).length > 0 && !ctx.options.adopt) {
    throw new Refused(
      "tenant_exists",
      `Cannot import the application: the tenant ${here.id} has its uid, and another policy.`,
      `--adopt merges them. That changes the tenant's ${Object.keys(adoption).join(", ")} for /v1 too, ` +
        "and its endpoints and the application's get each other's events.",
    );
  }
  const policy = { ...adoption, ...rate };
  const { organization } = ctx.svix;
  return {
    ...organization && organization.id !== here.svix_organization &&
      { svix_token_digest: organization.tokenDigest },
    ...changes,
    ...here.svix_id !== app.id && { svix_id: app.id },
    ...Object.keys(policy).length > 0 && { policy },
  };
}
