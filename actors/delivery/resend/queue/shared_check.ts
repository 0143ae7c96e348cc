/**
 * A commit takes few checks, and a delivery needs up to three. But once a delivery has ended, only a new run changes its
 * state, and every new run writes the endpoint's `replays` row. So one check of that row, read before the states, serves
 * any number of ended deliveries (D1). Pure.
 */
import type { EndpointId } from "../../../../lib/ids.ts";
import type { Check } from "../../../../lib/store/kv.ts";
import { stateChecks } from "../../attempts/delivery_state.ts";
import type { Target } from "../../model/target.ts";
import type { Found } from "../select/search.ts";
import { mayBeUnderWay, type NewRun } from "./new_runs.ts";

export function withSharedCheck<T extends Found & NewRun>(target: Target, run: T, now: number): T {
  const { standing, event } = run;
  // The repair may still queue an unsent event, unless that is older than the endpoint.
  const mayHaveJob = standing === "pending" || standing === "failing" ||
    standing === "unsent" && event.at >= target.row.created_at;
  return mayHaveJob || mayBeUnderWay(run, target, now) ? run : { ...run, sharesCheck: true };
}

/** A failover loses the store's last commits. If the newest of the rows that were read is still there, all of them are. */
export function failoverCheck(endpoint: EndpointId, batch: readonly NewRun[]): Check[] {
  let newest: Check | undefined;
  for (const { event, state } of batch.filter(({ sharesCheck }) => sharesCheck)) {
    for (const check of stateChecks(endpoint, event.key, state)) {
      if ((check.versionstamp ?? "") > (newest?.versionstamp ?? "")) newest = check;
    }
  }
  return newest ? [newest] : [];
}
