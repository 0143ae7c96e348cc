/** A whole service in this process, on a real store and a real receiver, with clocks that the test can move. */
import { SKIPPABLE } from "../../actors/doctor/finding.ts";
import { realClock, realNow } from "../../lib/runtime/ports.ts";
import { parseSettings } from "../../lib/settings/config.ts";
import { denoHost } from "../../runtimes/deno/host.ts";
import { createService } from "../../service/create_service.ts";
import { linesOf } from "../actors/doctor/support.ts";
import { expecting, makeApi } from "../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace } from "../e2e/process/support/process.ts";
import { startReceiver } from "../e2e/process/support/receiver.ts";
import { noNames } from "./no_names.ts";
import { eventually, within } from "./within.ts";

/** Each tenant has one endpoint, whose path is the tenant's name. */
export async function hosted(settings = {}) {
  const down = new Set(), receiver = startReceiver(({ path }) => down.has(path.slice(1)) ? 500 : 204);
  const place = await makePlace({
    ...{ PM_ALLOWED_TARGETS: receiver.target, PM_FIRST_KEY: FIRST_KEY, PM_UNKNOWN_TYPES: "register" },
    ...{ PM_REQUESTS_PER_MINUTE: "0", PM_EVENTS_PER_SECOND: "0", ...settings },
  });
  const call = makeApi(place.env.PM_PORT, FIRST_KEY);
  const h = {
    ...{ call, down, receiver, env: place.env, folder: place.folder, log: [], service: null },
    /** How far the wall clock alone is ahead, and how much time has been skipped on both clocks. */
    errorMs: 0,
    skippedMs: 0,
    async start() {
      const host = {
        ...{ ...denoHost(), resolver: noNames, threads: null },
        now: () => realNow() + h.skippedMs + h.errorMs,
        clock: () => realClock() + h.skippedMs,
      };
      const starting = createService(host, parseSettings(h.env, host), { write: (line) => h.log.push(line) });
      h.service = await within("the service starts", starting);
    },
    async stop() {
      if (h.service !== null) await within("the service stops", h.service.stop());
      h.service = null;
    },
    idle: () => within("the service is idle", h.service.system.idle()),
    get: (path) => expecting(200, call("GET", path)),
    async endpoint(tenant, more = {}) {
      await call("PUT", `/v1/tenants/${tenant}`, {});
      const body = { url: receiver.url(`/${tenant}`), events: ["order.*"], ...more };
      return (await expecting(201, call("POST", `/v1/tenants/${tenant}/webhooks`, body))).id;
    },
    pause: (id, paused = true) => expecting(200, call("PATCH", `/v1/webhooks/${id}`, { paused })),
    async send(tenant, count = 1, data = { text: "paid" }) {
      const ids = [];
      while (ids.length < count) {
        ids.push(
          (await expecting(201, call("POST", "/v1/events", { tenant, type: "order.paid", data }))).event.id,
        );
      }
      return ids;
    },
    arrive: (ids) =>
      eventually(
        "the events arrive",
        () => ids.every((id) => receiver.accepted().some((one) => one.id === id)),
      ),
    rows: (...prefix) => Array.fromAsync(h.service.system.kv.list({ prefix })),
    metric: async (series) =>
      Number(
        (await call("GET", "/metrics")).text.split("\n").find((line) => line.startsWith(`${series} `)).split(
          " ",
        )[1],
      ),
    doctor: async () => linesOf(await h.service.services.doctor.examine(new Set(SKIPPABLE))),
    async [Symbol.asyncDispose]() {
      await h.stop();
      await receiver[Symbol.asyncDispose]();
      await place[Symbol.asyncDispose]();
    },
  };
  await h.start();
  return h;
}
