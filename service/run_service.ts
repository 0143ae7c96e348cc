/** The service as a process: settings from the environment, the sweep every minute, a graceful stop on a signal. */
import { refuseStart, stopOnSignal } from "../lib/runtime/process_end.ts";
import { parseSettings } from "../lib/settings/config.ts";
import { inWords } from "../lib/store/store_fault.ts";
import { createService } from "./create_service.ts";
import type { ProcessHost } from "./host.ts";

/** Registers the cron before it returns, for a platform may read the schedule before anything else runs. */
export function runService(host: ProcessHost): void {
  const starting = (async () => await createService(host, parseSettings(host.env(), host)))();
  starting.then(
    (service) => stopOnSignal(service, host.process),
    (error) => refuseStart(inWords(error), host.process),
  );
  host.cron("sweep", "* * * * *", async () => (await starting).sweep());
}
