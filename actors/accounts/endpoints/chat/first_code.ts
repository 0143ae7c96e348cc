/** Code that is saved in the commit that creates its endpoint, so that no envelope can go out before it. */
import { invariant } from "../../../../lib/errors.ts";
import type { Sandbox } from "../../../../lib/runtime/ports.ts";
import { setRow, type Write } from "../../../../lib/store/kv.ts";
import type { KeyRow } from "../../../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { transformationKeys } from "../../../../lib/store/rows/transformations.ts";
import { checkCode } from "../../../delivery/transform/check_code.ts";
import { isReadyCode } from "../../../delivery/transform/ready.ts";
import { checkChatCode } from "./check_fit.ts";

/** `passesOnInput`: the request may be a customer's, whatever the key's level. */
export type Author = Pick<KeyRow, "id" | "level"> & { name?: string; passesOnInput?: true };

/**
 * A new row with `code` as its version 1, and the write of that version.
 * @throws ApiError 400 for code that does not load, 503
 */
export async function withFirstCode(
  d: { sandbox?: Sandbox },
  row: EndpointRow,
  code: string | undefined,
  by: Author | null,
): Promise<{ row: EndpointRow; writes: Write[] }> {
  if (code === undefined) return { row, writes: [] };
  checkChatCode(row, code, "transformation");
  if (!isReadyCode(code)) {
    invariant(d.sandbox !== undefined, "whoever gives code has a sandbox");
    await checkCode(d.sandbox, { endpoint: row, code }, "transformation.code");
  }
  const author = by && { id: by.id, name: by.name ?? "", level: by.level };
  const first = { version: 1, code, by: author, created_at: row.created_at, strict: true as const };
  return {
    row: { ...row, transformation: { version: 1, removed_at: null } },
    writes: [setRow(transformationKeys.transformation(row.id, 1), first)],
  };
}
