/** Finds instances of older releases on the store, by their heartbeats. `schema.ts` asks before it raises the version (U1). */
import type { Timers } from "../../runtime/ports.ts";
import { pause } from "../../runtime/waits.ts";
import { compareNumerically } from "../../text/numeric_order.ts";
import type { Kv, KvEntry } from "../kv.ts";
import { deadAfterOf, type Heartbeat, jobKeys } from "../rows/jobs.ts";
import { FORMAT_11 } from "./formats.ts";

/** A store version, and the first release that knows it. */
interface Version {
  version: number;
  release: string;
}

/** The last release whose heartbeats do not name it. */
const UNNAMED_RELEASE = "0.2.0";
const POLL_MS = 500;

const releaseOf = ({ release = UNNAMED_RELEASE }: Heartbeat): string => release;

/** Whether a release such as `0.9.1` came before another one such as `0.10.0`. */
export const isBefore = (release: string, other: string): boolean => compareNumerically(release, other) < 0;

/** From format 11 on, an instance says which versions it knows. */
const knows = (heartbeat: Heartbeat, { version, release }: Version): boolean =>
  heartbeat.store_version === undefined
    ? version < FORMAT_11 && !isBefore(releaseOf(heartbeat), release)
    : heartbeat.store_version >= version;

/**
 * The heartbeats of releases that do not know `version`, expired ones included. An application with `mod.ts` is no instance: it
 * writes a row with the time 0, only to make a service look for its jobs.
 */
export async function heartbeatsBefore(kv: Kv, version: Version): Promise<KvEntry<Heartbeat>[]> {
  const rows = await Array.fromAsync(kv.list({ prefix: jobKeys.heartbeats() }));
  return rows.filter(({ value }) => value.at !== 0 && !knows(value, version));
}

/**
 * The release of a running instance that does not know `version`, or null.
 *
 * A fresh heartbeat may belong to an instance that was killed a moment ago. So it is watched until it is renewed,
 * removed or expired. A heartbeat from a clock that was ahead expires once it has been watched for its lifetime.
 */
export async function findRunningRelease(
  d: { kv: Kv; now(): number; timers: Timers },
  version: Version,
): Promise<string | null> {
  let firstSeen: Set<string> | undefined;
  for (let watchedMs = 0;; watchedMs += POLL_MS) {
    const rows = await heartbeatsBefore(d.kv, version);
    const known = firstSeen ??= new Set(rows.map(({ versionstamp }) => versionstamp));
    const renewed = rows.find(({ versionstamp }) => !known.has(versionstamp));
    if (renewed !== undefined) return releaseOf(renewed.value);
    if (rows.every(({ value }) => Math.max(d.now() - value.at, watchedMs) > deadAfterOf(value))) return null;
    await pause(POLL_MS, d.timers);
  }
}
