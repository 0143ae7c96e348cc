/** What the log says of attempts and of faults: which event, which endpoint, how it ended. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { attempts, changeEvent } from "../../support/rows.ts";
import type { Line } from "../../support/isolate.ts";
import { type World, world } from "../../support/world.ts";

const URL = "https://hooks.example.com/in?token=secret";

const linesOf = (w: World, event: string): Omit<Line, "time" | "event">[] =>
  w.first.lines.filter((line) => line.event === event).map(({ time: _, event: __, ...fields }) => fields);

Deno.test("log: each attempt has one line at info, with event, endpoint, attempt, result, status and duration", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id: endpoint_id } = await w.endpoint(tenant, URL);
    w.net.at(URL, (_, nth) => w.later(120, nth === 1 ? 503 : 204));
    const [event] = await w.append(tenant);
    await w.advance(MINUTE_MS);
    w.net.at(URL, "hang");
    const [lost] = await w.append(tenant);
    await w.advance(16 * SECOND_MS);
    await changeEvent(w.store, lost!.key, { body: null });
    await w.advance(MINUTE_MS);
    const of = { level: "info", endpoint_id };
    assert.deepEqual(linesOf(w, "webhook_attempt"), [
      { ...of, event_id: event!.id, attempt: 1, result: "status_5xx", status: 503, ms: 120 },
      { ...of, event_id: event!.id, attempt: 2, result: "succeeded", status: 204, ms: 120 },
      { ...of, event_id: lost!.id, attempt: 1, result: "timeout", ms: 15_000 },
      { ...of, event_id: lost!.id, attempt: 2, result: "event_unavailable", ms: 0 },
    ]);
  }));

Deno.test("log: an attempt at a disabled endpoint and a test have their lines", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id: endpoint_id } = await w.endpoint(tenant, URL);
    w.net.at(URL, 500);
    const [event] = await w.append(tenant);
    await w.settle();
    await w.done(updateEndpoint(w.first.system, endpoint_id, { enabled: false }, null));
    await w.jump(MINUTE_MS);
    w.net.at(URL, 204);
    const { row } = await w.done(w.first.system.deliveries.test(endpoint_id));
    const of = { level: "info", endpoint_id };
    assert.deepEqual(linesOf(w, "webhook_attempt").slice(1), [
      { ...of, event_id: event!.id, attempt: 2, result: "endpoint_disabled", ms: 0 },
      { ...of, event_id: row.event_id, attempt: 1, result: "succeeded", status: 204, ms: 0, kind: "test" },
    ]);
  }));

Deno.test("log: of the successes, so many a second have a line; the next line says how many have none", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL, { catch_up: false });
    const results = () =>
      linesOf(w, "webhook_attempt").map(({ result, left_out }) => [result, ...left_out ? [left_out] : []]);
    await w.append(tenant, 10);
    await w.settle();
    assert.deepEqual(results(), [["succeeded"], ["succeeded"]]);
    w.net.at(URL, 500);
    await w.append(tenant, 4);
    await w.settle();
    const failed = [["status_5xx", 8], ["status_5xx"], ["status_5xx"], ["status_5xx"]];
    assert.deepEqual(results().slice(2), failed, "every failure has one");
    w.net.at(URL, 200);
    await w.done(w.first.system.deliveries.test(id));
    await w.advance(MINUTE_MS);
    assert.deepEqual(results()[6], ["succeeded"], "so has a test");
    assert.equal((await attempts(w, id)).length, 19);
    assert.ok(results().length >= 9, "and in the next second there are lines again");
  }, { successesLogged: 2 }));

Deno.test("log: what does not open of an endpoint, a secret or its headers, is told with the endpoint's id", async () => {
  for (const column of ["secret_enc", "headers_enc"] as const) {
    await world(async (w) => {
      w.expected.add("secret");
      const tenant = await w.tenant();
      const row = await w.endpoint(tenant, URL, { headers: { "x-token": "1" } });
      const sealed = row[column]!.slice(0, -4) + "AAAA";
      await w.store.set(endpointKeys.endpoint(row.id), { ...row, [column]: sealed } satisfies EndpointRow);
      await w.append(tenant);
      await w.settle();
      assert.deepEqual(linesOf(w, "pipeline_fault"), [
        { level: "error", stage: "secret", error: "Error", endpoint_id: row.id },
      ]);
      assert.equal(linesOf(w, "webhook_attempt")[0]!.result, "secret_unavailable");
    });
  }
});

Deno.test("log: a fault names the event or the endpoint that it is about", () =>
  world(async (w) => {
    w.expected.add("open").add("deliver").add("record");
    const tenant = await w.tenant(), { id: endpoint_id } = await w.endpoint(tenant, URL);
    const { kv } = w.first;
    kv.beforeCommit = (written) => {
      if (written.some(([family]) => family === "attempt")) throw new TypeError("not this one");
    };
    const [event] = await w.append(tenant);
    await w.settle();
    kv.beforeCommit = null;
    assert.deepEqual(linesOf(w, "pipeline_fault"), [
      { level: "error", stage: "record", error: "TypeError", event_key: event!.key },
    ]);
    w.first.lines.length = 0;
    w.net.at(URL, 500);
    await w.advance(2 * MINUTE_MS);
    kv.beforeRead = ([family]) => {
      if (family === "ev") throw new TypeError("nor this one");
    };
    await w.advance(5 * MINUTE_MS);
    kv.beforeRead = null;
    const [fault] = linesOf(w, "pipeline_fault");
    assert.deepEqual(fault, {
      level: "error",
      stage: "open",
      error: "TypeError",
      endpoint_id,
      event_id: event!.id,
    });
  }));

Deno.test("log: a fault that is charged to nobody (D4) names the delivery that it held up", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id: endpoint_id } = await w.endpoint(tenant, URL);
    w.net.name("hooks.example.com", () => {
      throw new Error("no resolver answers");
    });
    const [event] = await w.append(tenant);
    await w.settle();
    assert.deepEqual(linesOf(w, "delivery_fault"), [
      { level: "error", reason: "dns_unreachable", endpoint_id, event_id: event!.id },
    ]);
    assert.deepEqual(linesOf(w, "webhook_attempt"), [], "no attempt is used");
  }));
