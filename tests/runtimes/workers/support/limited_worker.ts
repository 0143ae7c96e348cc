/**
 * The service's Worker under Cloudflare's limits. `/_platform` plays the platform's part:
 * it takes `Faults` and returns its counts. Only `cron: true`, which fires the trigger, and `measure: true`, which adds
 * the size of the store, reach the engine.
 */
import { advance, counts, hopsLeftIn, limited, limitedEnv, limitedStorage } from "./platform_limits.ts";
import worker, * as service from "../../../../runtimes/workers/main.ts";

export interface Faults {
  /** Every sender throws in place of its work. */
  sendersThrow?: boolean;
  /** What every `fetch` of an object throws. */
  fetchError?: string | null;
  /** Added to the size of the engine's database. */
  extraBytes?: number;
  /** `setAlarm` deletes the alarm instead. */
  loseAlarms?: boolean;
}

const faults: Faults = {};
const MEASURE_URL = "https://measure.invalid/";

const limitedFetch = globalThis.fetch;
globalThis.fetch = (request, init) =>
  faults.fetchError ? Promise.reject(new Error(faults.fetchError)) : limitedFetch(request, init);

export const Engine = limited("Engine", (state, env) => {
  const storage = limitedStorage(state.storage, () => faults.extraBytes ?? 0);
  const setAlarm = (at) => faults.loseAlarms ? state.storage.deleteAlarm() : storage.setAlarm(at);
  const engine = new service.Engine({ ...state, storage: { ...storage, setAlarm } }, env);
  const measure = () => {
    const { sql } = state.storage;
    const { rowsKept } = sql.exec("select count(*) + count(expires_at) as rowsKept from pylota_rows").one();
    return Response.json({ rowsKept, bytesKept: sql.databaseSize });
  };
  return {
    fetch: async (request) => request.url === MEASURE_URL ? measure() : await engine.fetch(request),
    alarm: () => engine.alarm(),
  };
});

export const Sender = limited("Sender", () => {
  const sender = new service.Sender();
  return {
    async fetch(request) {
      if (faults.sendersThrow) throw new Error("Durable Object reset because its code was updated.");
      return await sender.fetch(request);
    },
  };
});

export default {
  async fetch(request, bindings) {
    advance();
    const env = limitedEnv(bindings, { hopsLeft: hopsLeftIn(request) });
    if (!request.url.endsWith("/_platform")) return await worker.fetch(request, env);
    const { cron, measure, ...more } = await request.json();
    Object.assign(faults, more);
    if (cron) await worker.scheduled({}, env);
    const stored = measure && await (await env.ENGINE.getByName("engine").fetch(MEASURE_URL)).json();
    return Response.json({ ...counts, ...stored });
  },
};
