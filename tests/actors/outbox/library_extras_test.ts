/** The outbox in Deno KV takes an event's headers and versions. */
import assert from "node:assert/strict";
import { makeOutbox } from "../../../mod.ts";
import { type Json, withApi, world } from "../../routes/api/support.ts";

Deno.test(
  "library: headers and versions are committed with their event, and invalid ones append nothing",
  withApi(async (api) => {
    const { platform: key, p: { tenant } } = await world(api),
      type = "order.paid",
      headers = { "X-Shop": "7" };
    const call = async (method: string, path: string, body?: object): Promise<Json> =>
      (await api.call(method, path, { key, body })).body;
    await call("PUT", "/v1/payload-versions", { versions: ["v1", "v2"] });
    await call("PUT", `/v1/event-types/${type}`, { schemas: { v1: { type: "array" } } });
    const outbox = makeOutbox(api.kv),
      operation = api.kv.atomic(),
      event = { tenant, owner: "o", type, data: {} };
    const refused: [object, RegExp][] = [
      [{ headers: { Host: "a" } }, /headers.Host/],
      [{ headers: { a: 1 } }, /headers.a/],
      [{ versions: { v0: [] } }, /versions.v0/],
      [{ versions: { v1: {} } }, /versions.v1/],
      [{ versions: { v1: undefined } }, /versions.v1/],
      [{ versions: { v1: [1n] } }, /versions/],
      [{ versions: { v1: ["x".repeat(524_288)] } }, /versions/],
    ];
    for (const [extras, message] of refused) {
      await assert.rejects(outbox.append(operation, { ...event, ...extras }), {
        name: "OutboxError",
        message,
      });
    }
    const { id, sequence } = await outbox.append(operation, {
      ...event,
      headers,
      versions: { v1: new Set([1]) },
    });
    assert.deepEqual([sequence, (await outbox.commit(operation)).ok], [1, true]);
    assert.deepEqual((await call("GET", `/v1/events/${id}/trace`)).event.headers, headers);
    assert.deepEqual((await call("GET", `/v1/events/${id}/versions/v1`)).data, [1]);
  }),
);
