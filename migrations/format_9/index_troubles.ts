/** Adds the endpoints whose trouble an earlier release recorded to the index of troubled endpoints. */
import {
  belongsInIndex,
  lookUpEach,
  lookUpEntry,
  readById,
} from "../../actors/incidents/index/candidates.ts";
import type { EndpointId } from "../../lib/ids.ts";
import { after } from "../../lib/store/key.ts";
import { endpointKeys } from "../../lib/store/rows/endpoints.ts";
import { isCurrentEntry, troubleKeys } from "../../lib/store/rows/troubles.ts";
import { hasFlag } from "../background_flags.ts";
import type { Migration } from "../runner.ts";

const ENDPOINTS_PER_STEP = 100;

export const indexTroubles: Migration<EndpointId> = {
  name: "trouble_index",
  isNeedless: (row) => hasFlag(row, "troubles_indexed"),
  async step({ kv, committer, now }, cursor) {
    const range = {
      prefix: endpointKeys.endpoints(),
      ...cursor && { start: after(endpointKeys.endpoint(cursor)) },
    };
    const rows = await Array.fromAsync(kv.list(range, { limit: ENDPOINTS_PER_STEP }), ({ value }) => value);
    if (rows.length === 0) return null;
    const ids = rows.map(({ id }) => id), entries = await readById(kv, ids, troubleKeys.entry);
    const healths = await readById(kv, ids, endpointKeys.health);
    await lookUpEach(rows, async (row) => {
      const health = healths.get(row.id)?.value ?? null, stored = entries.get(row.id);
      if (!belongsInIndex(row, health, now()) || isCurrentEntry(stored?.value, health)) return;
      await committer.commit((await lookUpEntry(kv, row.id, health, stored)).repair);
    });
    return { next: ids.at(-1)!, rows: rows.length + healths.size };
  },
};
