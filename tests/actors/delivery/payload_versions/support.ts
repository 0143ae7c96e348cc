/** A world with its API, one tenant and the type `order.paid`. */
import assert from "node:assert/strict";
import type { Json } from "../../../routes/api/support.ts";
import { type World, world } from "../../../support/world.ts";
import { siteOf } from "../../accounts/deletion/support.ts";

export const [A, B, C] = ["2026-01", "2026-04", "2026-10"];
export const urlOf = (name: string) => `https://hooks.example.com/${name}`;

async function sceneOf(w: World) {
  const site = await siteOf(w), tenant = await w.tenant(), base = `/v1/tenants/${tenant.id}`;
  const ok: typeof site.ok = async (...request) => {
    const body = await site.ok(...request);
    await w.advance(100);
    return body;
  };
  await ok("PUT", "/v1/event-types/order.paid", {});
  const event = (more: Json = {}) => ({
    tenant: tenant.id,
    type: "order.paid",
    data: { v: "data" },
    ...more,
  });
  return {
    ...{ w, site, tenant, base, ok, event },
    list: (versions: string[], force?: boolean) => ok("PUT", "/v1/payload-versions", { versions, force }),
    /** @returns its path */
    endpoint: async (name: string, more: Json = {}) =>
      `/v1/webhooks/${
        (await ok("POST", `${base}/webhooks`, { url: urlOf(name), events: ["order.paid"], ...more })).id
      }`,
    /** Each form is `{ v: its version }`. */
    send: async (forms: string[], more: Json = {}) =>
      (await ok(
        "POST",
        "/v1/events",
        event({ versions: Object.fromEntries(forms.map((v) => [v, { v }])), ...more }),
      )).event,
    got: (name: string) => w.net.to(urlOf(name)).map(({ body }) => JSON.parse(body).data.v),
    header: (name: string, header = "webhook-api-version") =>
      w.net.to(urlOf(name)).map(({ headers }) => headers[header]),
    /** Returns as soon as the API responds. */
    async pin(path: string, payload_version: string) {
      let isDone = false;
      const answer = site.ask("PATCH", path, { payload_version }).finally(() => isDone = true);
      for (let i = 0; i < 100 && !isDone; i++) await w.advance(200);
      assert.ok(isDone);
      return await answer;
    },
    async refused(status: number, ...request: Parameters<typeof site.ask>) {
      const answer = await site.ask(...request);
      assert.equal(answer.status, status, answer.text);
      return answer.body.error.message.replaceAll(": ", " ");
    },
  };
}

export type Scene = Awaited<ReturnType<typeof sceneOf>>;

export const TYPE = "/v1/event-types/order.paid";
export const needing = (field: string) => ({ required: [field] });

/** An endpoint from before the list, whose version requires `total`. @returns its path */
export async function withOldEndpoint(s: Scene): Promise<string> {
  const path = await s.endpoint("old");
  await s.list([A, B]);
  await s.ok("PUT", TYPE, { schemas: { [A]: needing("total") } });
  return path;
}

export const test = (
  name: string,
  body: (scene: Scene) => Promise<void>,
) => Deno.test(name, () => world(async (w) => await body(await sceneOf(w))));
