/** Replaces the list of payload versions, unless that would move endpoints by accident. */
import { ApiError } from "../../../lib/errors.ts";
import { versionOfRank } from "../../../lib/events/payload_versions.ts";
import { change } from "../../../lib/store/commit/change.ts";
import { NO_VERSIONS } from "../../../lib/store/events/version_list.ts";
import { setRow } from "../../../lib/store/kv.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { versionKeys, type VersionListRow } from "../../../lib/store/rows/payload_versions.ts";
import { changesOf } from "../../audit/changes.ts";
import { type AuditedDeps, auditWrites } from "../../audit/write.ts";
import { withNames } from "./ranks.ts";
import { readRanks, type UsageDeps } from "./usage.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";

export type VersionDeps = AuditedDeps & UsageDeps;

export interface NewVersions {
  /** The oldest first, each once. */
  versions: readonly string[];
  /** Endpoints may move to another version. */
  force?: boolean | undefined;
}

const fieldsOf = ({ versions }: VersionListRow): Record<string, unknown> => ({
  versions: versions.map(({ name }) => name),
});

/** The row that would replace `old`. @throws ApiError 400; 409 if endpoints would change their version */
export async function checkedVersions(
  d: VersionDeps,
  old: VersionListRow,
  given: NewVersions,
): Promise<VersionListRow> {
  const { versions, force } = given, next = withNames(old, versions);
  if (old.versions.every(({ name }, i) => name === versions[i])) return next;
  const moved = new Map<string, number>();
  let lacksSuccessor = false;
  for (const [, rank] of await readRanks(d, { level: "platform" })) {
    const from = versionOfRank(old.versions, rank)!.name, to = versionOfRank(next.versions, rank);
    if (from === to?.name) continue;
    moved.set(from, (moved.get(from) ?? 0) + 1);
    lacksSuccessor ||= to !== undefined && to.rank < rank;
  }
  if (moved.size === 0 || force && !lacksSuccessor) return next;
  const counts = Array.from(
    moved,
    ([name, count]) => `${count} ${count === 1 ? "endpoint" : "endpoints"} off ${name}`,
  );
  throw new ApiError(
    "invalid_state",
    `Cannot change the payload versions: that would move ${counts.join(" and ")}.`,
    "The oldest version comes first. Find the endpoints with GET /v1/webhooks?include_tenants=true&payload_version=NAME, and set their " +
      `payload_version first. ${
        lacksSuccessor
          ? '"force" needs a later version to move them to.'
          : 'To move them all, send "force": true.'
      }`,
    { endpoints: Object.fromEntries(moved) },
  );
}

/** @throws ApiError as `checkedVersions` */
export function setVersions(d: VersionDeps, given: NewVersions, by: KeyRow): Promise<VersionListRow> {
  const key = versionKeys.payloadVersions();
  return change(d.committer, key.join(), async () => {
    const entry = await d.kv.get(key), old = entry.value ?? NO_VERSIONS;
    const next = await checkedVersions(d, old, given);
    const changes = changesOf(fieldsOf(old), fieldsOf(next), ["versions"]);
    // With the endpoints' revision every instance learns of the change (`VersionList.inGeneration`).
    const revision = setRow(endpointKeys.endpointsRevision(), d.ids.ulid());
    const audit = {
      action: "payload_versions.set",
      by,
      tenant: null,
      partner: null,
      subject: "platform",
      changes,
    };
    const unit = changes.length === 0
      ? null
      : { checks: [entry], writes: [setRow(key, next), revision, ...auditWrites(d, audit)] };
    return { unit, result: next };
  });
}
