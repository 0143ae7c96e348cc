/** Lists the `schemas` of stored types, for the checks of a list of payload versions. */
import { readingMs } from "../../lib/json/large.ts";
import { type Budget, untimed } from "../../lib/runtime/budget.ts";
import { readType } from "../../lib/store/events/type_row.ts";
import type { KvListSelector } from "../../lib/store/kv.ts";
import type { EventTypeRow } from "../../lib/store/rows/events.ts";
import type { ScopeName } from "../../lib/store/rows/tenants.ts";
import { versionsOf } from "./documented.ts";
import { type ListDeps, typeRows } from "./seen_types.ts";

export interface StoredSchemas {
  whose: ScopeName;
  type: string;
  schemas: [version: string, text: string][];
}

/** Types without `schemas` are left out, and their chunks are not read. */
export async function* storedSchemas(
  d: ListDeps,
  selector: KvListSelector<EventTypeRow>,
  budget: Budget,
): AsyncGenerator<StoredSchemas> {
  for await (const entry of typeRows(d, selector)) {
    const whose = entry.key[1] as ScopeName;
    const type = entry.value.chunks?.schemas ? await readType(d.kv, whose, entry) : null;
    if (type === null) continue;
    const schemas = await untimed(budget).run(readingMs(type.schemasText.length), () => versionsOf(type));
    yield { whose, type: type.name, schemas };
  }
}
