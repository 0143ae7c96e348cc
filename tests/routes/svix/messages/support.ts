/** What the tests of sending messages share. */
import type { EventKey } from "../../../../lib/ids.ts";
import { loadEvent, type StoredEvent } from "../../../../lib/store/events/event_store.ts";
import type { Answer, ApiOptions } from "../../api/support.ts";
import { type SvixApi, withSvixApi } from "../support/api.ts";

export const MESSAGE = { eventType: "order.paid", payload: { n: 1 } };

export const send = (api: SvixApi, fields: object = {}, app = "acme"): Promise<Answer> =>
  api.svix("POST", `/app/${app}/msg`, { ...MESSAGE, ...fields });

/** A POST under an idempotency key. */
export const keyed = (
  api: SvixApi,
  key: string,
  path: string,
  body: unknown,
  token = api.token,
): Promise<Answer> =>
  api.call("POST", `/api/v1${path}`, { key: token, body, headers: { "idempotency-key": key } });

export const storedEvent = async (api: SvixApi, id: string): Promise<StoredEvent> =>
  (await loadEvent(api.services.kv, id.slice(-26) as EventKey))!;

export const rowsOf = (api: SvixApi, family: string): Promise<Deno.KvEntry<unknown>[]> =>
  Array.fromAsync(api.kv.list({ prefix: [family] }));

/** Events that were sent as messages. */
export async function messageCount(api: SvixApi): Promise<number> {
  const events = await Promise.all(
    (await rowsOf(api, "ev")).map(({ key }) => storedEvent(api, key[1] as string)),
  );
  return events.filter(({ id }) => id.startsWith("msg_")).length;
}

/** Runs `test` with a second instance on the same store, which takes the first one's token. */
export const withSecondInstance = (
  api: SvixApi,
  test: (second: SvixApi) => Promise<void>,
  options: ApiOptions = {},
): Promise<void> =>
  withSvixApi((second) =>
    test(Object.assign(second, {
      token: api.token,
      svix: (method: string, path: string, body?: unknown) =>
        second.call(method, `/api/v1${path}`, { key: api.token, body }),
    })), { wrap: () => api.kv, seed: 99, ...options })();
