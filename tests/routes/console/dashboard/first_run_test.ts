/** From an empty service to its first figures. */
import assert from "node:assert/strict";
import { SEND_CODE } from "../../../../routes/console/pages/dashboard/send_code.ts";
import { URL_OK, withApi, world } from "../../api/support.ts";
import { eventually } from "../../../support/within.ts";
import { record } from "../charts/support.ts";
import { incidentsOn } from "../incidents.ts";
import { signedIn, Visitor } from "../support.ts";

const HOME = "/console/platform";

Deno.test(
  "checklist: each step is done once it is stored, and the first attempts bring the figures",
  withApi(async (api) => {
    const key = (await api.key()).secret, visitor = await signedIn(api, key);
    const call = async (method, path, body) => (await api.call(method, `/v1${path}`, { key, body })).body;
    const steps = (expected) =>
      eventually(
        `the steps are ${expected}`,
        async () =>
          Array.from((await visitor.get(HOME)).text.matchAll(/data-done="(.)/g), ([, done]) => done).join(
            "",
          ) === expected,
      );
    await steps("fffff");
    for (const [, href] of /<main.*/s.exec((await visitor.get(HOME)).text)![0].matchAll(/href="([^"]+)"/g)) {
      assert.equal((await visitor.get(href)).status, 200, href);
    }
    await api.key({ name: "Backend" });
    await steps("tffff");
    await call("PUT", "/event-types/ticket.sold", { schema: { required: ["seat"] }, example: { seat: 7 } });
    await steps("ttfff");
    await call("PUT", "/tenants/odeon", { name: "Odeon" });
    const endpoint = await call("POST", "/tenants/odeon/webhooks", {
      url: URL_OK,
      events: ["webhook.disabled"],
    });
    await steps("tttff");
    const event = JSON.parse(
      /-d &#39;(.*?)&#39;/.exec((await visitor.get(HOME)).text)![1].replaceAll("&quot;", '"'),
    );
    assert.deepEqual(event, { tenant: "odeon", type: "ticket.sold", data: { seat: 7 } });
    await call("POST", "/events", event);
    await steps("ttttf");
    await call("PUT", "/branding", { name: "Tickets", embed_origins: ["https://app.example.com"] });
    await steps("ttttt");

    await record(
      api.services,
      ["succeeded", "succeeded", "succeeded", "failed"].map((kind) => ({ endpoint, at: api.now, kind })),
    );
    await steps("");
    const { figures, text } = await incidentsOn(visitor, HOME);
    assert.equal(figures.delivered, "– Not counted yet");
    assert.match(text, /3 delivered, 1 failed attempt/);
  }),
);

Deno.test("checklist: quotes and JSON's words stay text in each language", () => {
  const code = (name) =>
    SEND_CODE.get(name)({
      url: "https://example.com",
      tenant: "o'neil",
      type: "a.b",
      data: '{"true":[null,false]}',
    });
  assert.ok(code("curl").includes(`"o'\\''neil"`));
  assert.ok(code("SQL").includes("'o''neil'"));
  assert.ok(code("Python").endsWith('{"true":[None,False]})'));
});

Deno.test(
  "dashboard: rejected events are an incident for an hour, from the second one, for those who may see them",
  withApi(async (api) => {
    const { platform: key, lone, p } = await world(api), operator = await signedIn(api, key);
    const reject = () =>
      api.call("POST", "/v1/events", { key, body: { tenant: lone, type: "no.such", data: {} } });
    const states = async (visitor, path = HOME) => {
      api.now += 20_000;
      return (await incidentsOn(visitor, path)).rows.map(({ status, events }) => [status, events]);
    };
    await reject();
    assert.deepEqual(await states(operator), []);
    await reject();
    assert.deepEqual(await states(operator), [["rejected", 2]]);
    assert.deepEqual(await states(operator, `/console/${p.tenant}`), []);
    assert.deepEqual(
      await states(await signedIn(api, (await api.key({ permissions: ["webhooks:read"] })).secret)),
      [],
    );
    const customer = new Visitor(api);
    await customer.enter(
      (await api.call("POST", `/v1/tenants/${lone}/portal-links`, { key, body: { mode: "manage" } })).body
        .url,
    );
    assert.doesNotMatch((await customer.get(`/console/${lone}/endpoints`)).text, /data-incident/);
    api.now += 3_600_000;
    assert.deepEqual(await states(operator), []);
  }),
);
