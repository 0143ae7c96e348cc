/** Portal options: the features and destination kinds that an application's customers do not get. */
import * as z from "zod";
import { FEATURE_NAMES } from "../../lib/portal_features.ts";
import { portalOptionsOf, setPortalOptions } from "../../actors/accounts/endpoints/portal_rules/options.ts";
import type { AuditedDeps } from "../../actors/audit/write.ts";
import { DESTINATION_KINDS } from "../../lib/destinations/kinds.ts";
import { type Route, route, type Uses } from "../server/table.ts";
import { partnerOf, setterOf } from "./branding.ts";

const someOf = (names: string[], description: string): z.ZodType<string[] | null | undefined> =>
  z.array(z.enum(names)).max(names.length).nullish().meta({ description });

const optionsPatch = z.strictObject({
  disabled_features: someOf(
    FEATURE_NAMES,
    "What customers cannot use or change. Endpoints keep their settings.",
  ),
  disabled_kinds: someOf(
    Object.keys(DESTINATION_KINDS),
    "The destination kinds that customers cannot add. Existing endpoints keep working.",
  ),
});

/** Both lists, as a configuration file states them. */
export const optionsGiven = optionsPatch.transform(({ disabled_features, disabled_kinds }) => ({
  disabled_features: disabled_features ?? [],
  disabled_kinds: disabled_kinds ?? [],
}));

const optionsShown = z.object({
  disabled_features: z.array(z.string()),
  disabled_kinds: z.array(z.string()),
  set_by: z.enum(["platform", "partner"]).nullable().meta({
    description: "A partner without options of its own has the platform's. Null: everything is offered.",
  }),
});

const common = { path: "/v1/portal-options", scope: { by: "caller" } } as const;

export const portalOptionRoutes: Route<AuditedDeps & Uses<"kv">>[] = [
  route({
    ...common,
    method: "PUT",
    permission: "webhooks:manage",
    summary:
      "Set what the portal does not offer, for the platform or for the calling key's partner. A list that is left out stays.",
    body: optionsPatch,
    response: optionsShown,
    status: 200,
    handler: async ({ body, key, services }) => {
      const partner = setterOf(key);
      await setPortalOptions(services, partner, body, key);
      return { body: await portalOptionsOf(services.kv, partner) };
    },
  }),
  route({
    ...common,
    method: "GET",
    permission: "webhooks:read",
    summary: "Read what the portal does not offer to the calling key's customers.",
    response: optionsShown,
    status: 200,
    handler: async ({ key, services }) => ({
      body: await portalOptionsOf(services.kv, await partnerOf(services.kv, key)),
    }),
  }),
  route({
    ...common,
    method: "DELETE",
    permission: "webhooks:manage",
    summary: "Remove the portal options. A partner's customers then get the platform's.",
    status: 204,
    handler: async ({ key, services }) => {
      await setPortalOptions(services, setterOf(key), null, key);
      return {};
    },
  }),
];
