/** An application with a running pipeline, on the manual clock, and `/api/v1` in front of it. */
import assert from "node:assert/strict";
import type { NewEvent } from "../../../../actors/outbox/owner.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../../../lib/store/rows/tenants.ts";
import type { DialResult } from "../../../../lib/runtime/ports.ts";
import { svixIdOf } from "../../../../lib/svix/ids.ts";
import { type Answer, type Api, callsOf, type Json, serve } from "../../api/support.ts";
import { HASH_KEY } from "../../../support/isolate.ts";
import { type World, world } from "../../../support/world.ts";
import { succeeded } from "../support/api.ts";

export const urlOf = (name: string): string => `https://${name}.example.com/in`;

export const responseWith = (status: number, body: string): DialResult => ({
  kind: "response",
  status,
  retryAfter: null,
  body: new TextEncoder().encode(body),
  headers: {},
});

export interface Scene {
  w: World;
  api: Pick<Api, "call" | "key" | "fetch" | "services">;
  token: string;
  tenant: TenantRow;
  /** Calls a path below the application, and lets the pipeline come to rest. */
  call(method: string, path: string, body?: unknown, token?: string): Promise<Answer>;
  get(path: string, token?: string): Promise<Json>;
  /** Every item of a list, page by page. */
  all(path: string): Promise<Json[]>;
  endpoint(name: string, more?: Parameters<World["endpoint"]>[2]): Promise<EndpointRow>;
  /** Changes an endpoint through `/v1`. */
  patch(endpoint: EndpointRow, body: Json): Promise<void>;
  /** Sends messages in one commit, after 10 ms. @returns their ids */
  send(events?: number | Partial<NewEvent>[], tenant?: TenantRow): Promise<string[]>;
}

export const scene = (test: (s: Scene) => Promise<void>) => (): Promise<void> =>
  world(async (w) => {
    const { system, metrics } = w.first, log = { debug() {}, info() {}, warn() {}, error() {} };
    const served = serve(system, { hashKey: HASH_KEY, keyPepper: HASH_KEY, log, metrics }, { svixApi: true });
    const api = { ...served, ...callsOf({ ...served, kv: w.store }) };
    const { secret: token } = await api.key(), tenant = await w.tenant();
    const call: Scene["call"] = async (method, path, body, key = token) => {
      const answer = await api.call(method, `/api/v1/app/${tenant.id}${path}`, { key, body });
      await w.settle();
      return answer;
    };
    const get: Scene["get"] = async (path, key) => succeeded(await call("GET", path, undefined, key));
    await test({
      w,
      api,
      token,
      tenant,
      call,
      get,
      async all(path) {
        const items: Json[] = [];
        for (let pages = 0, next = ""; pages < 100; pages++) {
          const { data, done, iterator } = await get(path + next);
          items.push(...data);
          if (done) return items;
          next = `${path.includes("?") ? "&" : "?"}iterator=${iterator}`;
        }
        assert.fail(`${path} does not end`);
      },
      endpoint: (name, more) => w.endpoint(tenant, urlOf(name), more),
      async patch({ id }, body) {
        await w.advance(10);
        succeeded(await api.call("PATCH", `/v1/webhooks/${id}`, { key: token, body }));
        await w.settle();
      },
      async send(events = 1, of = tenant) {
        await w.advance(10);
        const appended = await w.append(of, events);
        await w.settle();
        return appended.map(({ id }) => svixIdOf("msg", id));
      },
    });
  });

export const idsOf = (items: Json[]): string[] => items.map(({ id }) => id);
