import { realClock, realNow, realRandom, realTimers } from "../../lib/runtime/ports.ts";
import { sockets as nodeSockets } from "../../runtimes/node/sockets.ts";
import { importOnDeno, RUNTIME } from "./runtime.ts";

const sockets = RUNTIME === "deno"
  ? (await importOnDeno<{ sockets: typeof nodeSockets }>("runtimes/deno/sockets.ts")).sockets
  : nodeSockets;

/** What the PostgreSQL client needs, with the sockets of the runtime that this file runs in. */
export const postgresPorts = {
  timers: realTimers,
  random: realRandom,
  clock: realClock,
  now: realNow,
  sockets,
};
