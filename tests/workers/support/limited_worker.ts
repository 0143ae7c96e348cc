/**
 * The service's Worker under Cloudflare's limits. `/_platform` plays the platform's part, and reaches no object:
 * GET returns its counts, and POST takes `Faults`, or `{ "cron": true }`.
 */
import { counts, limited, limitedStorage } from "./platform_limits.ts";
import worker, * as service from "../../../runtimes/workers/main.ts";

export interface Faults {
  /** What every sender does in place of its work. */
  senders?: "throw" | "hang" | null;
  /** What every `fetch` of an object throws. */
  fetchError?: string | null;
  /** Added to the size of the engine's database. */
  extraBytes?: number;
  /** `setAlarm` deletes the alarm instead. */
  loseAlarms?: boolean;
}

const faults: Faults = {};
let databaseSize = () => 0;

const limitedFetch = globalThis.fetch;
globalThis.fetch = (request, init) =>
  faults.fetchError ? Promise.reject(new Error(faults.fetchError)) : limitedFetch(request, init);

export const Engine = limited("Engine", (state, env) => {
  const storage = limitedStorage(state.storage, () => faults.extraBytes ?? 0);
  const setAlarm = (at) => faults.loseAlarms ? state.storage.deleteAlarm() : storage.setAlarm(at);
  let bytes = 0;
  databaseSize = () => bytes;
  const transactionSync = (work) => {
    storage.transactionSync(work);
    bytes = storage.sql.databaseSize;
  };
  return new service.Engine({ storage: { ...storage, setAlarm, transactionSync } }, env);
});

export const Sender = limited("Sender", () => {
  const sender = new service.Sender();
  return {
    async fetch(request) {
      if (faults.senders === "throw") throw new Error("Durable Object reset because its code was updated.");
      if (faults.senders === "hang") await new Promise((resolve) => setTimeout(resolve, 60_000));
      return await sender.fetch(request);
    },
  };
});

export default {
  async fetch(request, env) {
    if (!request.url.endsWith("/_platform")) return await worker.fetch(request, env);
    if (request.method === "POST") {
      const { cron, ...more } = await request.json();
      Object.assign(faults, more);
      if (cron) await worker.scheduled({}, env);
    }
    return Response.json({ ...counts, databaseBytes: databaseSize() });
  },
};
