/**
 * An endpoint as a configuration file declares it: the body of a create, under a name. A setting that the declaration
 * leaves out has its default. All of this follows from the list of settings.
 */
import { createHash } from "node:crypto";
import * as z from "zod";
import type { Kv } from "../../../../lib/store/kv.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { codeVersionOf } from "../../../../lib/store/rows/transformations.ts";
import { createBody, type NewEndpoint, settingList } from "../settings/all.ts";
import { resolveNewUrl } from "../settings/url.ts";
import { codeOfVersion } from "../transformations.ts";
import { readVersions } from "../../../../lib/store/events/version_list.ts";
import { rankAt, versionOfRank } from "../../../../lib/events/payload_versions.ts";

export type Fields = Record<string, unknown>;

export const declaration = createBody.safeExtend({
  allow_unknown_types: z.boolean().optional(),
  /** Says that a new endpoint is meant to get every tenant's events. The command asks if it is missing. */
  all_tenants: z.literal(true).optional(),
});

/** The settings that can be given and read back. `external_id` is the declaration's name. */
export const declaredSettings = settingList.filter(([name, { create, show }]) =>
  create && show && name !== "external_id"
);

/** The `external_id` of the platform endpoint that `dev` creates. It is never exported or pruned. */
export const DEV_RECEIVER_ID = "pylota-dev-receiver";

/** The endpoint's `external_id`. Without one it gets a name that no edit changes, such as `slack-3f9a1c`. */
export function declaredName({ id, external_id, integration, destination }: EndpointRow): string {
  const digest = createHash("sha256").update(id).digest("hex").slice(0, 6);
  return external_id ?? `${destination?.kind ?? integration ?? "webhook"}-${digest}`;
}

/** The settings of a new endpoint, with the defaults of its kind, and its `code`. @throws ApiError 400 */
export const withDefaults = (given: NewEndpoint, stored: EndpointRow): NewEndpoint & Fields => ({
  ...Object.fromEntries(declaredSettings.map(([name, { show }]) => [name, show!({} as EndpointRow, true)])),
  ...given.source && { body: "data" },
  ...resolveNewUrl(given, stored),
});

/** The console's form stores other line ends than a file has. */
export const withLineFeeds = (code: string | null | undefined): string | null =>
  code?.replace(/\r\n?/g, "\n") ?? null;

export async function currentCode(kv: Kv, row: EndpointRow): Promise<string | null> {
  const version = codeVersionOf(row);
  return version === null ? null : withLineFeeds(await codeOfVersion(kv, row.id, version));
}

/** It differs from the row's pin for an endpoint from before the list, and after its version was removed. */
export const currentVersion = async (kv: Kv, row: EndpointRow): Promise<string | undefined> =>
  versionOfRank(await readVersions(kv), rankAt(row))?.name;
