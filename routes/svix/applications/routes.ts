/** The rows of `/api/v1/app`. */
import type * as z from "zod";
import { updateTenant } from "../../../actors/accounts/tenants/tenancy.ts";
import { ApiError, invalidRequest, notFound } from "../../../lib/errors.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { scopeDenied } from "../../server/scope.ts";
import type { Route } from "../../server/table.ts";
import { renamingFields } from "../dialect/errors.ts";
import { pageQuery, pageSchema } from "../dialect/pages.ts";
import { svixRoute } from "../dialect/route.ts";
import { appRef, queryFlag, uidShown } from "../dialect/schemas.ts";
import {
  type Caller,
  type CallerDeps,
  createApplication,
  findApplication,
  getOrCreateApplication,
  isTakenInView,
  uidTaken,
} from "./create.ts";
import { listApplications } from "./list.ts";
import {
  applicationIn,
  applicationOut,
  applicationPatch,
  showApplication,
  tenantPatchOf,
} from "./schemas.ts";

async function update(
  { key, services }: Caller,
  old: TenantRow,
  input: z.output<typeof applicationPatch>,
): Promise<TenantRow> {
  const uid = uidShown(old.external_id), hasNewUid = input.uid !== undefined && input.uid !== uid;
  if (hasNewUid) {
    if (key.level !== "platform" && key.level !== "partner") {
      throw scopeDenied("a uid needs a platform or partner key");
    }
    if (uid === null && old.external_id !== undefined) {
      throw invalidRequest([{
        path: "uid",
        message: "cannot replace an external_id that this API cannot show",
      }]);
    }
    if (await isTakenInView({ key, services }, input.uid)) throw uidTaken();
  }
  try {
    const patch = { ...tenantPatchOf(input, old), releasesExternalId: hasNewUid, idPath: "uid" };
    const { row } = await updateTenant(services, old.id, patch, key);
    // The caller may give the old uid to another customer next, whose messages must not come here.
    if (hasNewUid && uid !== null) await services.tenantCachesExpired();
    return row;
  } catch (error) {
    throw error instanceof ApiError && error.code === "already_exists" ? uidTaken() : error;
  }
}

export const applicationRoutes: Route<CallerDeps>[] = [
  svixRoute({
    method: "POST",
    path: "/api/v1/app",
    permission: "tenants:manage",
    scope: { by: "caller" },
    summary: "Create an application, or get the one with this uid.",
    query: { get_if_exists: queryFlag(false) },
    body: applicationIn,
    response: applicationOut,
    status: 201,
    otherSuccesses: { 200: { description: "With `get_if_exists`: the application with this uid." } },
    getsOrCreates: ({ url }) => /[?&]get_if_exists=true(&|$)/i.test(url),
    handler: async (ctx) => {
      if (ctx.query.get_if_exists) {
        const { tenant, created } = await getOrCreateApplication(ctx, ctx.body);
        const cuts = await ctx.admission?.shared([{ tenant, sizes: [ctx.bodyText.length] }]);
        if (!created && cuts?.has(tenant.id)) throw cuts.get(tenant.id)!.error;
        return { status: created ? 201 : 200, body: showApplication(tenant) };
      }
      const tenant = await createApplication(ctx, ctx.body);
      if (tenant === null) throw uidTaken();
      return { body: showApplication(tenant) };
    },
  }),
  svixRoute({
    method: "GET",
    path: "/api/v1/app",
    permission: "tenants:read",
    scope: { by: "caller" },
    summary: "List applications.",
    query: {
      ...pageQuery,
      exclude_apps_with_no_endpoints: queryFlag(false),
      exclude_apps_with_disabled_endpoints: queryFlag(false),
      exclude_apps_with_svix_play_endpoints: queryFlag(false),
    },
    response: pageSchema(applicationOut),
    status: 200,
    handler: async (ctx) => {
      const page = await listApplications(ctx, ctx.query);
      return { body: { ...page, data: page.data.map(showApplication) } };
    },
  }),
  svixRoute({
    method: "GET",
    path: "/api/v1/app/{tenant_id}",
    permission: "webhooks:read",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Read an application.",
    params: { tenant_id: appRef },
    response: applicationOut,
    status: 200,
    handler: ({ tenant }) => ({ body: showApplication(tenant) }),
  }),
  svixRoute({
    method: "PUT",
    path: "/api/v1/app/{app_id}",
    permission: "tenants:manage",
    scope: { by: "caller" },
    summary: "Replace an application's fields, or create it.",
    params: { app_id: appRef },
    body: applicationIn,
    response: applicationOut,
    status: 200,
    otherSuccesses: { 201: { description: "The application is new." } },
    handler: async (ctx) => {
      const { params, body } = ctx;
      let tenant = await renamingFields({ tenant_id: "app_id" }, () => findApplication(ctx, params.app_id));
      if (tenant === null) {
        const uid = body.uid ?? applicationIn.shape.uid.safeParse(params.app_id).data;
        if (!uid) throw notFound("tenant");
        const created = await createApplication(ctx, { ...body, uid });
        if (created !== null) return { status: 201, body: showApplication(created) };
        tenant = await findApplication(ctx, params.app_id);
        if (tenant === null) throw uidTaken();
      }
      const hasRate = body.throttleRate !== undefined || body.rateLimit !== undefined;
      const input = {
        metadata: null,
        ...!hasRate && { throttleRate: null },
        ...body,
        uid: body.uid ?? undefined,
      };
      return { body: showApplication(await update(ctx, tenant, input)) };
    },
  }),
  svixRoute({
    method: "PATCH",
    path: "/api/v1/app/{tenant_id}",
    permission: "tenants:manage",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Change some fields of an application.",
    params: { tenant_id: appRef },
    body: applicationPatch,
    response: applicationOut,
    status: 200,
    handler: async (ctx) => ({ body: showApplication(await update(ctx, ctx.tenant, ctx.body)) }),
  }),
];
