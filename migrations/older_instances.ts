/** Keeps this release from starting beside one that would misread its rows (U1). Heartbeats show who is running. */
import { OperatorError } from "../lib/errors.ts";
import type { Timers } from "../lib/runtime/ports.ts";
import { pause } from "../lib/runtime/waits.ts";
import type { Kv } from "../lib/store/kv.ts";
import { deadAfterOf, type Heartbeat } from "../lib/store/rows/jobs.ts";
import { instanceHeartbeats } from "../lib/store/versions/live_instances.ts";
import { compareNumerically } from "../lib/text/numeric_order.ts";
import { PREVIOUS_RELEASE } from "./previous_release.ts";

/** The last release whose heartbeats do not name it. */
const UNNAMED_RELEASE = "0.2.0";
/** A rolling upgrade from a release before `before` has to pass through the release `via`. */
const BRIDGE_RELEASES = [
  { before: "0.9.0", via: "0.11.0" },
  { before: "0.12.0", via: "0.12.0" },
  { before: PREVIOUS_RELEASE, via: PREVIOUS_RELEASE },
];
const POLL_MS = 500;

const releaseOf = ({ release = UNNAMED_RELEASE }: Heartbeat): string => release;

/** Whether a release such as `0.9.1` came before another one such as `0.10.0`. */
export const isBefore = (release: string, other: string): boolean => compareNumerically(release, other) < 0;

/** An instance runs on the store that would misread what this release writes. */
export class OlderReleaseRunningError extends OperatorError {
  override name = "OlderReleaseRunningError";
  constructor(running: string) {
    const path = BRIDGE_RELEASES.filter(({ before }) => isBefore(running, before)).map(({ via }) => via);
    super(
      `Cannot run on this store: release ${running} is running on it, and only ${PREVIOUS_RELEASE} or later can share ` +
        `a store with this release. Stop every instance of ${running} and try again. ` +
        `To upgrade without downtime, first upgrade to ${path.join(" and then to ")}.`,
    );
  }
}

/**
 * A fresh heartbeat may belong to an instance that was killed a moment ago. So it is watched until it is renewed,
 * removed or expired. A heartbeat from a clock that was ahead expires once it has been watched for its lifetime.
 * @throws OlderReleaseRunningError
 */
export async function requireNoOlderInstance(d: { kv: Kv; now(): number; timers: Timers }): Promise<void> {
  let firstSeen: Set<string> | undefined;
  for (let watchedMs = 0;; watchedMs += POLL_MS) {
    const rows = (await instanceHeartbeats(d.kv))
      .filter(({ value }) => isBefore(releaseOf(value), PREVIOUS_RELEASE));
    const known = firstSeen ??= new Set(rows.map(({ versionstamp }) => versionstamp));
    const renewed = rows.find(({ versionstamp }) => !known.has(versionstamp));
    if (renewed !== undefined) throw new OlderReleaseRunningError(releaseOf(renewed.value));
    if (rows.every(({ value }) => Math.max(d.now() - value.at, watchedMs) > deadAfterOf(value))) return;
    await pause(POLL_MS, d.timers);
  }
}
