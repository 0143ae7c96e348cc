/** The outbox in Deno KV takes an event's headers and versions. */
import assert from "node:assert/strict";
import { makeOutbox } from "../../../mod.ts";
import { type Json, URL_OK, withApi, world } from "../../routes/api/support.ts";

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

Deno.test(
  "library: a missing form is a warning in the result and the log",
  withApi(async (api) => {
    const { platform: key, p: { tenant } } = await world(api),
      type = "order.forgotten",
      versions = ["v1", "v2"];
    const call = async (method: string, path: string, body?: object): Promise<Json> =>
      (await api.call(method, path, { key, body })).body;
    await call("PUT", `/v1/event-types/${type}`, { schemas: { v1: { required: ["total"] } } });
    const { id } = await call("POST", `/v1/tenants/${tenant}/webhooks`, { url: URL_OK, events: [type] });
    await call("PUT", "/v1/payload-versions", { versions });
    const event = { tenant, owner: "o", type, data: {} },
      operation = api.kv.atomic(),
      outbox = makeOutbox(api.kv);
    const logged: string[] = [], { warn } = console;
    console.warn = (line) => logged.push(line);
    const appended = await outbox.append(operation, event).finally(() => console.warn = warn);
    assert.equal(appended.warnings![0]!.path, "versions.v1");
    assert.match(logged.join(), /versions.v1 is missing/);
    await outbox.commit(operation);
    const { endpoints } = await call("GET", `/v1/events/${appended.id}/trace`);
    assert.equal(endpoints.find(({ webhook_id }: Json) => webhook_id === id).missing_form.version, "v1");
  }),
);
