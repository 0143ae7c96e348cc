/** The units of time, and the few limits that every layer obeys. Any other limit stands beside its feature. */
import { invariant } from "./errors.ts";

export const SECOND_MS = 1_000;
export const MINUTE_MS = 60 * SECOND_MS;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

/** A claim lasts this long (J3). */
export const VISIBILITY_MS = 60 * SECOND_MS;
export const COMMIT_SLACK_MS = 10 * SECOND_MS;
export const GRACEFUL_STOP_MS = 20 * SECOND_MS;
/** A process that was told to end is killed after this time, whatever hangs. */
export const STOP_KILL_MS = 24 * SECOND_MS;
/** Both are longer by this in a process that has made an attempt with more than the default timeout. systemd kills after 40 s. */
export const STOP_EXTENSION_MS = 15 * SECOND_MS;
/** The whole attempt, DNS included. */
export const DEADLINE_MS = 15 * SECOND_MS;
/** The same with the longest `timeout_seconds` that an endpoint can be given. */
export const MAX_DEADLINE_MS = 30 * SECOND_MS;
export const REPLAY_WINDOW_MS = 30 * DAY_MS;
export const MAX_BODY_BYTES = 1_048_576;
export const MAX_URL_BYTES = 2_048;
/** Of a partner, of the platform, and of a tenant by default. */
export const MAX_ENDPOINTS_PER_SCOPE_OWNER = 20;
/** The most that `PM_ENDPOINTS_PER_TENANT` or a tenant's policy can allow. */
export const MAX_ENDPOINTS_PER_TENANT = 200;
/** Events of any tenants and owners in one request. With a kilobyte each they fit its body. */
export const MAX_SENT_EVENTS = 1_000;
/** One piece of work on untrusted input (L1). What has not ended by then is ended. */
export const PIECE_MS = 50;
/** After so much of that work the event loop goes round before more is begun. */
export const ROUND_MS = 5;
/** What takes less at the worst is not watched. */
export const QUICK_MS = 1;
/** One piece of work in a thread of its own (a large mail). It holds up no request but those that wait for the same thread. */
export const SIDE_WORK_MS = 5 * SECOND_MS;
/** An envelope and its index rows are one commit. Large ones are written in chunks. */
export const MAX_ENVELOPE_BYTES = 512 * 1024;
/** The body of a provider's request to a source. */
export const MAX_SOURCE_BODY_BYTES = 5 * 1024 * 1024;
/** The event that holds such a body, if need be as base64. Its chunks are written before its commit. */
export const MAX_LARGE_PAYLOAD_BYTES = 7 * 1024 * 1024;

invariant(VISIBILITY_MS > MAX_DEADLINE_MS + COMMIT_SLACK_MS, "J3");
invariant(GRACEFUL_STOP_MS < STOP_KILL_MS, "J2");
invariant(DEADLINE_MS + STOP_EXTENSION_MS >= MAX_DEADLINE_MS, "J2 (a stop waits for the longest attempt)");
invariant(1_000 * MAX_SENT_EVENTS < MAX_BODY_BYTES, "a body holds as many events as a request may bring");

/** How long a rotated API key or signing secret may stay valid. */
export const MAX_OVERLAP_HOURS = 168;

/** The rows in one page of a list. */
export const LIST_LIMIT_MAX = 100;
