/** Above a tenant, a new endpoint asks whose events it receives, and all customers must be confirmed. */
import assert from "node:assert/strict";
import { URL_OK, withApi, world } from "../../api/support.ts";
import { URLS } from "../../../lib/destinations/chat/support.ts";
import { signedIn } from "../support.ts";
import { withDocs } from "../../docs/with_docs.ts";

Deno.test(
  "new endpoint: all customers' events go to a URL only after a confirmation",
  withApi(async (api) => {
    const { platform, p } = await world(api);
    for (const [key, place] of [[platform, "platform"], [p.key, p.id]] as const) {
      const visitor = await signedIn(api, key);
      const listed = async () => (await api.call("GET", "/v1/webhooks", { key })).body.data;
      for (const [kind, url] of [["webhook", URL_OK], ["slack", URLS.slack]] as const) {
        const path = `/console/${place}/endpoints/new?kind=${kind}`, before = (await listed()).length;
        const first = await visitor.get(path);
        assert.ok(
          !first.text.includes('name="url"') &&
            first.text.includes(`/console/${p.tenant}/endpoints/new?kind=${kind}"`),
        );
        assert.match(
          (await visitor.get(`${path}&all_customers`)).text,
          /will receive the events of every customer/,
        );
        for (const unconfirmed of [{}, { all_customers: "" }] as Record<string, string>[]) {
          const refused = await visitor.post(`${path}&all_customers=confirmed`, {
            url,
            all: "1",
            ...unconfirmed,
          });
          assert.equal(refused.status, 400);
          assert.ok(
            refused.text.includes("confirm this, or choose one customer") && refused.text.includes(url),
          );
        }
        assert.equal((await listed()).length, before);
        await visitor.post(path, { url, all: "1", all_customers: "confirmed" });
        assert.equal((await listed()).length, before + 1);
      }
    }
  }),
);

Deno.test(
  "new endpoint: the tenant is found among many, and only within the key's reach",
  withApi(async (api) => {
    const { p, q } = await world(api);
    for (let i = 0; i < 22; i++) await api.tenant(p.key, `shop-${i}`);
    const visitor = await signedIn(api, p.key);
    const offered = async (words: string) =>
      (await visitor.get(`/console/${p.id}/endpoints/new?q=${words}`)).text.match(
        /ten_\w+(?=\/endpoints\/new")/g,
      ) ?? [];
    assert.equal((await offered("")).length, 20);
    for (const words of ["PP-one", p.tenant]) assert.deepEqual(await offered(words), [p.tenant]);
    for (const words of ["qq-one", q.tenant]) assert.deepEqual(await offered(words), []);
  }),
);

Deno.test(
  "new endpoint: without tenants the page says so",
  withApi(async (api) => {
    const visitor = await signedIn(api, (await api.key()).secret);
    assert.match((await visitor.get("/console/platform/endpoints/new")).text, /No tenants yet/);
  }),
);

Deno.test(
  "an endpoint for all customers is marked in lists and on its page",
  withApi(async (api) => {
    const { platform, p } = await world(api), body = { url: URL_OK, events: ["*"] };
    const create = async (key: string) => (await api.call("POST", "/v1/webhooks", { key, body })).body.id;
    const ids = [await create(platform), await create(p.key)], visitor = await signedIn(api, platform);
    for (const [i, mark] of ["All customers", "All of a partner"].entries()) {
      for (const path of ["platform/endpoints", `endpoints/${ids[i]}`, "find?q=hooks"]) {
        assert.ok((await visitor.get(`/console/${path}`)).text.includes(`</svg>${mark}`), path);
      }
    }
  }),
);

Deno.test(
  "API reference: a customer's endpoint comes before the one for all customers",
  withDocs(async (api) => {
    const { text } = await api.call("GET", "/docs/api/webhooks");
    assert.equal(/<h2 id="(\w+)"/.exec(text)![1], "post_tenants_by_tenant_id_webhooks");
  }),
);
