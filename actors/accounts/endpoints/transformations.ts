/** An endpoint's code. Every change is a new version, which says who made it. Going back is a new version, too. */
import { type EndpointId, ulidTime } from "../../../lib/ids.ts";
import type { Sandbox } from "../../../lib/runtime/ports.ts";
import { CODE_VERSIONS_KEPT } from "../../../lib/runtime/sandbox/limits.ts";
import { change } from "../../../lib/store/commit/change.ts";
import { type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import {
  codeVersionOf,
  transformationKeys,
  type TransformationRow,
} from "../../../lib/store/rows/transformations.ts";
import { changesOf } from "../../audit/changes.ts";
import { checkCode } from "../../delivery/transform/check_code.ts";
import { withChangeEvents } from "./change_events.ts";
import { changed, type EndpointDeps, live } from "./endpoints.ts";
import { eventsWaiting } from "../../delivery/transform/waiting_for_code.ts";
import { resolvedWrites } from "../../delivery/endpoints/resolved_incidents.ts";
import { checkChatCode, demandCodeRemovable } from "./chat/check_fit.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";

/**
 * The caller then lets go on what waits for the endpoint. Else the next sweep does.
 * @param code null takes it away
 * @param isFitChecked the caller has judged the code together with a change of the endpoint that follows
 * @returns the new version; null when there was no code to take away
 * @throws ApiError 400 for code that does not load, 404, 503
 */
export async function setTransformation(
  d: EndpointDeps & { sandbox: Sandbox },
  id: EndpointId,
  code: string | null,
  by: Pick<KeyRow, "id" | "name" | "level"> | null,
  { isFitChecked = false }: { isFitChecked?: boolean } = {},
): Promise<TransformationRow | null> {
  const key = endpointKeys.endpoint(id);
  if (code !== null) {
    const endpoint = live((await d.kv.get(key)).value);
    if (!isFitChecked) checkChatCode(endpoint, code, "code");
    await checkCode(d.sandbox, { endpoint, code }, "code");
  }
  return await change(d.committer, id, async () => {
    const { value, versionstamp } = await d.kv.get(key);
    const old = live(value), now = d.now(), version = (old.transformation?.version ?? 0) + 1;
    if (code === null && codeVersionOf(old) === null) return { unit: null, result: null };
    if (code === null && !isFitChecked) demandCodeRemovable(old);
    const author = by && { id: by.id, name: by.name, level: by.level };
    const made: TransformationRow = {
      version,
      code,
      by: author,
      created_at: now,
      strict: true,
    };
    const row = {
      ...old,
      transformation: { version, removed_at: code === null ? now : null },
      updated_at: now,
    };
    const action = `webhook.transformation_${code === null ? "removed" : "changed"}`;
    const oldCode = await codeOfVersion(d.kv, id, version - 1);
    const changes = changesOf({ transformation: { code: oldCode } }, { transformation: { code } }, []);
    const writes: Write[] = [
      setRow(transformationKeys.transformation(id, version), made),
      ...await changed(d, old, row, { action, by, changes }),
      ...await resolvedCodeWrites(d.kv, old, now),
    ];
    const oldest = version - CODE_VERSIONS_KEPT;
    if (oldest > 0) writes.push({ op: "delete", key: transformationKeys.transformation(id, oldest) });
    const unit = { checks: [{ key, versionstamp }], writes };
    return { unit: code === oldCode ? unit : await withChangeEvents(d, old, row, unit), result: made };
  });
}

/** A new version ends the incident of failing code. If that version fails too, another incident begins. */
async function resolvedCodeWrites(kv: Kv, row: EndpointRow, ended_at: number): Promise<Write[]> {
  const [first] = await eventsWaiting(kv, row);
  if (first === undefined) return [];
  const [tenant, { value: failed }] = await Promise.all([
    row.tenant_id && kv.get(tenantKeys.tenant(row.tenant_id)),
    kv.get(transformationKeys.transformation(row.id, codeVersionOf(row)!)),
  ]);
  const since = Math.max(ulidTime(first), failed?.created_at ?? 0),
    partner = (tenant?.value ?? row).partner_id;
  return resolvedWrites({ row, partner }, { status: "failing", since, ended_at, failure: null, types: [] });
}

/** Null: the version is not kept, or it removed the code. */
export const codeOfVersion = async (kv: Kv, id: EndpointId, version: number): Promise<string | null> =>
  (await kv.get(transformationKeys.transformation(id, version))).value?.code ?? null;

/** All that are kept, the newest first. */
export const versionsOf = (kv: Kv, id: EndpointId): Promise<TransformationRow[]> =>
  Array.fromAsync(
    kv.list({ prefix: transformationKeys.transformationsOf(id) }, { reverse: true }),
    ({ value }) => value,
  );
