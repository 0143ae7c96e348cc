/** Events that code skips, and outputs that an older release would misread. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { health } from "../../../support/rows.ts";
import { returning, scene } from "./support.ts";

const SKIPS_FIRST = returning("{ body: event.data.n, cancel: !event.data.n }");

Deno.test(
  "Q1: a skipped event is not sent, is no failure, and its owner goes on",
  scene(async ({ w, tenant, id, base, call, set, bodies }) => {
    await call("PATCH", base, { ordering: "owner", on_dead: "stop" });
    await set(SKIPS_FIRST);
    const [first] = await w.done(w.append(tenant, 3));
    await w.advance(1_000);
    assert.deepEqual(bodies(), ["1", "2"]);
    assert.equal((await health(w, id))?.last_failure_at, null);
    const { data } = await call("GET", `${base}/deliveries?status=skipped`);
    assert.deepEqual(data.map((one: Record<string, unknown>) => [one.event_id, one.error]), [[
      first!.id,
      null,
    ]]);
    const { endpoints: [traced] } = await call("GET", `/v1/events/${first!.id}/trace`);
    assert.deepEqual([traced.state, traced.next, traced.holds_up], ["skipped", null, false]);
  }),
);

Deno.test(
  "O3: no recovery sends a skipped event, and a replay does once the code is changed or removed",
  scene(async ({ w, tenant, base, path, call, set, bodies }) => {
    await set(SKIPS_FIRST);
    await call("PATCH", base, { enabled: false });
    const [first, , other] = await w.done(w.append(tenant, [{ data: {} }, { data: { n: 1 } }, { data: {} }]));
    await call("PATCH", base, { enabled: true });
    const recover = async () => {
      const { id } = await call("POST", `${base}/recoveries`, { what: ["missed", "dead", "failing"] });
      await w.advance(10_000);
      const { state, delivered, failed } = await call("GET", `${base}/recoveries/${id}`);
      return [state, delivered, failed];
    };
    assert.deepEqual([await recover(), await recover()], [["done", 1, 0], ["done", 0, 0]]);
    const replay = async (id: string, next?: object) => {
      await call("POST", `${base}/replay`, next ?? { event_ids: [id] });
      await w.advance(MINUTE_MS);
      const { data } = await call("GET", `${base}/deliveries?event_id=${id}`);
      return data.map(({ status }: { status: string }) => status).join();
    };
    assert.equal(await replay(first!.id), "skipped,skipped");
    await set(returning("{ body: 'new' }"));
    assert.equal(await replay(first!.id), "succeeded,skipped,skipped");
    await set(SKIPS_FIRST);
    assert.equal(await replay(first!.id), "succeeded,succeeded,skipped,skipped", "an output stays");
    await call("DELETE", path);
    const [since, until] = [w.now() - 60 * MINUTE_MS, w.now()].map((at) => new Date(at).toISOString());
    assert.equal(await replay(other!.id, { since, until, status: "skipped" }), "succeeded,skipped");
    assert.deepEqual(bodies().map((body) => body.includes(other!.id) || body), ["1", "new", "new", true]);
  }),
);

Deno.test(
  "transformation: a test and a try-out say that the code skips, and the try-out shows its console",
  scene(async ({ base, path, call, set, bodies }) => {
    const code = "export default ({ type }) => { console.log(type); return { cancel: true }; }";
    await set(code);
    assert.equal((await call("POST", `${base}/test`, {})).status, "skipped");
    const { results: [{ output, skipped, error, logs }] } = await call("POST", `${path}/try`, { code });
    assert.deepEqual([output, skipped, error, logs, bodies()], [null, true, null, ["webhook.test"], []]);
  }),
);
