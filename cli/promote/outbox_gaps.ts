/** Finds, for each outbox, the span of emitted events that a restored store has lost and no relay can send again. */
import { MAX_RETAINED_MS } from "../../lib/postgres/outbox_retention.ts";
import type { Standing } from "../../actors/promotion/protocol.ts";
import { MINUTE_MS } from "../../lib/limits.ts";
import { shownAddress } from "../../lib/postgres/address.ts";
import { type Line, Refused } from "../command.ts";
import { withPostgres } from "../postgres.ts";

export interface OutboxGap {
  outbox: string;
  /** Unix ms. */
  from: number;
  until: number;
  /** False: the outbox was not read, so `until` is the latest time that the gap can end. */
  exact: boolean;
}

const OLDEST_COPY = `select round(extract(epoch from min(relayed_at)) * 1000) as at from pylota.relayed
  where relayed_at > now() - interval '${MAX_RETAINED_MS} ms'`;

/** @param urls those of `PM_OUTBOX`. A separate relay's outbox is known only by its name. */
export async function outboxGaps(
  line: Line,
  urls: readonly string[],
  { as_of: from, now, outboxes }: Standing,
): Promise<OutboxGap[]> {
  if (from === null || now - from < MINUTE_MS) return []; // No setting keeps copies for less.
  const gaps = new Map(outboxes.map((outbox) => [outbox, { outbox, from, until: now, exact: false }]));
  for (const url of urls) {
    const outbox = shownAddress(url);
    const rows = await withPostgres(line, url, (connection) => connection.rows(OLDEST_COPY), {
      onlyReads: true,
    })
      .catch((error) => error instanceof Refused ? null : Promise.reject(error));
    gaps.set(outbox, { outbox, from, until: Number(rows?.[0]?.at ?? now), exact: rows !== null });
  }
  return [...gaps.values()].filter(({ until }) => until > from);
}
