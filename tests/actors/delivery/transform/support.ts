/** A world with its API, and a tenant's endpoint that can be given code. */
import assert from "node:assert/strict";
import { makeTelemetry } from "../../../../lib/runtime/telemetry.ts";
import { transformationKeys } from "../../../../lib/store/rows/transformations.ts";
import { callsOf, type Json, serve } from "../../../routes/api/support.ts";
import { HASH_KEY } from "../../../support/isolate.ts";
import { type IsolateOptions, type World, world } from "../../../support/world.ts";
import { returning } from "./code.ts";

export { madeBy, returning, textOf } from "./code.ts";

export const URL = "https://hooks.example.com/in";
/** Never makes the same bytes twice. */
export const RANDOM = returning("{ body: [Date.now(), Math.random()] }");
/** Fails on the event whose `n` is 0. */
export const FAILS_ON_FIRST = returning("{ body: event.data.n || event.data.customer.name }");

async function sceneOf(w: World) {
  const { log, metrics } = makeTelemetry({ level: "error", now: w.now, write: () => {} });
  const served = serve(w.first.system, { hashKey: HASH_KEY, keyPepper: new Uint8Array(32), log, metrics });
  const api = { ...served, ...callsOf({ ...served, kv: w.store }) };
  const { secret: key } = await api.key({ name: "Operations" });
  const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL), base = `/v1/webhooks/${id}`;
  async function call(method: string, path: string, body?: unknown): Promise<Json> {
    const answer = await api.call(method, path, { key, body });
    assert.ok(answer.status < 300, `${method} ${path}: ${answer.text}`);
    await w.advance(100);
    return answer.body;
  }
  return {
    ...{ w, api, key, tenant, id, base, call },
    path: `${base}/transformation`,
    set: (code: string) => call("PUT", `${base}/transformation`, { code }),
    bodies: () => w.net.to(URL).map(({ body }) => body),
    outputs: () => Array.fromAsync(w.store.list({ prefix: transformationKeys.outputs() }), ({ key }) => key),
  };
}

export const scene =
  (body: (s: Awaited<ReturnType<typeof sceneOf>>) => Promise<void>, options: IsolateOptions = {}) => () =>
    world(async (w) => await body(await sceneOf(w)), options);
