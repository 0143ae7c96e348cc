/** Replaces the list of payload versions, and counts the endpoints on each. */
import { ApiError } from "../../../lib/errors.ts";
import { rankAt, versionOfRank } from "../../../lib/events/payload_versions.ts";
import type { Ids } from "../../../lib/ids.ts";
import { change } from "../../../lib/store/commit/change.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import { NO_VERSIONS } from "../../../lib/store/events/version_list.ts";
import { type Kv, setRow } from "../../../lib/store/kv.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import {
  type PayloadVersion,
  versionKeys,
  type VersionListRow,
} from "../../../lib/store/rows/payload_versions.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { EXTRAS_VERSION, requireVersion, type StoreFormat } from "../../../lib/store/versions/formats.ts";
import { changesOf } from "../../audit/changes.ts";
import { auditWrites } from "../../audit/write.ts";
import { listEndpoints } from "../endpoints/list.ts";
import { withNames } from "./ranks.ts";

export interface VersionDeps extends CommitDeps {
  ids: Ids;
  schema?: StoreFormat;
}

export interface NewVersions {
  /** The oldest first, each once. */
  versions: readonly string[];
  /** Endpoints may move to another version. */
  force?: boolean | undefined;
}

const ENDPOINTS_PER_READ = 200;
const namesOf = (listed: readonly PayloadVersion[]): string[] => listed.map(({ name }) => name);

async function countByRank(kv: Kv, scope: Scope): Promise<Map<number, number>> {
  const counts = new Map<number, number>(), read = listEndpoints(kv, { scope, includesTenants: true })({});
  for (;;) {
    const { rows, more } = await read(ENDPOINTS_PER_READ);
    for (const rank of rows.flatMap(({ value }) => value ? rankAt(value.row) : [])) {
      counts.set(rank, (counts.get(rank) ?? 0) + 1);
    }
    if (!more) return counts;
  }
}

/** The live endpoints in and below a scope, by the name of their version. It reads all of them. */
export async function countByVersion(
  kv: Kv,
  listed: readonly PayloadVersion[],
  scope: Scope,
): Promise<Record<string, number>> {
  const counts = Object.fromEntries(listed.map(({ name }) => [name, 0]));
  for (const [rank, count] of listed.length === 0 ? [] : await countByRank(kv, scope)) {
    counts[versionOfRank(listed, rank)!.name]! += count;
  }
  return counts;
}

/** The row that would replace `old`. @throws ApiError 400; 409 if endpoints would change their version */
export async function checkedVersions(
  d: Pick<VersionDeps, "kv" | "schema">,
  old: VersionListRow,
  { versions, force }: NewVersions,
): Promise<VersionListRow> {
  const next = withNames(old, versions);
  if (versions.length > 0) requireVersion(d.schema, EXTRAS_VERSION, "payload versions");
  if (old.versions.every(({ name }, i) => name === versions[i])) return next;
  const moved = new Map<string, number>();
  let lacksSuccessor = false;
  for (const [rank, count] of await countByRank(d.kv, { level: "platform" })) {
    const from = versionOfRank(old.versions, rank)!.name, to = versionOfRank(next.versions, rank);
    if (from === to?.name) continue;
    moved.set(from, (moved.get(from) ?? 0) + count);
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
    "Find the endpoints with GET /v1/webhooks?include_tenants=true&payload_version=NAME, and set their " +
      `payload_version first. ${
        lacksSuccessor
          ? '"force" needs a later version to move them to.'
          : 'To move them all, send "force": true.'
      }`,
    { endpoints: Object.fromEntries(moved) },
  );
}

/** @throws ApiError as `checkedVersions` */
export function setVersions(d: VersionDeps, given: NewVersions, by: KeyRow): Promise<PayloadVersion[]> {
  const key = versionKeys.payloadVersions();
  return change(d.committer, key.join(), async () => {
    const entry = await d.kv.get(key), old = entry.value ?? NO_VERSIONS;
    const next = await checkedVersions(d, old, given);
    const changes = changesOf({ versions: namesOf(old.versions) }, { versions: namesOf(next.versions) }, [
      "versions",
    ]);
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
      : { checks: [entry], writes: [setRow(key, next), ...auditWrites(d, audit)] };
    return { unit, result: next.versions };
  });
}
