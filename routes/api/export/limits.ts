/** The limits of an export, which the console and the command line also state. */
import { MINUTE_MS } from "../../../lib/limits.ts";

/** An export is cut off at either. */
export const MAX_EXPORT_ROWS = 100_000, MAX_EXPORT_MS = 10 * MINUTE_MS;
