/** Creating and editing tenants in the console, and the names in its audit log. */
import assert from "node:assert/strict";
import { actionText } from "../../../../routes/console/pages/audit/actions.ts";
import { URL_OK, withApi, world } from "../../api/support.ts";
import { type Got, signedIn, Visitor } from "../support.ts";
import { errorAt, fill, formOf, submit } from "./support.ts";

const NEW = "/console/tenants/new";
const idOf = ({ location }: Got): string => location!.split("/")[2]!;

Deno.test(
  "console tenants: an empty install creates a tenant once per form, and edits all that the API can",
  withApi(async (api) => {
    const key = (await api.key()).secret, visitor = await signedIn(api, key);
    assert.ok((await visitor.get("/console/tenants")).text.includes(NEW));
    const ids: string[] = [];
    for (const name of ["株式会社", "株式会社"]) {
      const form = await visitor.get(NEW), id = idOf(await submit(visitor, form, { name }));
      assert.equal(idOf(await submit(visitor, form, { name })), id);
      ids.push(id);
    }
    assert.equal((await api.call("GET", "/v1/tenants", { key })).body.data.length, 2);
    const saved = await fill(visitor, `/console/${ids[0]}/settings`, {
      name: "Acme",
      external_id: "org/42",
      "retention.events_days": "7",
      keep_answers: "false",
      storage_quota_bytes: "5000000000",
      events_per_second: "0",
    });
    assert.equal(saved.status, 303);
    const { name, external_id, policy } = (await api.call("GET", `/v1/tenants/${ids[0]}`, { key })).body;
    assert.deepEqual(
      [
        name,
        external_id,
        policy.retention,
        policy.keep_answers,
        policy.storage_quota_bytes,
        policy.events_per_second,
      ],
      ["Acme", "org/42", { events_days: 7 }, false, 5e9, 0],
    );
    const { fields } = formOf(await visitor.get(`/console/${ids[1]}/settings`));
    for (const field of Object.keys(policy).filter((name) => name !== "webhook_text_bytes")) {
      assert.ok(Object.keys(fields).some((name) => name.startsWith(field)), `no field for ${field}`);
    }
    for (const path of [NEW, `/console/${ids[1]}/settings`]) {
      const taken = await fill(visitor, path, { name: "Birch", external_id: "org/42" });
      assert.deepEqual([errorAt(taken, "external_id"), formOf(taken).fields.name], [
        "is already in use",
        "Birch",
      ]);
    }
    assert.match(errorAt(await fill(visitor, NEW, { name: "a", metadata: "{\n x" }), "metadata"), /line 2/);
  }),
);

Deno.test(
  "console tenants: a platform key chooses the partner, a partner key cannot, and a tenant key creates none",
  withApi(async (api) => {
    const { platform, p, q, loneKey } = await world(api);
    const partnerOf = async (got: Got) =>
      (await api.call("GET", `/v1/tenants/${idOf(got)}`, { key: platform })).body.partner_id;
    assert.equal(
      await partnerOf(await fill(await signedIn(api, platform), NEW, { name: "a", partner_id: q.id })),
      q.id,
    );
    const partner = await signedIn(api, p.key);
    assert.equal(await partnerOf(await fill(partner, NEW, { name: "a" })), p.id);
    assert.match((await fill(partner, NEW, { name: "b", partner_id: q.id })).text, /Partner: was not found/);
    assert.equal((await (await signedIn(api, loneKey)).post(NEW, { name: "c" })).status, 404);
  }),
);

Deno.test(
  "console audit: rows name keys, tenants and endpoints, also ended ones, but nothing out of reach",
  withApi(async (api) => {
    const { p, q } = await world(api), { secret: key } = await api.key({ name: "Ops laptop" });
    const deploy = await api.key({ name: "Deploy <bot>", level: "tenant", tenant_id: p.tenant });
    const body = { url: URL_OK, events: ["*"], description: "Billing hook" };
    const { id } =
      (await api.call("POST", `/v1/tenants/${p.tenant}/webhooks`, { key: deploy.secret, body })).body;
    const portal = new Visitor(api), link = { key, body: { mode: "manage" } };
    await portal.enter((await api.call("POST", `/v1/tenants/${p.tenant}/portal-links`, link)).body.url);
    await portal.post(`/console/endpoints/${id}/disable`);
    await api.call("DELETE", `/v1/webhooks/${id}`, { key });
    await api.call("DELETE", `/v1/keys/${deploy.row.id}`, { key });
    await api.call("PUT", `/v1/event-types/${q.tenant}`, { key });
    const rows = async (key: string, scope: string) =>
      (await (await signedIn(api, key)).get(`/console/${scope}/audit`)).text.split(/(?=<tr)/)
        .map((row) => row.replace(/<ul class="changes">.*?<\/ul>/, ""))
        .map((row) => row.replace(/<[^>]+>/g, " ").replace(/\s+/g, " ")).join("\n");
    const all = await rows(key, "platform");
    assert.match(
      all,
      /Endpoint created webhook.created Billing hook Deleted pp-one Deploy &lt;bot&gt; Revoked/,
    );
    assert.match(all, /API key revoked key.revoked Deploy .* Ops laptop/);
    assert.match(all, /Endpoint disabled .* Customer portal/);
    assert.match(all, /Partner created partner.created qq /);
    assert.match(all, new RegExp(`event_type.put ${q.tenant} `));
    const auditor = await api.key({ level: "tenant", tenant_id: p.tenant, permissions: ["audit:read"] });
    const own = await rows(auditor.secret, p.tenant);
    assert.match(own, /API key revoked .* A platform key/);
    assert.doesNotMatch(own, /Ops laptop|Billing hook|qq-one/);
    assert.equal(actionText("webhook.added_in_a_later_release"), "Endpoint added in a later release");
  }),
);
