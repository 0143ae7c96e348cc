/** The Workers store alone, under Cloudflare's limits. A POST to `/NAME` makes one call on the store of that name. */
import { limited, limitedStorage } from "./platform_limits.ts";
import { realNow, realTimers } from "../../../../lib/runtime/ports.ts";
import { ObjectKv } from "../../../../runtimes/workers/store/kv.ts";
import { Table } from "../../../../runtimes/workers/store/table.ts";
import { decode, encode } from "./store_wire.ts";

export const Store = limited("Store", (state) => {
  const storage = limitedStorage(state.storage), ports = { now: realNow, timers: realTimers };
  let table = new Table(storage), kv = new ObjectKv(table, ports);
  const calls = {
    get: (key) => kv.get(key),
    getMany: (keys) => kv.getMany(keys),
    list: (selector, options) => Array.fromAsync(kv.list(selector, options)),
    commit: (steps) => steps.reduce((atomic, [step, ...args]) => atomic[step](...args), kv.atomic()).commit(),
    close: () => kv.close(),
    reopen: () => void (kv = new ObjectKv(table = new Table(storage), ports)),
    scanKeys: (now, rows) => table.keyExpiry.scanPage(now, rows),
    deleteExpired: (now, limit) => table.deleteExpired(now, limit),
    /** How often the event loop goes round while all rows are read. */
    async turnsOfScan() {
      let turns = 0, timer;
      const turn = () => timer = setTimeout(() => (turns++, turn()), 0);
      turn();
      const rows = (await Array.fromAsync(kv.list({ prefix: [] }))).length;
      clearTimeout(timer);
      return { rows, turns };
    },
  };
  return {
    async fetch(request) {
      const [name, ...args] = decode(await request.text());
      try {
        return new Response(encode({ value: await calls[name](...args) }));
      } catch (error) {
        return new Response(encode({ error: { name: error.name, message: error.message } }));
      }
    },
  };
});

export default {
  fetch: (request, env) => env.STORE.getByName(new URL(request.url).pathname).fetch(request),
};
