/** A caller is told of every event that its request caused. */
import assert from "node:assert/strict";
import { type EventKey, idOfKey } from "../../../lib/ids.ts";
import { eventRowOf } from "../../../lib/store/events/event_row.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { mailRoutes } from "../../../routes/mail/all.ts";
import { type Api, type Json, withApi } from "./support.ts";
import { goodRequest, nameOf, type Things } from "./things.ts";
import { withThings } from "./with_things.ts";
import { sized } from "../../support/sizes.ts";

/** Requests that cause more than the good one of their row. */
const MORE: [row: string, body: (ids: Things["ids"]) => Json][] = [
  ["PATCH /v1/tenants/{tenant_id}", () => ({ policy: { webhook_text_bytes: 1 } })],
  ["POST /v1/erasure-requests", ({ tenant_id, identity_id }) => ({
    tenant_id,
    scope: "identity",
    identity_id,
    reason: "asked",
  })],
];

async function eventsOf({ kv }: Api): Promise<Map<string, string>> {
  const rows = await Array.fromAsync(kv.list({ prefix: eventKeys.events() }));
  return new Map(rows.map(({ key: [, part], value }) => {
    const key = part as EventKey, row = eventRowOf(key, value)!;
    return [row.id ?? idOfKey(key), row.type];
  }));
}

Deno.test("whatever a request causes, its answer names each event", async () => {
  const caused = new Set<string>();
  const ask = (name: string, bodyOf?: (ids: Things["ids"]) => Json) =>
    withThings(async (api, { ids, keys: { platform } }) => {
      const key = platform!;
      const { first, method, path, body } = await goodRequest(
        api.rows.find((row) => nameOf(row) === name)!,
        ids,
      );
      if (first !== undefined) await api.call(...first, { key });
      const before = await eventsOf(api);
      const answer = await api.call(method, path, { key, body: bodyOf?.(ids) ?? body });
      assert.ok(answer.status < 300, `${name}: ${answer.text}`);
      for (const [id, type] of await eventsOf(api)) {
        if (before.has(id)) continue;
        caused.add(type);
        assert.ok(answer.text.includes(`"${id}"`), `${name} does not tell of ${type}: ${answer.text}`);
      }
    });
  const rows: string[] = [];
  await withApi((api) => {
    // Most routes that cause events are those of mail.
    rows.push(
      ...sized<Api["rows"]>(mailRoutes, api.rows).filter(({ method }) => method !== "GET").map(nameOf),
    );
    return Promise.resolve();
  })();
  for (const name of rows) await ask(name);
  for (const [name, body] of MORE) await ask(name, body);
  assert.ok(caused.has("tenant.policy_updated") && caused.has("identity.deleted"), [...caused].join());
  assert.ok(caused.size > 20, [...caused].join());
});
