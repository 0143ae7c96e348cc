/**
 * The service as a process: settings from the environment, a start that waits for the store, the sweep every
 * minute, a graceful stop on a signal.
 */
import type { OperatorError } from "../lib/errors.ts";
import { refuseStart, stopOnSignal } from "../lib/runtime/process_end.ts";
import { type ParsedConfig, readSettings } from "../lib/settings/config.ts";
import { inWords } from "../lib/store/faults/store_fault.ts";
import { createService, type Service } from "./create_service.ts";
import type { ProcessHost } from "./host.ts";
import { Startup } from "./startup.ts";

/** Registers the cron before it returns, for a platform may read the schedule before anything else runs. */
export function runService(host: ProcessHost): void {
  // A platform that starts instances on demand holds the request meanwhile, and takes an open port for a good start.
  const start = host.lifetime.backgroundTimers ? startWhenStoreIsUp : startOnce;
  const starting = (async () => await start(host, readSettings(host.env(), host)))();
  starting.catch((error) => refuseStart(inWords(error), host.process));
  let started = !host.lifetime.backgroundTimers; // there the sweep is what starts the instance
  starting.then(() => started = true, () => {});
  host.cron("sweep", "* * * * *", async () => started ? await (await starting)?.sweep() : undefined);
}

async function startOnce(host: ProcessHost, config: ParsedConfig): Promise<Service> {
  const service = await createService(host, config);
  stopOnSignal(service, host.process);
  return service;
}

/** @returns null when a signal came first */
async function startWhenStoreIsUp(host: ProcessHost, config: ParsedConfig): Promise<Service | null> {
  const startup = new Startup(host, config), outgrown = Promise.withResolvers<OperatorError>();
  const extended = Promise.withResolvers<void>();
  let handlesSignals = false;
  const handleSignals = (): void => {
    if (handlesSignals) return;
    handlesSignals = true;
    const stop = () => startup.stop();
    stopOnSignal({
      stop,
      stopMs: host.stopTimes.stopMs,
      outgrown: outgrown.promise,
      stopExtended: extended.promise,
    }, host.process);
  };
  const service = await startup.run(handleSignals);
  handleSignals();
  void service?.stopExtended?.then(extended.resolve);
  void service?.outgrown.then(outgrown.resolve);
  return service;
}
