/** The section `payload_versions`, which only the platform's configuration has. */
import { withNames } from "../../../actors/accounts/payload_versions/ranks.ts";
import {
  checkedVersions,
  type NewVersions,
  setVersions,
} from "../../../actors/accounts/payload_versions/versions.ts";
import { requireUsableSchemas } from "../../../actors/event_types/unusable_schemas.ts";
import { ApiError, invalidRequest } from "../../../lib/errors.ts";
import { readVersionRow } from "../../../lib/store/events/version_list.ts";
import { versionsGiven } from "../payload_versions.ts";
import { type ConfigDeps, parseSettings, type Section, UNCHANGED } from "./section.ts";

export const payload_versions: Section = {
  permissions: { diff: "webhooks:read", apply: "webhooks:manage" },
  async plan(entry) {
    const { services, partner, key } = entry, row = await readVersionRow(services.kv);
    const given: NewVersions = entry.settings ? await parseSettings(versionsGiven, entry) : { versions: [] };
    const old = row.versions.map(({ name }) => name);
    if (String(old) === String(given.versions)) return UNCHANGED;
    if (partner !== null) {
      throw invalidRequest([{ path: "", message: "can be changed only with a platform key" }]);
    }
    await checkedVersions(services, row, given);
    await requireUsableSchemas(
      services,
      given.versions,
      entry.budget,
      entry.isDryRun ? entry.changedTypes : [],
    );
    return {
      action: old.length === 0 ? "create" : given.versions.length === 0 ? "delete" : "update",
      fields: [{ field: "versions", old, new: given.versions }],
      write: () => setVersions(services, given, key),
    };
  },
};

/** In a dry run, a file's types and endpoints are checked as if its list were stored. */
export async function withPlannedVersions(
  services: ConfigDeps,
  names: readonly string[],
): Promise<ConfigDeps> {
  const row = await readVersionRow(services.kv);
  try {
    return { ...services, plannedVersions: withNames(row, names).versions };
  } catch (error) {
    if (error instanceof ApiError) return services; // The list's own entry reports it.
    throw error;
  }
}
