/** An application with a few types, and short ways to its endpoints in both APIs. */
import type { DialRequest } from "../../../../lib/runtime/ports.ts";
import { type Answer, type Json, URL_OK } from "../../api/support.ts";
import { succeeded, type SvixApi, withSvixApi } from "../support/api.ts";

export interface AppApi extends SvixApi {
  /** Calls a path below the application's `/endpoint`. */
  ep(method: string, path: string, body?: unknown, token?: string): Promise<Answer>;
  /** Calls a path below `/v1`, expects success and returns the body. */
  v1(method: string, path: string, body?: unknown): Promise<Json>;
  create(fields?: Json): Promise<Json>;
  /** Sends an example, and returns the request that the receiver got. */
  ping(endpoint: string): Promise<DialRequest>;
  /** A tenant key of the application that only reads. */
  reader(): Promise<string>;
}

/** The path in /v1 of an endpoint that /api/v1 showed. */
export const pathOf = ({ id }: Json): string => `/webhooks/whk_${id.slice(-26)}`;

export function withApp(test: (api: AppApi) => Promise<void>): () => Promise<void> {
  return withSvixApi(async (api) => {
    await api.app("acme");
    const ep: AppApi["ep"] = (method, path, body, token) =>
      api.svix(method, `/app/acme/endpoint${path}`, body, token);
    const v1: AppApi["v1"] = async (method, path, body) => {
      const answer = await api.call(method, `/v1${path}`, { key: api.token, body });
      return succeeded(answer, answer.status < 300 ? answer.status : 200);
    };
    for (const type of ["order.paid", "order.sent", "user.created"]) {
      await v1("PUT", `/event-types/${type}`, {});
    }
    await test(Object.assign(api, {
      ep,
      v1,
      create: async (fields = {}) => succeeded(await ep("POST", "", { url: URL_OK, ...fields }), 201),
      async ping(endpoint: string) {
        succeeded(await ep("POST", `/${endpoint}/send-example`, { eventType: "svix.ping" }), 202);
        return api.dialled.at(-1)!;
      },
      async reader() {
        const { id } = await v1("GET", "/tenants/acme");
        return (await api.key({ level: "tenant", tenant_id: id, permissions: ["webhooks:read"] })).secret;
      },
    }));
  });
}
