/** Portal links: one-time links that sign a tenant's own customers in to the console. */
import * as z from "zod";
import { portalUser } from "../../actors/accounts/portal/user.ts";
import { SESSION_MS } from "../../actors/accounts/sessions/sessions.ts";
import { PERSON_KEPT_MS } from "../../actors/accounts/sessions/sign_ins.ts";
import { invalidState, invariant } from "../../lib/errors.ts";
import { tenantRef } from "../../lib/json/id_schemas.ts";
import { MINUTE_MS } from "../../lib/limits.ts";
import {
  createPortalLink,
  PORTAL_SESSION_MS,
  type PortalDeps,
  strongestMode,
} from "../../actors/accounts/portal/portal.ts";
import {
  DEFAULT_LINK_MINUTES,
  MAX_LINK_MINUTES,
  PORTAL_MODES,
} from "../../actors/accounts/portal/link_limits.ts";
import { instantShown, iso } from "../server/schemas.ts";
import type { RouteConfig } from "../server/services.ts";
import { idOf, type Route, route, type Uses } from "../server/table.ts";

invariant(
  PERSON_KEPT_MS >= SESSION_MS + MAX_LINK_MINUTES * MINUTE_MS + 2 * PORTAL_SESSION_MS,
  "a person's row outlasts their last link, its session and that session's listen token",
);

/** A link holds a token that signs in. So where it leads is up to whoever runs the service, not to a request. */
const noPublicUrl = () =>
  invalidState(
    "Cannot create a portal link: the service does not know its own URL.",
    "Set PM_PUBLIC_URL to the service's public URL.",
  );

/** @throws ApiError 409 */
export function portalBase({ consoleUrl }: RouteConfig): string {
  if (consoleUrl === null) throw noPublicUrl();
  return consoleUrl;
}

export const portalUrl = (base: string, token: string): string => `${base}/console/portal?token=${token}`;

export const portalLinkRoutes: Route<PortalDeps & Uses<"config">>[] = [
  route({
    method: "POST",
    path: "/v1/tenants/{tenant_id}/portal-links",
    permission: "webhooks:operate",
    scope: { by: "tenant", param: "tenant_id", made: true },
    summary:
      "Create a link that signs one browser in to this tenant's portal, with at most the key's rights. An unknown tenant is " +
      "created, if the key may create tenants.",
    tag: "portal-links",
    params: { tenant_id: tenantRef },
    body: z.strictObject({
      mode: z.enum(PORTAL_MODES).meta({
        description: "`operate` resends, tests and pauses, but changes no setting.",
      }),
      expires_in_minutes: z.int().min(1).max(MAX_LINK_MINUTES).default(DEFAULT_LINK_MINUTES).meta({
        description: "How long the link can be opened.",
      }),
      actor: portalUser.nullish().meta({
        description:
          "Your user who opens the link, for the audit log: an id, an e-mail address, or an object.",
      }),
    }),
    response: z.object({
      id: idOf("portalLink"),
      url: z.string().meta({ description: "Shown once, and valid for one sign-in." }),
      mode: z.enum(PORTAL_MODES).meta({
        description:
          "What the link grants. It is `operate` instead of `manage` if the key lacks `webhooks:manage`.",
      }),
      expires_at: instantShown,
    }),
    status: 201,
    oneTime: ["url"],
    handler: async ({ tenant, body, key, services }) => {
      const base = portalBase(services.config);
      const { row, token } = await createPortalLink(
        services,
        { tenant, mode: body.mode, user: body.actor, ttlMs: body.expires_in_minutes * MINUTE_MS },
        key,
      );
      return {
        body: {
          id: row.id,
          url: portalUrl(base, token),
          mode: strongestMode(row),
          expires_at: iso(row.expires_at),
        },
      };
    },
  }),
];
