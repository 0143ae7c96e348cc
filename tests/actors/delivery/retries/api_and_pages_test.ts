/** An endpoint's retry schedule, timeout and success statuses in the API, the portal and the customers' docs. */
import assert from "node:assert/strict";
import { endpointKeys, type EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { type Api, type Json, URL_OK, withApi } from "../../../routes/api/support.ts";
import { Visitor } from "../../../routes/console/support.ts";

async function setUp(api: Api) {
  const key = (await api.key()).secret, tenant = await api.tenant(key, "acme");
  const call = (method: string, path: string, body?: Json) => api.call(method, path, { key, body });
  const { id } = (await call("POST", `/v1/tenants/${tenant}/webhooks`, { url: URL_OK, events: ["*"] })).body;
  return {
    tenant,
    id,
    call,
    patch: (body: Json) => call("PATCH", `/v1/webhooks/${id}`, body),
    stored: async () => (await api.kv.get<EndpointRow>(endpointKeys.endpoint(id))).value!,
  };
}

const NONE = { retry_schedule: null, timeout_seconds: null, success_statuses: null };

Deno.test(
  "API: the settings are kept until they are changed, and the response says what is in force",
  withApi(async (api) => {
    const { patch, stored, call, tenant, id } = await setUp(api);
    const read = (
      body: Json,
    ) => [body.retry_schedule, body.effective_retry_schedule, body.effective_timeout_seconds];
    await patch(NONE);
    assert.deepEqual(
      Object.keys(await stored()).filter((name) => name in NONE),
      [],
      "unused, they are not stored",
    );
    await patch({ retry_schedule: [], timeout_seconds: 30, success_statuses: [302] });
    const { body } = await patch({ description: "other" });
    assert.deepEqual([...read(body), body.success_statuses], [[], [], 30, [302]]);
    await call("POST", `/v1/webhooks/${id}/test`);
    assert.ok(api.dialled.at(-1)!.timeoutMs > 15_000, "a test has the endpoint's timeout");
    assert.deepEqual(read((await patch(NONE)).body), [null, api.services.scheduleOf(), 15]);

    const keep = (events_days: number) =>
      call("PATCH", `/v1/tenants/${tenant}`, { policy: { retention: { events_days } } });
    assert.match((await keep(1)).body.warnings[0].message, /an event stays until its last retry/);
    assert.equal((await keep(7)).body.warnings, undefined);
  }),
);

Deno.test(
  "API: settings out of bounds are refused at their path",
  withApi(async (api) => {
    const { patch } = await setUp(api);
    const cases: [body: Json, refusal: RegExp][] = [
      [{ retry_schedule: "30,60" }, /retry_schedule: must be an array of seconds/],
      [{ retry_schedule: [5, 0] }, /retry_schedule\.1: must be a whole number of seconds from 1/],
      [{ retry_schedule: ["5m"] }, /retry_schedule\.0: must be a whole number/],
      [{ retry_schedule: [86_401] }, /retry_schedule\.0: /],
      [{ retry_schedule: Array(31).fill(1) }, /at most 30 delays/],
      [{ retry_schedule: Array(15).fill(86_400) }, /at most 14 days/],
      [{ timeout_seconds: 0 }, /timeout_seconds: .* from 1 to 30/],
      [{ timeout_seconds: 31 }, /timeout_seconds: .* from 1 to 30/],
      [{ success_statuses: 302 }, /success_statuses: must be an array/],
      [{ success_statuses: [302, 500] }, /success_statuses\.1: .* 5xx/],
      [{ success_statuses: [100] }, /from 200 to 499/],
      ...[401, 407, 408, 410, 429].map((
        status,
      ): [Json, RegExp] => [{ success_statuses: [status] }, /cannot be 4\d\d, which/]),
    ];
    for (const [body, refusal] of cases) {
      assert.match((await patch(body)).body.error?.message ?? "accepted", refusal);
    }
    assert.equal((await patch(NONE)).status, 200, "a form sends every field");
  }),
);

Deno.test(
  "portal and docs: a customer sets the three in the form, and pages show the schedule in force",
  withApi(async (api) => {
    api.services.scheduleOf = (row) => row?.retry_schedule ?? [60, 3_540];
    const { id, call, tenant, stored } = await setUp(api), base = `/console/endpoints/${id}`;
    const visitor = new Visitor(api);
    await visitor.enter(
      (await call("POST", `/v1/tenants/${tenant}/portal-links`, { mode: "manage" })).body.url,
    );
    for (
      const path of [
        `${base}/settings/delivery`,
        "/console/help",
        "/docs/receive",
        "/docs/guides/receive-and-verify",
      ]
    ) {
      assert.match((await visitor.get(path)).text, /3 attempts over 1 hour/, path);
    }
    const form = {
      url: URL_OK,
      all: "1",
      retry_schedule: "30, 1h30m",
      timeout_seconds: "25",
      success_statuses: "302, 409",
    };
    assert.equal((await visitor.post(`${base}/settings/delivery`, form)).status, 303);
    const { retry_schedule, timeout_seconds, success_statuses } = await stored();
    assert.deepEqual([retry_schedule, timeout_seconds, success_statuses], [[30, 5_400], 25, [302, 409]]);
    assert.match(
      (await visitor.get(`${base}/settings/delivery`)).text,
      /In use: 3 attempts.*value="25".*value="302, 409"/s,
    );
    assert.match((await visitor.get(`${base}/settings/delivery`)).text, /value="30s, 1h30m"/);

    const unread = await visitor.post(`${base}/settings/delivery`, { ...form, retry_schedule: "<b>soon" });
    assert.match(unread.text, /Retry schedule: must be delays.*value="&lt;b&gt;soon"/s);
    assert.ok(!unread.text.includes("<b>soon"));
    const reserved = await visitor.post(`${base}/settings/delivery`, { ...form, success_statuses: "410" });
    assert.match(reserved.text, /Success statuses: cannot be 410/);
  }),
);
