/** The cron runs until the process ends, so a sweep can meet a stop. A clean stop logs no fault. */
import assert from "node:assert/strict";
import { ProxyTracerProvider, trace } from "@opentelemetry/api";
import type { StoreDriver } from "../../lib/store/drivers/driver.ts";
import { mailKeys } from "../../lib/store/rows/mail.ts";
import { startServer } from "../../main.ts";
import { parseConfig } from "../../runtimes/deno/config.ts";
import { storage } from "../../runtimes/deno/store/storage.ts";
import { noNames } from "../support/no_names.ts";
import { watch } from "../support/watched_kv.ts";
import { within } from "../support/within.ts";

const ENV = { PM_ENV: "test", PM_HOST: "127.0.0.1", PM_PORT: "0", PM_STORE: ":memory:", PM_LOG: "info" };

/** A service and the events of its log. `beforeRead` precedes a read of the store that only a sweep makes. */
async function start(beforeRead: () => Promise<void>) {
  const events: string[] = [];
  const drivers = storage.drivers.map((driver): StoreDriver => ({
    ...driver,
    async open(...args) {
      const opened = await driver.open(...args), kv = watch(opened.kv);
      kv.beforeRead = (key) => key[0] === mailKeys.notifyDues()[0] ? beforeRead() : undefined;
      return { ...opened, kv };
    },
  }));
  const server = await startServer(parseConfig(ENV), {
    host: { resolver: noNames, storage: { ...storage, drivers } },
    write: (line) => void events.push(JSON.parse(line).event),
  });
  return { server, events };
}

Deno.test("stop: a sweep after the stop reads nothing and logs nothing", async () => {
  let reads = 0;
  const { server, events } = await start(async () => void reads++);
  await within("the service stops", server.stop());
  await within("the service's sweep ends", server.sweep());
  await within("the system's sweep ends", server.system.sweep());
  assert.deepEqual([reads, events], [0, ["started", "stopped"]]);
});

Deno.test("stop: a sweep under way does not delay the stop, and being cut off is no fault", async () => {
  // With an exporter of telemetry, a sweep also measures the store.
  const noop = new ProxyTracerProvider();
  trace.setGlobalTracerProvider({ getTracer: (name) => noop.getTracer(name) });
  using _exporter = { [Symbol.dispose]: () => trace.disable() };
  const reading = Promise.withResolvers<void>(), stopped = Promise.withResolvers<void>();
  const { server, events } = await start(() => {
    reading.resolve();
    return stopped.promise;
  });
  const sweeping = server.sweep();
  try {
    await within("the sweep reads", reading.promise);
  } finally {
    await within("the service stops", server.stop());
  }
  stopped.resolve();
  await within("the sweep ends", sweeping);
  assert.deepEqual(events, ["started", "stopped"]);
});

Deno.test("stop: before the stop, a fault of the sweep is logged", async () => {
  const { server, events } = await start(() => Promise.reject(new Error("the store fails")));
  try {
    await within("the sweep ends", server.sweep());
  } finally {
    await within("the service stops", server.stop());
  }
  assert.deepEqual(events, ["started", "pipeline_fault", "stopped"]);
});
