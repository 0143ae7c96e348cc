/** The outages that one record commit begins and ends. A catch-up follows each (`catch_up/transitions.ts`). */
import type { EndpointId } from "../../../lib/ids.ts";
import { setRow, type Write } from "../../../lib/store/kv.ts";
import { catchUpKeys } from "../../../lib/store/rows/catch_up.ts";
import type { HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { outageSince } from "../endpoints/outage.ts";

export interface OutageListener {
  outageBegan(endpoint: EndpointId, lastSuccessAt: number | null): void;
  /** A success has ended a streak of failures that may have been an outage. */
  streakEnded(endpoint: EndpointId): void;
  /** An attempt has failed, or an event waits behind another one, so the endpoint may need a probe. */
  mayNeedProbe(endpoint: EndpointId): void;
}

export class RecordOutages {
  readonly writes: Write[] = [];
  readonly mayNeedProbe = new Set<EndpointId>();
  readonly #began = new Map<EndpointId, number | null>();
  readonly #ended = new Set<EndpointId>();

  /** An attempt has changed the health of an endpoint that fails, or did until then. */
  add(endpoint: EndpointId, before: HealthRow, after: HealthRow): void {
    const was = outageSince(before), is = outageSince(after);
    if (after.failing_since !== null) this.mayNeedProbe.add(endpoint);
    // A health row without a current `streak` may count an outage that has no row.
    const isUnwritten = before.streak?.since !== before.failing_since;
    const since = after.failing_since === null
      ? (isUnwritten ? was : null)
      : is !== was || isUnwritten
      ? is
      : null;
    if (since !== null) {
      const { last_success_at } = before;
      this.writes.push(setRow(catchUpKeys.outage(endpoint, since), { last_success_at }));
      this.#began.set(endpoint, last_success_at);
    }
    // Retries alone are no outage, but may have stopped a catch-up.
    if (after.failing_since === null && (was !== null || before.consecutive_failures > 1)) {
      this.#ended.add(endpoint);
    }
  }

  committed(listener: OutageListener): void {
    for (const [endpoint, lastSuccessAt] of this.#began) listener.outageBegan(endpoint, lastSuccessAt);
    for (const endpoint of this.#ended) listener.streakEnded(endpoint);
    for (const endpoint of this.mayNeedProbe) listener.mayNeedProbe(endpoint);
  }
}
