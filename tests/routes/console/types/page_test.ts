/** The list of event types and a type's page. */
import assert from "node:assert/strict";
import { URL_OK, withApi, world } from "../../api/support.ts";
import { signedIn } from "../support.ts";

Deno.test(
  "event types: search, fields as text, the raw schema, and a count only where it is complete",
  withApi(async (api) => {
    const { platform: key, p } = await world(api), visitor = await signedIn(api, key);
    const schema = '{"properties":{"<i>":{"description":"<i>","maximum":12345678901234567890}}}';
    await api.call("PUT", "/v1/event-types/lot%2Fsold", {
      key,
      body: `{"description":"Hammer fell.","schema":${schema}}`,
    });
    await api.call("POST", `/v1/tenants/${p.tenant}/webhooks`, {
      key,
      body: { url: URL_OK, events: ["lot/*"] },
    });
    const page = async (scope: string, rest: string): Promise<string> =>
      (await visitor.get(`/console/${scope}/event-types${rest}`)).text;
    const list = await page(p.tenant, "?q=HAMMER");
    assert.deepEqual(list.match(/(?<=title=")[^"]+(?=" data-item)/g), ["lot/sold"]);
    assert.deepEqual([list.includes('data-field="&lt;i&gt;"'), list.includes("<i>")], [true, false]);
    assert.equal(await page(p.tenant, "/view/lot%2Fsold?download=schema"), schema);
    for (const [scope, count] of [[p.tenant, "1"], [p.id], ["platform"]]) {
      assert.equal(
        /id="subscribers".*class="count">(\d+)/s.exec(await page(scope!, "/view/lot%2Fsold"))?.[1],
        count,
      );
    }
  }),
);
