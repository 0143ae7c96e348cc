/** What is read only for the incidents that a page shows. */
import { readAttempts } from "../delivery/attempts/attempt_store.ts";
import { firstCodeError } from "../delivery/transform/waiting_for_code.ts";
import type { IncidentDeps } from "./deps.ts";
import type { Incident } from "./incidents.ts";
import { lastFailure } from "./last_failure.ts";
import { wordsOf } from "./response_text.ts";
import { untriedOf } from "./changes/of_incidents.ts";

/** What the incident's first endpoint responded last, or how its code failed. */
export async function messageOf(d: IncidentDeps, { endpoints: [first] }: Incident): Promise<string | null> {
  if (first === undefined || untriedOf(first) !== null) return null;
  const { cause, row, last, degraded } = first;
  if (cause === "code") return await firstCodeError(d.kv, row);
  const attempt = degraded
    ? await lastFailure(d.kv, row.id, degraded)
    : cause === "backoff" && last && (await readAttempts(d.kv, row.id, [last.id]))[0];
  const exchange = attempt
    ? await d.exchanges.of(row.id, attempt)
    : cause === "failing"
    ? await d.exchanges.latest(row.id)
    : null;
  return wordsOf(exchange?.answer?.body ?? "") || null;
}
