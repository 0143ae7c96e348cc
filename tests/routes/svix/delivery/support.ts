/** Helpers for tests of deliveries in the scene of `../history/scene.ts`. */
import { SVIX_POLICY } from "../../../../actors/accounts/tenants/policy.ts";
import type { DialResult } from "../../../../lib/runtime/ports.ts";
import type { Json } from "../../api/support.ts";
import { type Scene, scene } from "../history/scene.ts";
import assert from "node:assert/strict";

export const WAIT_AN_HOUR: DialResult = { kind: "response", status: 429, retryAfter: "3600" };

/** Calls `/v1` a moment later, and lets the pipeline come to rest. */
export async function v1(s: Scene, method: string, path: string, body?: unknown): Promise<Json> {
  await s.w.advance(10);
  const response = await s.api.call(method, `/v1${path}`, { key: s.token, body });
  assert.ok(response.status < 300, response.text);
  await s.w.settle();
  return response.body;
}

export const setPolicy = async (s: Scene, policy: object): Promise<Json> =>
  (await v1(s, "PATCH", `/tenants/${s.tenant.id}`, { policy })).policy;

/** The scene with a tenant of the Svix API. */
export const svixScene = (test: (s: Scene) => Promise<void>): () => Promise<void> =>
  scene(async (s) => {
    await setPolicy(s, SVIX_POLICY);
    await test(s);
  });

export const eventIdOf = (message: string): string => message.replace("msg_0", "evt_");

/** The ids of the messages that a URL has got, in order. */
export const sentTo = (s: Scene, { url }: { url: string }): string[] =>
  s.w.net.to(url).map(({ id }) => id.replace("evt_", "msg_0"));
