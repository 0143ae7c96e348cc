/** Which events a resend takes. Every route translates its request into a `Selection`. Pure. */
import { takes } from "../../../../lib/events/match.ts";
import { type EventKey, ulidTime } from "../../../../lib/ids.ts";
import type { AttemptStatus } from "../../../../lib/store/rows/attempts.ts";

/** Where a delivery can stand, and what a resend's response counts that as. */
export const COUNTED_AS = {
  /** It waits for its first attempt. */
  pending: "pending",
  /** It has had an attempt, and waits for another. */
  failing: "retrying",
  /** No retry is left. */
  dead: "failed",
  /** The endpoint was disabled. */
  missed: "failed",
  /** It is dead, but has arrived earlier or lacks its payload. Only a resend of everything, or by id, takes it. */
  abandoned: "failed",
  delivered: "delivered",
  skipped: "other",
  cancelled: "other",
  /** The event is from before the endpoint subscribed to it. */
  unsent: "other",
} as const;
export type Standing = keyof typeof COUNTED_AS;

/** The values of a request's `status`. */
export const SELECTORS = {
  undelivered: ["pending", "missed", "dead", "failing"],
  retrying: ["failing"],
  failed: ["missed", "dead"],
  dead: ["dead"],
  missed: ["missed"],
  all: Object.keys(COUNTED_AS) as Standing[],
  delivered: ["delivered"],
  skipped: ["skipped"],
  cancelled: ["cancelled"],
} as const satisfies Record<string, readonly Standing[]>;
export type StatusSelector = keyof typeof SELECTORS;

/** An event must meet every condition. */
export interface Selection {
  standings: readonly Standing[];
  /** Only these events. */
  keys?: readonly EventKey[] | undefined;
  types?: readonly string[] | null | undefined;
  /** A half-open window of `occurred_at`, in Unix ms. */
  since?: number | null | undefined;
  until?: number | null | undefined;
  /** The window is that of the delivery's attempts instead. */
  by_attempts?: true | undefined;
  /** See `hasAttemptStatus` in `standing.ts`. */
  attempts?: AttemptStatus | undefined;
}

/** Whether these are only undelivered events. Those are found without reading the delivered ones. */
export const isUndelivered = (standings: readonly Standing[]): boolean =>
  standings.every((standing) => SELECTORS.undelivered.some((one) => one === standing));

export const takesType = ({ types }: Selection, type: string): boolean => !types || takes(types, type);

export const isInWindow = ({ since, until }: Selection, at: number): boolean =>
  at >= (since ?? 0) && at < (until ?? Infinity);

export const takesTime = (selection: Selection, event: EventKey): boolean =>
  isInWindow(selection, ulidTime(event));
