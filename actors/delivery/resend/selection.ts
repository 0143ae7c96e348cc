/** Which events a resend takes, and what a search for them returns. Pure. */
import { takes } from "../../../lib/events/match.ts";
import { type EventKey, ulidTime } from "../../../lib/ids.ts";
import type { Loss } from "../../../lib/store/rows/recoveries.ts";
import type { Ending } from "../history/status.ts";
import { STORED_SELECTORS } from "../../../lib/events/statuses.ts";

/** The selectors of undelivered events, each with what a recovery calls them. */
export const LOSSES = {
  undelivered: ["missed", "dead", "failing"],
  retrying: ["failing"],
  failed: ["missed", "dead"],
  dead: ["dead"],
  missed: ["missed"],
} as const satisfies Record<string, readonly Loss[]>;

/** The selectors that need a search of the stored events. */
export const REPLAYED = STORED_SELECTORS;

export type StatusSelector = keyof typeof LOSSES | typeof REPLAYED[number];

export const isUndelivered = (status: StatusSelector): status is keyof typeof LOSSES => status in LOSSES;

/** An event must meet every condition. The window is of `occurred_at`, half-open, in Unix ms. */
export interface ResendSelection {
  status: StatusSelector;
  event_ids?: string[] | undefined;
  types?: string[] | undefined;
  since?: number | undefined;
  until?: number | undefined;
}

/** `other`: skipped, cancelled, or from before the endpoint subscribed. */
export type CountedStatus = "pending" | "retrying" | "failed" | "delivered" | "other";

/** What an attempt of a resend counts as in its progress. `gone` is no fault of the endpoint. */
export const PROGRESS_OF: Readonly<Record<Ending, "delivered" | "failed" | "gone">> = {
  delivered: "delivered",
  no_retry_left: "failed",
  skipped_by_code: "gone",
  cancelled: "gone",
  event_unavailable: "gone",
};

export interface FoundEvent {
  key: EventKey;
  status: CountedStatus;
  /** The number of its next attempt. */
  first: number;
}

export interface Found<T extends FoundEvent = FoundEvent> {
  events: T[];
  /** False: the search ended at its limit, and more events may match. */
  exact: boolean;
}

export const takesType = ({ types }: ResendSelection, type: string): boolean =>
  types === undefined || takes(types, type);

export const takesTime = ({ since = 0, until = Infinity }: ResendSelection, event: EventKey): boolean =>
  ulidTime(event) >= since && ulidTime(event) < until;
