/** The limits of a resend, whichever route asks for it. */
import { REPLAY_WINDOW_MS, SECOND_MS } from "../../../lib/limits.ts";

/** The ids that one request may name. */
export const MAX_NAMED_EVENTS = 100;
/** The events that are read at once, and that one request or one recovery may have queued. */
export const MAX_QUEUED_EVENTS = 1_000;
/** The deliveries of each status that a count examines. */
export const MAX_COUNTED = 10_000;
/** The entries of an index that one request looks at. */
export const MAX_SCANNED = 50_000;

/** A recovery begins with so many events, because the endpoint may still be broken. */
export const FIRST_WINDOW = 24;
/** From then on it queues what the endpoint accepts in this time. A pause or a stop cannot take that back. */
export const QUEUED_AHEAD_MS = SECOND_MS;
/** So many failures in a row stop a recovery. */
export const FAILURES_TO_STOP = 10;
/** The recoveries that may run at one endpoint. */
export const MAX_RUNNING = 10;
/** A recovery's row stays for so long after its last change. Its events are gone by then. */
export const KEPT_MS = REPLAY_WINDOW_MS;
