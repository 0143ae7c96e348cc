/** What a person must confirm before a promotion, because it is more often a slip than meant. Pure. */
import type { Standing } from "../../actors/promotion/protocol.ts";
import { causeOfHold } from "../../lib/store/live/hold.ts";
import type { StoredHold } from "../../lib/store/rows/store.ts";

export interface Source {
  option: "--from" | "--audit";
  /** Whether the store has one of its entries. Only then does it certainly reach back to the backup. */
  overlaps: boolean;
  /** The time of its newest entry, Unix ms. Null: it has none. */
  newestAt: number | null;
  /** Of the old store. */
  hold?: StoredHold | undefined;
}

/** The live store is held too when it is opened under staging's name. */
export const doubtsOfStaging = ({ hold }: Standing): string[] =>
  hold === null || hold.reason === "other_environment"
    ? [
      "Nothing shows that it is a copy. If it is the live store, --staging disables all its endpoints and keys.",
    ]
    : [];

/** @param known the addresses of the service's outboxes @param named those that the command can read */
export const doubtsOfOutboxes = (known: readonly string[], named: readonly string[]): string[] =>
  known.filter((name) => !named.includes(name)).map((name) =>
    `If the relay of the outbox at ${name} was stopped, it may send events again that were erased or cancelled since. ` +
    "To prevent that, use --from, or run the command with the service's settings and that database in PM_OUTBOX" +
    (named.length === 0 ? "." : `, which now names ${named.join(" and ")}.`)
  );

export function doubtsOfGoingLive(
  { hold, environment, last_entry_at }: Standing,
  source: Source | null,
): string[] {
  const { recorded, present } = environment;
  const isOldStoreACopy = source?.hold !== undefined && !["moved", "replaced"].includes(source.hold.reason);
  return [
    hold === null && "It needs no promotion, unless it is a copy that the service cannot recognise.",
    recorded !== null &&
    `It comes from the environment "${recorded}", and would send to the same customers as "${present}". ` +
      "For a staging copy, add --staging.",
    source === null &&
    "Nothing that was revoked, deleted, erased, cancelled or rotated since is repeated, unless you name the old store " +
      "with --from, or its audit log with --audit.",
    source?.overlaps === false &&
    "The export has no entry in common with the store, so it may lack the first changes.",
    source?.overlaps && source.newestAt! < last_entry_at! &&
    `What ${source.option} names is older than the store.`,
    isOldStoreACopy &&
    `The store in --from is not the live one either, because ${causeOfHold(source.hold!)}.`,
  ].filter((doubt) => typeof doubt === "string");
}
