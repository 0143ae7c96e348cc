/** The half of /docs that an application's customers read. */
import assert from "node:assert/strict";
import { FRAMEWORKS } from "../../../clients/receiver_code.ts";
import { ENDPOINT_CACHE_MS } from "../../../lib/store/rows/endpoints.ts";
import { type Api, type Json, withApi } from "../api/support.ts";

const HOSTILE = "A parcel | is *on* its way. <script>alert(1)</script>\n\n## `x` [y](javascript:z)";

async function shown(api: Api, path: string): Promise<string> {
  api.now += ENDPOINT_CACHE_MS + 1;
  const { status, text } = await api.call("GET", path);
  assert.equal(status, 200, path);
  return text;
}

Deno.test(
  "docs: who receives reads the application's name and the types of all its customers",
  withApi(async (api) => {
    const key = (await api.key()).secret;
    const put = async (path: string, body: Json, by = key) => {
      const answer = await api.call("PUT", path, { key: by, body });
      assert.ok(answer.status < 300, answer.text);
    };
    const type = (description: string) => ({
      description,
      schema: { type: "object", properties: { order_id: { type: "string", description } } },
      example: { order_id: "ord_1" },
    });
    await put("/v1/event-types/parcel.sent", type(HOSTILE));
    const before = await shown(api, "/docs/receive");
    assert.match(before, /an application sends a signed/);
    assert.equal((await api.call("GET", "/docs/event-types")).status, 404, "nobody has set a name");

    await put("/v1/branding", { name: "Northwind & Sons" });
    const partner = await api.call("POST", "/v1/partners", { key, body: { name: "P" } });
    const partnerKey = (await api.key({ level: "partner", partner_id: partner.body.id })).secret;
    await put("/v1/event-types/secret.plan", type("A partner's."), partnerKey);

    const start = await shown(api, "/docs/receive");
    assert.match(start, /<a class="brand" href="\/docs\/receive">Northwind &amp; Sons webhooks<\/a>/);
    const code = start.replace(/<\/?span[^>]*>/g, ""); // without the syntax highlighting
    assert.match(code, /process\.env\.NORTHWIND_SONS_WEBHOOK_SECRET/);
    assert.match(code, /event\.type === &quot;parcel\.sent&quot;/);
    for (const { title } of FRAMEWORKS) assert.ok(start.includes(`>${title}</label>`), title);
    assert.doesNotMatch(start, /href="\/docs\/operate\//, "what customers need, and no more");

    const types = await shown(api, "/docs/event-types");
    assert.match(types, /<h2 id="event-parcel\.sent">/);
    assert.doesNotMatch(types, /secret\.plan|<script>alert|href="javascript|<h2 id="x"|<em>/);
    assert.match(types, /A parcel \| is \*on\* its way\. &lt;script&gt;alert\(1\)&lt;\/script&gt; ## `x`/);

    for (const half of ["build", "receive"]) {
      const results = await shown(api, `/docs/search?q=parcel+alert&half=${half}`);
      assert.match(results, /href="\/docs\/event-types#event-parcel\.sent"/, half);
      assert.match(results, /&lt;script&gt;<mark>alert<\/mark>\(1\)/, "a snippet is escaped");
    }
  }),
);

Deno.test(
  "docs: the receiver's start page links to the challenge, to which its code does not respond",
  withApi(async (api) => {
    const path = /href="([^"#]+)#respond-to-a-challenge"/.exec(await shown(api, "/docs/receive"))?.[1];
    assert.ok(path);
    assert.match(await shown(api, path), /id="respond-to-a-challenge"/);
  }),
);
