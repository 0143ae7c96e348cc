/** Endpoints whose every response differs, and what the API shows of their attempts. */
import type { EndpointId } from "../../../../../lib/ids.ts";
import { attemptKeys } from "../../../../../lib/store/rows/attempts.ts";
import type { Json } from "../../../../routes/api/support.ts";
import { sceneOf } from "../../erasure/support.ts";
import { attempts } from "../../../../support/rows.ts";
import type { World } from "../../../../support/world.ts";

export const responseWith = (status: number, text: string, headers = {}) => ({
  ...{ kind: "response" as const, status, retryAfter: null, headers },
  body: new TextEncoder().encode(text),
});

export async function responsesOf(w: World) {
  const scene = await sceneOf(w);
  const shown = async (id: EndpointId, token?: string): Promise<Json[]> =>
    await w.done(Promise.all(
      (await attempts(w, id)).map((row) =>
        scene.site.ok("GET", `/v1/webhooks/${id}/deliveries/${row.id}`, undefined, token)
      ),
    ));
  let count = 0;
  return {
    ...scene,
    shown,
    /** Its n-th response is `no. n`. A delivery has three attempts within a minute. */
    async numbered(status: number, more: Json = {}, of: Json = scene.tenant) {
      const url = `https://hooks.example.com/${++count}`;
      w.net.at(url, (_, nth) => responseWith(status, `no. ${nth}`));
      return await w.endpoint(of, url, { events: ["order.paid"], retry_schedule: [10, 10], ...more });
    },
    /** Of each attempt the response's body, or why there is none. */
    bodies: async (id: EndpointId, token?: string): Promise<string[]> =>
      (await shown(id, token)).map((one) => one.response?.body ?? one.response_missing.reason),
    rows: (id: EndpointId): Promise<Json[]> =>
      Array.fromAsync(w.store.list({ prefix: attemptKeys.exchangesOf(id) })),
  };
}
