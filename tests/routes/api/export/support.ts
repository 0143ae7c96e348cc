/** A tenant with events and a failed attempt for each. */
import assert from "node:assert/strict";
import { ulidOfEventId } from "../../../../lib/ids.ts";
import type { AttemptRow } from "../../../../lib/store/rows/attempts.ts";
import { type Api, type Json, URL_OK } from "../support.ts";
import { indexedAttemptWrites } from "../../../../actors/delivery/attempts/failure_index.ts";

/** Every second attempt has failed, the newest one among them. */
export async function withAttempts(api: Api, key: string, tenant: string, owners: readonly string[]) {
  const { body: endpoint } = await api.call("POST", `/v1/tenants/${tenant}/webhooks`, {
    key,
    body: { url: URL_OK, events: ["*"] },
  });
  await api.call("PUT", `/v1/tenants/${tenant}/event-types/order.paid`, { key, body: { schema: true } });
  for (const [i, owner] of owners.entries()) {
    api.now += 1_000;
    const sent = await api.call("POST", "/v1/events", {
      key,
      body: { tenant, type: "order.paid", owner, data: { i } },
    });
    assert.ok(sent.status < 300, sent.text);
    const hasFailed = (owners.length - i) % 2 === 1, id = (sent.body.event ?? sent.body).id;
    const row = {
      ...{
        id: api.services.ids.next("delivery"),
        event: ulidOfEventId(id),
        event_id: id,
        event_type: "order.paid",
      },
      ...{
        tenant_id: tenant,
        attempt: 1,
        first_attempt: 1,
        duration_ms: 5,
        next_attempt_at: null,
        created_at: api.now,
      },
      ...hasFailed
        ? { status: "failed", http_status: 502, error: "status_5xx" }
        : { status: "succeeded", http_status: 204, error: null },
    } as AttemptRow;
    await api.services.committer.commit({
      checks: [],
      writes: indexedAttemptWrites(endpoint.id, null, row),
    });
  }
  return endpoint.id as string;
}

export const orders = (count: number): string[] => Array.from({ length: count }, (_, i) => `order-${i}`);

export const jsonLines = (text: string): Json[] =>
  text.split("\n").slice(0, -1).map((line) => JSON.parse(line));
