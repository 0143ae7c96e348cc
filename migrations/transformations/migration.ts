/**
 * Rewrites every kept version of the transformations from before release 0.7.0, which are those without `strict`. The
 * row stays without it, so that release 0.15.0, which knows no directive, sends the same requests for the new code (U1).
 */
import { hasPlainNumbers } from "../../lib/runtime/sandbox/numbers/directive.ts";
import { change } from "../../lib/store/commit/change.ts";
import type { KvKey } from "../../lib/store/key.ts";
import { setRow } from "../../lib/store/kv.ts";
import { transformationKeys, type TransformationRow } from "../../lib/store/rows/transformations.ts";
import type { Migration } from "../runner.ts";
import { rewriteTransformation } from "./rewrite.ts";

/** A row may have 40 KB. */
export const ROWS_PER_STEP = 50;

const isOld = (row: TransformationRow | null): row is TransformationRow & { code: string } =>
  typeof row?.code === "string" && !row.strict && !hasPlainNumbers(row.code);

/** Its cursor is the key at which the next page starts, or null after the last page. */
export const rewriteTransformations: Migration<{ start: KvKey | null }> = {
  name: "transformations",
  async step({ kv, committer }, cursor) {
    if (cursor?.start === null) return null;
    const selector = { prefix: transformationKeys.transformations(), ...cursor && { start: cursor.start } };
    const rows = await Array.fromAsync(kv.list<TransformationRow>(selector, { limit: ROWS_PER_STEP + 1 }));
    const page = rows.slice(0, ROWS_PER_STEP);
    for (const { key } of page.filter(({ value }) => isOld(value))) {
      await change(committer, "transformations", async () => {
        const { value, versionstamp } = await kv.get(key);
        if (!isOld(value)) return { unit: null, result: undefined };
        const writes = [setRow(key, { ...value, code: rewriteTransformation(value.code) })];
        return { unit: { checks: [{ key, versionstamp }], writes }, result: undefined };
      });
    }
    return { next: { start: rows[ROWS_PER_STEP]?.key ?? null }, rows: page.length };
  },
};
