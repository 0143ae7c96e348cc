/** How long an outbox keeps the copy of a relayed event. */
import { HOUR_MS, MINUTE_MS } from "../limits.ts";

/** The default of `PM_OUTBOX_KEEP_MINUTES`: a copy stays until the service confirms, so much later, that it has the event. */
export const DEFAULT_KEEP_MINUTES = 5;
export const DEFAULT_RETAINED_MS = DEFAULT_KEEP_MINUTES * MINUTE_MS;
/** No older event is sent again. After a day the service may have forgotten its id, and would take it for a new one. */
export const MAX_RETAINED_MS = 23 * HOUR_MS;
