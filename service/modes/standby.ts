/**
 * The mode of a service whose store is frozen or being imported: no deliveries, chores, relay or heartbeat. The API
 * responds 503. It polls the store's state, for another instance may end the transfer.
 */
import { realIds, type TimerId } from "../../lib/runtime/ports.ts";
import { listen } from "../../lib/listen/listen.ts";
import { RELEASE } from "../../lib/release.ts";
import type { LogOutput } from "../../lib/runtime/log_output.ts";
import { inTime } from "../../lib/runtime/waits.ts";
import { storeKeys } from "../../lib/store/rows/store.ts";
import { faultOf } from "../../routes/server/errors.ts";
import { type Cause, waitingHandlers } from "../waiting_responses.ts";
import { listenSettings } from "../wire_routes.ts";
import type { Mode, OpenFoundation } from "./mode.ts";

/** The instance stays ready: a load balancer must still bring it the requests of the transfer. */
function causeOf(what: string, fix: string): Cause {
  const note = `The store ${what}. Nothing is accepted or delivered.`;
  return {
    message: `the store ${what}.`,
    fix: `Nothing was changed. ${fix}`,
    note,
    check: note,
    ready: true,
  };
}

export const TRANSFER_CAUSES = {
  frozen: causeOf(
    "is frozen for a move to another service",
    "Send the request to the new service, or again after the operator has run: pylota-webhooks store thaw",
  ),
  importing: causeOf(
    "is being imported",
    "Send the request again when pylota-webhooks store copy has finished.",
  ),
  switching: causeOf("is entering or leaving a transfer", "Send the request again in a moment."),
} as const;

export async function startStandby(
  store: OpenFoundation,
  initial: "frozen" | "importing",
  output: LogOutput | null,
): Promise<Mode> {
  const { host, config, opened: { kv, can, name }, now, telemetry: { log } } = store;
  const { timers, stopTimes } = host, outdated = Promise.withResolvers<void>();
  let state = initial, timer: TimerId | null = null, stopped = false;
  const handlers = waitingHandlers({
    settings: config,
    ids: realIds(now),
    log,
    cause: () => TRANSFER_CAUSES[state],
  });
  const server = await listen(host.serve, { ...listenSettings(host, config), ...handlers }).catch((error) => {
    kv.close();
    throw error;
  });
  const refresh = async (): Promise<void> => {
    const transfer = (await kv.get(storeKeys.schema())).value?.transfer;
    if (transfer === undefined) outdated.resolve();
    else state = transfer.state;
  };
  const poll = (): void => {
    if (stopped) return;
    timer = timers.after(can.heartbeats.everyMs, () => {
      void refresh().catch((error) => stopped || log.error("standby_poll_failed", faultOf(error))).then(poll);
    });
  };
  poll();
  log.info("started", { port: server.port, env: config.env, store: name, release: RELEASE });
  log.warn("standby", { reason: state });
  return {
    store,
    pipeline: null,
    refresh,
    outdated: outdated.promise,
    sweep: async () => {},
    busy: () => false,
    nextDueAt: async () => Infinity,
    async stop() {
      stopped = true;
      if (timer !== null) timers.cancel(timer);
      await inTime(server.close(), stopTimes.requestsMs, undefined, timers);
      server.end();
      kv.close();
      log.info("stopped");
      if (output !== null) await inTime(output.written(), stopTimes.closeMs, undefined, timers);
    },
  };
}
