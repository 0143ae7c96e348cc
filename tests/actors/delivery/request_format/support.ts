/** A running world with its API, a tenant and a portal. */
import assert from "node:assert/strict";
import type { PolicyPatch } from "../../../../actors/accounts/tenants/policy.ts";
import { makeTelemetry } from "../../../../lib/runtime/telemetry.ts";
import { callsOf, type Json, serve } from "../../../routes/api/support.ts";
import { Visitor } from "../../../routes/console/support.ts";
import { HASH_KEY } from "../../../support/isolate.ts";
import { type World, world } from "../../../support/world.ts";

export const URL = "https://hooks.example.com/in", OTHER = "https://other.example.com/in";

/** Parsing and writing it again changes each of its values. */
export const DATA = `{ "z": 1.50,\r\n\t"2": 12345678901234567890, "1": -0, "data":"\\u00e4\\/ü🙂 it's" }`;

async function sceneOf(w: World, policy: PolicyPatch | undefined) {
  const { log, metrics } = makeTelemetry({ level: "error", now: w.now, write: () => {} });
  const served = serve(w.first.system, { hashKey: HASH_KEY, keyPepper: new Uint8Array(32), log, metrics });
  const api = { ...served, ...callsOf({ ...served, kv: w.store }) }, { secret: key } = await api.key();
  const partner = await w.partner(), tenant = await w.tenant(partner, policy);
  async function call(method: string, path: string, body?: unknown): Promise<Json> {
    const answer = await api.call(method, path, { key, body });
    assert.ok(answer.status < 300, `${method} ${path}: ${answer.text}`);
    await w.advance(100);
    return answer.body;
  }
  await call("PUT", "/v1/event-types/order.paid", { example: { order: "ord_1" } });
  const eventText = (data: string): string =>
    `{"tenant":"${tenant.id}","type":"order.paid","data": ${data} }`;
  return {
    ...{ w, api, key, partner, tenant, call, eventText },
    create: (fields: Json = {}): Promise<Json> =>
      call("POST", `/v1/tenants/${tenant.id}/webhooks`, { url: URL, events: ["*"], ...fields }),
    send: async (data = DATA): Promise<string> =>
      (await call("POST", "/v1/events", eventText(data))).event.id,
    setPolicy: (policy: Json): Promise<Json> => call("PATCH", `/v1/tenants/${tenant.id}`, { policy }),
    bodies: (url = URL): string[] => w.net.to(url).map(({ body }) => body),
    async portal(): Promise<Visitor> {
      const visitor = new Visitor(api);
      await visitor.enter(
        (await call("POST", `/v1/tenants/${tenant.id}/portal-links`, { mode: "manage" })).url,
      );
      return visitor;
    },
  };
}

export type Scene = Awaited<ReturnType<typeof sceneOf>>;

export const scene = (body: (s: Scene) => Promise<void>, policy?: PolicyPatch) => (): Promise<void> =>
  world(async (w) => await body(await sceneOf(w, policy)));
