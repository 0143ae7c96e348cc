/** The console while a store behind a network is silent, or refuses calls. */
import assert from "node:assert/strict";
import { Away } from "../../../lib/store/faults/away.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { StoreError } from "../../../lib/store/faults/store_fault.ts";
import { type Api, withApi, world } from "../api/support.ts";
import { ManualTime } from "../../support/manual_time.ts";
import { eventually, PATIENCE_MS, turn } from "../../support/within.ts";
import { ancestors, customerOf } from "./portal/support.ts";
import { type Got, signedIn } from "./support.ts";

let fault: "silent" | "refuses" | null = null;
/** So many reads are answered before it begins. */
let reads = 0;

/** The store, whose reads have the fault. */
function faulty(kv: Deno.Kv): Kv {
  const read = <T>(call: () => Promise<T>): Promise<T> =>
    fault === null || reads-- > 0
      ? call()
      : fault === "silent"
      ? new Promise(() => {})
      : Promise.reject(new StoreError("refused", { status: 429 }));
  return {
    get: (key) => read(() => kv.get(key)),
    getMany: (keys) => read(() => kv.getMany(keys)),
    list: (selector, options) => kv.list(selector, options),
    atomic: () => kv.atomic(),
    listenQueue: () => Promise.resolve(),
    close: () => kv.close(),
  } as Kv;
}

/** The answer to a request, while time goes by as fast as it may. */
async function answered(api: Api, ask: () => Promise<Got>): Promise<Got> {
  const time = new ManualTime();
  const away = new Away({
    silence: () => ({ ms: fault === "silent" ? 10_000 : 0, fault: "unanswered" }),
    timers: time.group().timers,
    clock: () => time.now,
    log: { info() {}, error() {} },
  });
  api.services.away = away;
  let settled = false;
  const got = ask().finally(() => settled = true);
  // The request reaches the store at its own pace, so time goes on until there is an answer.
  await eventually("the console answers", () => settled || void time.step(Infinity), PATIENCE_MS, turn)
    .finally(() => away.stop());
  return await got;
}

for (const how of ["silent", "refuses"] as const) {
  Deno.test(
    `console: a store that is ${
      how === "silent" ? "silent" : "over its quota"
    }: every request gets a page that says so`,
    withApi(async (api) => {
      const { loneKey: key, lone } = await world(api), visitor = await signedIn(api, key);
      const customer = await customerOf(api, key, lone);
      try {
        fault = how;
        reads = 1;
        const begun = await answered(api, () => visitor.get(`/console/${lone}`));
        assert.equal(begun.status, 503, "it knows the visitor, and can show nothing else");
        api.now += 6_000; // no key is in the cache any more
        assert.equal((await answered(api, () => visitor.get("/console/sign-in"))).status, 200);
        for (
          const ask of [
            () => visitor.get(`/console/${lone}`),
            () => visitor.post("/console/sign-in", { key }),
            () => visitor.post("/console/portal", { token: "x".repeat(43) }),
          ]
        ) {
          const { status, text } = await answered(api, ask);
          assert.equal(status, 503, text);
          assert.match(text, /the store/);
          assert.doesNotMatch(text, /Idempotency-Key/);
        }
        const portal = await answered(api, () => customer.get("/console"));
        assert.deepEqual([portal.status, ancestors(portal)], [503, "*"]);
        assert.doesNotMatch(portal.text, /Pylota|Sign in|<form/);
      } finally {
        fault = null;
        reads = 0;
      }
    }, { wrap: faulty }),
  );
}
