/** The rows of `/api/v1/auth`: access to an application's portal, and the end of tokens. */
import * as z from "zod";
import {
  createPortalAccess,
  isAppToken,
  keyOfAppToken,
  revokeAppToken,
} from "../../../actors/accounts/sessions/app_tokens.ts";
import { findPortalLink, type PortalDeps, type PortalMode } from "../../../actors/accounts/portal/portal.ts";
import { isOfPortal } from "../../../actors/accounts/model/reach.ts";
import { endGrants } from "../../../actors/accounts/portal/grants.ts";
import { invalidRequest } from "../../../lib/errors.ts";
import { DAY_MS, HOUR_MS, SECOND_MS } from "../../../lib/limits.ts";
import { portalBase, portalUrl } from "../../api/portal_links.ts";
import { bearerOf, demand } from "../../server/auth.ts";
import { scopeDenied } from "../../server/scope.ts";
import type { Route, Uses } from "../../server/table.ts";
import { applicationOrCreated, type Caller, type CallerDeps } from "../applications/create.ts";
import { applicationIn } from "../applications/schemas.ts";
import { svixRoute } from "../dialect/route.ts";
import { appRef, uid } from "../dialect/schemas.ts";

const MIN_EXPIRY_SECONDS = HOUR_MS / SECOND_MS, MAX_EXPIRY_SECONDS = 7 * DAY_MS / SECOND_MS;
const MAX_FEATURE_FLAGS = 100;

/** What managing includes. `ManageEndpoint` implies the capabilities for secrets. */
const MANAGING = ["ViewBase", "ManageEndpoint", "ManageTransformations", "CreateAttempts"] as const;

const MAX_GRACE_SECONDS = 3 * DAY_MS / SECOND_MS, MAX_SESSION_IDS = 1_000;

const sessionId = z.string().min(1).max(256);

const accessIn = z.object({
  application: applicationIn.nullish(),
  featureFlags: z.array(uid).max(MAX_FEATURE_FLAGS).nullish(),
  expiry: z.int().min(MIN_EXPIRY_SECONDS).max(MAX_EXPIRY_SECONDS).nullish(),
  sessionId: sessionId.nullish(),
  readOnly: z.boolean().nullish(),
  capabilities: z.array(z.enum([...MANAGING, "ViewEndpointSecret", "ManageEndpointSecret"])).max(16)
    .nullish(),
});
type AccessIn = z.output<typeof accessIn>;

const accessOut = z.object({ url: z.string(), token: z.string() });

/** The portal either reads or manages. Anything between would grant more than was asked, so it is refused. */
function modeOf({ readOnly, capabilities }: AccessIn): PortalMode {
  if (readOnly) return "read";
  if (!capabilities || MANAGING.every((needed) => capabilities.includes(needed))) return "manage";
  if (capabilities.every((capability) => capability === "ViewBase")) return "read";
  throw invalidRequest([{
    path: "capabilities",
    message: `must be ViewBase alone, or include ${MANAGING.join(", ")}: the portal either reads or manages`,
  }]);
}

type Needs = CallerDeps & PortalDeps & Uses<"config" | "keyCache">;

async function grantAccess(
  caller: Caller & { services: Needs },
  application: string,
  input: AccessIn,
): Promise<z.output<typeof accessOut>> {
  const { key, services } = caller;
  if (isOfPortal(key)) throw scopeDenied("an application's token creates no other token");
  const mode = modeOf(input), base = portalBase(services.config);
  if (key.level === "identity") throw scopeDenied("an identity-level key is too narrow");
  // The response cannot say that the link grants less, so capabilities beyond the key's own are refused.
  if (mode === "manage" && input.capabilities) demand(key, "webhooks:manage");
  const tenant = await applicationOrCreated(caller, application, input.application);
  const { linkToken, appToken } = await createPortalAccess(
    services,
    {
      tenant,
      mode,
      ttlMs: (input.expiry ?? MAX_EXPIRY_SECONDS) * SECOND_MS,
      sessionId: input.sessionId ?? undefined,
      featureFlags: input.featureFlags ?? undefined,
    },
    key,
  );
  return { url: portalUrl(base, linkToken), token: appToken };
}

/** A link is good for one browser, so a repeated call gets the first response only while nothing of it has ended. */
async function isUnused(response: string, d: Needs): Promise<boolean> {
  const { url, token } = accessOut.parse(JSON.parse(response));
  const found = [findPortalLink(d, new URL(url).searchParams.get("token")!), keyOfAppToken(d, token)];
  return !(await Promise.all(found)).includes(null);
}

export const authRoutes: Route<Needs>[] = [
  ...["app-portal-access", "dashboard-access"].map((name): Route<Needs> =>
    svixRoute({
      method: "POST",
      path: `/api/v1/auth/${name}/{app_id}`,
      permission: "webhooks:operate",
      scope: { by: "caller" },
      summary: "Create a link to an application's portal, and a token for that application.",
      params: { app_id: appRef },
      body: accessIn.nullable(),
      response: accessOut,
      status: 200,
      isUsable: isUnused,
      handler: async (ctx) => ({ body: await grantAccess(ctx, ctx.params.app_id, ctx.body ?? {}) }),
    })
  ),
  svixRoute({
    method: "POST",
    path: "/api/v1/auth/app/{tenant_id}/expire-all",
    permission: "webhooks:manage",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "End an application's tokens, portal links and portal visits, or those of some sessions.",
    params: { tenant_id: appRef },
    body: z.object({
      expiry: z.int().min(0).max(MAX_GRACE_SECONDS).nullish(),
      sessionIds: z.array(sessionId).max(MAX_SESSION_IDS).nullish(),
    }).nullable(),
    status: 204,
    handler: async ({ key, tenant, body, services }) => {
      if (isOfPortal(key)) throw scopeDenied("an application's token ends no other token");
      const ending = { inMs: (body?.expiry ?? 0) * SECOND_MS, sessionIds: body?.sessionIds ?? [] };
      await endGrants(services, tenant, ending, key);
      return {};
    },
  }),
  svixRoute({
    method: "POST",
    path: "/api/v1/auth/logout",
    permission: "webhooks:read",
    scope: "any",
    summary: "End the application token of this request.",
    status: 204,
    idempotent: false,
    handler: async ({ headers, services }) => {
      const token = bearerOf(headers);
      if (!isAppToken(token)) throw scopeDenied("only a token of app-portal-access can be logged out");
      await revokeAppToken(services, token);
      return {};
    },
  }),
];
