/** The installation's payload versions, and how many endpoints are on each. */
import * as z from "zod";
import { setVersions, type VersionDeps } from "../../actors/accounts/payload_versions/versions.ts";
import { scopeOf } from "../../actors/accounts/model/reach.ts";
import { MAX_PAYLOAD_VERSIONS, versionName } from "../../lib/events/payload_versions.ts";
import { readVersionRow } from "../../lib/store/events/version_list.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import type { VersionListRow } from "../../lib/store/rows/payload_versions.ts";
import { type Route, route } from "../server/table.ts";
import { endpointsByVersion } from "../../actors/accounts/payload_versions/usage.ts";
import { unlistedSchemasOfPlatform } from "../../actors/event_types/unlisted_schemas.ts";
import { requireUsableSchemas } from "../../actors/event_types/unusable_schemas.ts";
import type { ListDeps } from "../../actors/event_types/seen_types.ts";

const versionNames = z.array(versionName).max(MAX_PAYLOAD_VERSIONS, { abort: true }).superRefine(
  (names, { issues }) => {
    const i = names.findIndex((name, i) => names.indexOf(name) < i);
    if (i !== -1) {
      issues.push({ code: "custom", path: [i], message: `repeats "${names[i]}"`, input: names[i] });
    }
  },
).meta({ description: "The oldest first. An empty list turns versions off." });

export const versionsGiven = z.strictObject({
  versions: versionNames,
  force: z.boolean().optional().meta({
    description: "Removes versions that are in use. Their endpoints move to the next later version.",
  }),
});

const versionsShown = z.object({
  versions: z.array(z.string()).meta({ description: "The oldest first. A new endpoint gets the last." }),
  endpoints: z.record(z.string(), z.int()).meta({
    description: "By version: how many of the endpoints that the key can access are on it.",
  }),
  warnings: z.array(z.object({ type: z.string(), path: z.string(), message: z.string() })).optional().meta({
    description: "After a PUT: names in the `schemas` of the platform's types that the list lacks.",
  }),
});

const shown = async (
  d: VersionDeps,
  { versions: listed }: VersionListRow,
  key: KeyRow,
): Promise<z.output<typeof versionsShown>> => ({
  versions: listed.map(({ name }) => name),
  endpoints: Object.fromEntries(
    Array.from(await endpointsByVersion(d, listed, scopeOf(key)), ([name, ids]) => [name, ids.length]),
  ),
});

const common = { path: "/v1/payload-versions", response: versionsShown, status: 200 } as const;

export const payloadVersionRoutes: Route<VersionDeps & ListDeps>[] = [
  route({
    ...common,
    method: "PUT",
    permission: "webhooks:manage",
    scope: "platform",
    summary:
      "Replace the list of payload versions. A change that would move endpoints to another version gets 409.",
    body: versionsGiven,
    handler: async ({ body, key, services, budget }) => {
      await requireUsableSchemas(services, body.versions, budget);
      const row = await setVersions(services, body, key);
      const warnings = await unlistedSchemasOfPlatform(services, body.versions, budget);
      return { body: { ...await shown(services, row, key), ...warnings.length > 0 && { warnings } } };
    },
  }),
  route({
    ...common,
    method: "GET",
    permission: "webhooks:read",
    scope: { by: "caller" },
    summary: "Read the payload versions, and how many endpoints are on each.",
    handler: async ({ key, services }) => ({
      body: await shown(services, await readVersionRow(services.kv), key),
    }),
  }),
];
