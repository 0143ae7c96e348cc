/** A partner's tenant with one endpoint, and the ways to change it and to read its audit log. */
import assert from "node:assert/strict";
import { SVIX_ON } from "../../routes/server/isolation/svix_applications.ts";
import { type Api, type Json, URL_OK, withApi, world } from "../../routes/api/support.ts";
import { fieldsOf } from "../../routes/console/endpoint_form/support.ts";
import { Visitor } from "../../routes/console/support.ts";

async function sceneOf(api: Api) {
  const w = await world(api), tenant = w.p.tenant;
  async function ok(method: string, path: string, body?: Json, key = w.platform): Promise<Json> {
    const response = await api.call(method, path, { key, body });
    assert.ok(response.status < 300, `${method} ${path}: ${response.text}`);
    return response.body ?? response.text;
  }
  const { id } = await ok("POST", `/v1/tenants/${tenant}/webhooks`, { url: URL_OK, events: ["*"] });
  const log = async (query = "", key?: string): Promise<Json[]> =>
    (await ok("GET", `/v1/audit-events?${query}`, undefined, key)).data;
  return {
    api,
    w,
    tenant,
    id,
    ok,
    log,
    hook: `/v1/webhooks/${id}`,
    page: `/console/endpoints/${id}`,
    /** The newest entry's changes, as field → [old, new]. */
    last: async (key?: string): Promise<Json> =>
      Object.fromEntries(
        (await log("limit=1", key))[0].changes.map((one: Json) => [one.field, [one.old, one.new]]),
      ),
    async portal(actor?: Json): Promise<Visitor> {
      const visitor = new Visitor(api);
      await visitor.enter(
        (await ok("POST", `/v1/tenants/${tenant}/portal-links`, { mode: "manage", actor })).url,
      );
      return visitor;
    },
  };
}
export type Scene = Awaited<ReturnType<typeof sceneOf>>;

export const withScene = (body: (scene: Scene) => Promise<void>): () => Promise<void> =>
  withApi(async (api) => body(await sceneOf(api)), SVIX_ON);

/** Sends a page's form with these fields changed. */
export async function save(
  visitor: Visitor,
  path: string,
  fields: Record<string, string> = {},
): Promise<void> {
  const { status, text } = await visitor.post(path, {
    ...fieldsOf((await visitor.get(path)).text),
    ...fields,
  });
  assert.equal(status, 303, textOf(text));
}

export const textOf = (html: string): string => html.replace(/<[^>]+>/g, " ").replace(/\s+/g, " ");

export const storedAudit = async (kv: Deno.Kv): Promise<string> =>
  JSON.stringify(
    (await Array.fromAsync(kv.list({ prefix: [] }))).filter(({ key }) => String(key[0]).startsWith("audit")),
  );

export const OAUTH = {
  type: "oauth2",
  token_url: "https://auth.example.com/token",
  client_id: "c",
  client_secret: "first",
};
