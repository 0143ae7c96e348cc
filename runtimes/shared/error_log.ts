/** The log for faults of the host itself, on standard error. The service's own log may not exist yet, or be off. */
import { type Log, makeLog } from "../../lib/runtime/log.ts";
import { realNow } from "../../lib/runtime/ports.ts";

export const errorLog: Log = makeLog("warn", realNow, (line) => console.error(line));
