/** What a tenant's policy says about its own endpoints: their defaults, the service's events, and their rate. */
import assert from "node:assert/strict";
import { SECOND_MS } from "../../../../lib/limits.ts";
import type { Json } from "../../../routes/api/support.ts";
import { endpointRow } from "../../../support/rows.ts";
import { rest } from "../../../support/within.ts";
import { OTHER, scene, URL } from "./support.ts";

const PARTNER = "https://partner.example.com/in", PLATFORM = "https://platform.example.com/in";
const formatOf = ({ body, svix_headers }: Json): unknown[] => [body, svix_headers];

Deno.test(
  "endpoint_defaults: a new endpoint gets them from the API and the portal, unless it is given its own",
  scene(async ({ tenant, call, create, portal }) => {
    const { id } = await create(), read = async () => formatOf(await call("GET", `/v1/webhooks/${id}`));
    assert.deepEqual(await read(), ["data", true]);
    assert.deepEqual(formatOf(await create({ body: "envelope" })), ["envelope", true]);
    assert.deepEqual(formatOf(await create({ svix_headers: false })), ["data", false]);
    assert.deepEqual(formatOf(await create({ integration: "slack" })), ["envelope", false]);

    const visitor = await portal(), home = `/console/${tenant.id}`, base = `/console/endpoints/${id}`;
    assert.match(
      (await visitor.get(`${base}/settings/request`)).text,
      /value="data" selected.*value="true" selected/s,
    );
    await visitor.post(`${home}/endpoints/new`, { url: OTHER, all: "1" });
    const [newest] = (await call("GET", `/v1/tenants/${tenant.id}/webhooks`)).data;
    assert.deepEqual([newest.url, ...formatOf(newest)], [OTHER, "data", true]);
    const start = `${home}/verify?endpoint=${id}`;
    assert.match((await visitor.get(start)).text, /webhook-event-type/);
    await visitor.post(`${base}/settings/request`, { body: "envelope", svix_headers: "false" });
    assert.deepEqual(await read(), ["envelope", false]);
    assert.doesNotMatch((await visitor.get(start)).text, /webhook-event-type/);
    const { text } = await visitor.post(start, { listen: "1" });
    assert.match(text, /pylota listen .* --body envelope --svix-headers off/);
  }, { endpoint_defaults: { body: "data", svix_headers: true } }),
);

Deno.test(
  "endpoint_events: the service's own events reach the partner and the platform, and not the tenant",
  scene(async ({ w, partner, tenant, call, create, setPolicy, bodies, portal }) => {
    const { id } = await create({ filter: { n: { $exists: false } } }), off = await create({ url: OTHER });
    await w.endpoint(partner, PARTNER);
    await w.endpoint(null, PLATFORM);
    const listen = `/v1/listen?tenant_id=${tenant.id}`, { after } = await call("GET", listen);
    const visitor = await portal(), pages = ["endpoints/new", "event-types", `../endpoints/${id}/test`];
    const offered = () =>
      Promise.all(pages.map(async (page) => {
        const { text } = await visitor.get(`/console/${tenant.id}/${page}`);
        return /endpoint\.failing|tenant\.policy_updated/.test(text);
      }));
    assert.deepEqual(await offered(), [true, true, true]);

    await setPolicy({ endpoint_events: false });
    await call("PATCH", `/v1/webhooks/${off.id}`, { enabled: false });
    await setPolicy({ keep_answers: false });
    const types = (url: string): string[] => bodies(url).map((body) => JSON.parse(body).type);
    const all = ["tenant.policy_updated", "endpoint.disabled", "tenant.policy_updated"];
    assert.deepEqual([types(URL), types(PARTNER), types(PLATFORM)], [[], all, all]);
    assert.deepEqual(await offered(), [false, false, false]);
    assert.equal((await call("GET", `/v1/webhooks/${off.id}`)).backlog.missed, 0, "T1");
    const event_ids = w.net.to(PARTNER).map(({ id }) => id);
    assert.equal((await call("POST", `/v1/webhooks/${id}/replay`, { event_ids })).queued, 0);
    const traced = async (): Promise<unknown[]> => {
      const { endpoints } = await call("GET", `/v1/events/${event_ids[1]}/trace`);
      const { state, rule } = endpoints.find(({ webhook_id }: Json) => webhook_id === id);
      return [state, rule];
    };
    assert.deepEqual(await traced(), ["not_matched", "tenant_policy"]);

    await w.append(tenant, [{ type: "endpoint.failing", data: {} }]);
    await w.advance(100);
    assert.deepEqual(types(URL), ["endpoint.failing"], "the application's own type of that name");
    const { requests } = await call("GET", `${listen}&after=${encodeURIComponent(after)}`);
    assert.deepEqual(requests.map(({ type }: Json) => type), ["endpoint.failing"]);

    await setPolicy({ endpoint_events: true });
    assert.equal(types(URL).at(-1), "tenant.policy_updated");
    assert.deepEqual(await traced(), ["not_matched", "changed_since"]);
  }),
);

Deno.test(
  "endpoint_events: the event that announces a change of it is matched by the new policy, however slow its commit",
  scene(async ({ w, create, send, setPolicy, bodies }) => {
    await create();
    await send(); // the endpoint is in the cache now
    w.first.kv.beforeCommit = () => rest(() => w.first.kv.busy > 1); // every read ends before the commit
    const types = (): string[] => bodies().map((body) => JSON.parse(body).type);
    await setPolicy({ endpoint_events: false });
    assert.deepEqual(types(), ["order.paid"]);
    await send();
    await setPolicy({ endpoint_events: true });
    assert.deepEqual(types(), ["order.paid", "order.paid", "tenant.policy_updated"]);
  }),
);

Deno.test(
  "endpoint_max_per_second: every instance obeys it where the endpoint has no rate, and a change frees what waits",
  scene(async ({ w, tenant, create, setPolicy, bodies }) => {
    const second = await w.isolate(), events = ["order.paid"];
    await create({ events });
    await create({ events, url: OTHER, max_per_second: 100 });
    await w.append(tenant, 1, "a", second);
    await w.settle(); // it has the endpoints in its cache now, and this event uses no request slot
    await setPolicy({ endpoint_max_per_second: 0.01 });
    await w.append(tenant, 6, "a", second);
    await w.advance(5 * SECOND_MS);
    assert.deepEqual([bodies().length, bodies(OTHER).length], [2, 7]);
    await setPolicy({ endpoint_max_per_second: null });
    await w.advance(2 * SECOND_MS);
    assert.equal(bodies().length, 7);
  }),
);

Deno.test(
  "endpoint_max_per_second: it is shown as the tenant's, and no change of the endpoint stores it",
  scene(async ({ w, tenant, call, create, portal }) => {
    const made = await create(), base = `/console/endpoints/${made.id}`, visitor = await portal();
    const [listed] = (await call("GET", `/v1/tenants/${tenant.id}/webhooks`)).data;
    for (
      const shown of [made, listed, await call("PATCH", `/v1/webhooks/${made.id}`, { description: "a" })]
    ) {
      assert.deepEqual([shown.max_per_second, shown.effective_max_per_second], [null, 0.5]);
    }
    const { text } = await visitor.get(`${base}/settings/delivery`);
    assert.match(text, /placeholder="30 a minute \(default\)"/);
    assert.match(text, /name="max_per_second"[^>]* value=""/);
    assert.equal((await endpointRow(w, made.id)).max_per_second, null);
  }, { endpoint_max_per_second: 0.5 }),
);
