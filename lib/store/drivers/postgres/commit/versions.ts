/**
 * Keeps the sequence of versionstamps ahead of every version that a row has or that an instance remembers. Logical
 * replication copies no sequence, and a failover can lose its last steps. A version that is used twice would let a
 * stale check pass.
 *
 * Each new session moves the sequence to at least the server's time in nanoseconds. Commits count far slower than that,
 * so this passes all earlier versions without reading the table. Where the clock is behind, the sequence still passes
 * the last commit of this process, and the rows that a commit could not overwrite. The clock is also behind for a moment
 * after many sessions have opened, because each one skips the versions of 20 to 40 ms.
 */
import type { Buffer } from "node:buffer";
import { arrayOf, BYTEA } from "../../../../postgres/binary/arrays.ts";
import type { Parameter } from "../../../../postgres/connection.ts";
import { stampOf, versionOf } from "../values.ts";

/** More versions than a failover can lose. Up to as many again are added at random, so two servers never skip alike. */
const SKIPPED_VERSIONS = 20_000_000;
/** The year 2128. A clock that is far ahead must not use up the sequence. */
const MAX_CLOCK_SECONDS = 5_000_000_000;

/** Takes `Versions.advanceParameters`. The lock, which all releases share, keeps two sessions from moving it back. */
export const ADVANCE_VERSIONS = `select setval('pylota_store.versions', greatest(
    nextval('pylota_store.versions'),
    (least(extract(epoch from clock_timestamp()), ${MAX_CLOCK_SECONDS}) * 1e9)::bigint,
    $1::bigint,
    (select max(version) from pylota_store.rows where key = any($2::bytea[]))
  ) + (${SKIPPED_VERSIONS} * (1 + random()))::bigint) from pg_advisory_xact_lock(5796210178)`;

/** The highest version that this process has been given. */
export class Versions {
  #highest: string = stampOf(0n);

  /** As a `bigint` parameter. A commit runs only while the sequence is past it. */
  get highest(): Buffer {
    return versionOf(this.#highest);
  }

  /** @returns its versionstamp */
  record(version: bigint): string {
    const versionstamp = stampOf(version);
    if (versionstamp > this.#highest) this.#highest = versionstamp;
    return versionstamp;
  }

  /** @param keys of the rows whose versions the sequence must pass */
  advanceParameters(keys: Buffer[] = []): Parameter[] {
    return [this.highest, arrayOf(BYTEA, keys)];
  }
}
