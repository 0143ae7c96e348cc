/** A host with nothing of Deno's: the simulator's store, a scripted network, no threads, no files and no sockets. */
import type { ListenOptions } from "../../lib/listen/listen.ts";
import { realClock, realNow, realRandom, realTimers } from "../../lib/runtime/ports.ts";
import { IN_PROCESS, type StoreDriver } from "../../lib/store/drivers/driver.ts";
import { MAX_CHECKS_PER_COMMIT } from "../../lib/store/kv.ts";
import { fileAssets } from "../../runtimes/shared/assets/files.ts";
import { GRACEFUL_STOP, type ProcessHost } from "../../service/host.ts";
import { SimStore } from "../sim/store.ts";
import { Network } from "../support/network.ts";
import { calmKv } from "../support/sim_kv.ts";

/** The store outlives each service that opens it. */
const driverOf = (store: SimStore): StoreDriver => ({
  name: "simulated",
  form: "simulated",
  can: { commitsInFlight: 1, queue: false, lasting: true, file: false, jobShards: 1, heartbeats: IN_PROCESS },
  takes: (path) => path === "simulated",
  fault: () => null,
  show: (path) => path,
  open: async (_, { timers }) => ({ kv: calmKv(store, timers), checks: MAX_CHECKS_PER_COMMIT }),
  explain: (_, reason) => reason,
});

const absent = () => Promise.reject(new Error("this host has none"));

export function portableHost(env: Record<string, string>) {
  const network = new Network(realNow), ended = Promise.withResolvers<number>();
  /** What the service has handed to the host. */
  const given = {
    server: null as ListenOptions | null,
    signal: null as (() => void) | null,
    crons: [] as { name: string; schedule: string; run(): Promise<void> }[],
    log: "",
  };
  const host: ProcessHost = {
    storage: { drivers: [driverOf(new SimStore())], files: null },
    defaults: () => ({ store: "simulated", host: "127.0.0.1", apiHost: null }),
    assets: fileAssets,
    now: realNow,
    clock: realClock,
    timers: realTimers,
    random: realRandom,
    resolver: network.resolver,
    async serve(options) {
      given.server = options;
      return { port: options.port, close: async () => void (given.server = null), end() {} };
    },
    pinnedDialer: ({ timers }) => network.dialer("portable", timers),
    fetch: absent,
    sockets: { connectTcp: absent, connectUnix: absent, startTls: absent, readCertificate: absent },
    cpu: { processorTime: () => 0, runWithin: (_ms, work) => work() },
    threads: null,
    stdout: {
      async write(bytes) {
        given.log += new TextDecoder().decode(bytes);
        return bytes.length;
      },
    },
    lifetime: { backgroundTimers: true },
    stopTimes: GRACEFUL_STOP,
    env: () => env,
    process: {
      onStopSignal: (stop) => void (given.signal = stop),
      end: ended.resolve,
      endWithin() {},
      startWatchdog: null,
    },
    cron: (name, schedule, run) => void given.crons.push({ name, schedule, run }),
  };
  return { host, network, given, exitCode: ended.promise };
}
