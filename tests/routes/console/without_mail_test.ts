/**
 * A platform without mail: a shop. No page of its console shows a mail type or route, whoever
 * looks. Once there is an identity, the pages show them.
 */
import assert from "node:assert/strict";
import { consoleKeys } from "../../../lib/store/rows/console.ts";
import { consoleRows } from "../../../routes/console/rows.ts";
import { type Api, type Json, URL_OK, withApi } from "../api/support.ts";
import { mailWordsOutsideGroup } from "../../support/mail_words.ts";
import { followed } from "./endpoint/support.ts";
import { signedIn, Visitor } from "./support.ts";
import { sized } from "../../support/sizes.ts";

const RUN = "7ZZZZZZZZZZZZZZZZZZZZZZZZZ";
/** Names things of mail in the text that people read. */
const OF_MAIL = /\bidentit(y|ies)\b|\bidn_|\bmail(box| text)/i;

/** A partner's shop with types, an endpoint, an event and an attempt, and the visitors who may look at it. */
async function shop(api: Api) {
  const key = (await api.key()).secret;
  const made = async (method: string, path: string, body?: Json): Promise<Json> => {
    const answer = await api.call(method, path, { key, body });
    assert.ok(answer.status < 300, answer.text);
    return answer.body;
  };
  const partner = (await made("POST", "/v1/partners", { name: "Shops" })).id;
  const partnerKey = (await api.key({ level: "partner", partner_id: partner })).secret;
  const tenant = await api.tenant(partnerKey, "shop");
  const tenantKey = (await api.key({ level: "tenant", tenant_id: tenant })).secret;
  for (const name of ["order.paid", "order.sent", "cart.left"]) {
    await made("PUT", `/v1/event-types/${name}`, { schema: true, example: {}, description: "It happened." });
  }
  const at = `/v1/tenants/${tenant}`;
  const { id: webhook } = await made("POST", `${at}/webhooks`, { url: URL_OK, events: ["order.*"] });
  const { event } = await made("POST", `${at}/owners/order-1/events`, { type: "order.paid", data: {} });
  const { id: delivery } = await made("POST", `/v1/webhooks/${webhook}/test`);
  const { url: link } = await made("POST", `${at}/portal-links`, { mode: "manage" });
  await api.kv.set(consoleKeys.replayRun(webhook, RUN), {
    endpoint: webhook,
    events: [],
    created_at: api.now,
  });
  const customer = new Visitor(api);
  await customer.enter(link);
  const things: Record<string, string> = {
    webhook_id: webhook,
    delivery_id: delivery,
    event_id: event.id,
    name: "order.paid",
    run: RUN,
    payload_erasure_id: (await made("POST", `${at}/payload-erasures`, { owner_id: "order-0" })).id,
    source_id: (await made("POST", `${at}/sources`, { name: "github", provider: "github" })).id,
    key_id: (await api.key()).row.id,
    deleted_tenant_id: await api.tenant(key, "gone"),
  };
  await made("DELETE", `/v1/tenants/${things.deleted_tenant_id}`);
  const platform = await signedIn(api, key);
  things.operator_id = (await made("GET", "/v1/sign-ins")).data[0].id;
  return {
    tenant,
    things,
    platform,
    customer,
    visitors: [
      { visitor: platform, scopes: sized(["platform", tenant], ["platform", partner, tenant]) },
      { visitor: await signedIn(api, partnerKey), scopes: [partner, tenant] },
      { visitor: await signedIn(api, tenantKey), scopes: [tenant] },
      { visitor: customer, scopes: [tenant] },
    ],
  };
}

Deno.test(
  "without mail: no page of the console shows a mail type or route, whoever looks",
  withApi(async (api) => {
    const { visitors, things } = await shop(api);
    const unseen = new Set(consoleRows.filter(({ method }) => method === "GET").map(({ path }) => path));
    for (const { visitor, scopes } of sized([visitors[0]!, visitors.at(-1)!], visitors)) {
      for (const { method, path } of consoleRows) {
        if (method !== "GET") continue;
        for (const scope of path.includes("{scope}") ? scopes : [""]) {
          const address = path.replace(
            /\{([a-z_]+)\}/g,
            (_, name) => name === "scope" ? scope : things[name]!,
          );
          const { status, text } = await followed(visitor, address);
          api.now += 500; // the rate of one key
          if (status !== 200) continue;
          assert.deepEqual(mailWordsOutsideGroup(text), [], address);
          const read = text.replace(/<[^>]*>/g, " ")
            .replaceAll("identity_id", "");
          assert.equal(OF_MAIL.exec(read)?.[0], undefined, address);
          unseen.delete(path);
        }
      }
    }
    assert.deepEqual([...unseen], []);
  }),
);

Deno.test(
  "without mail: mail's types are shown from the first identity on, also when that is deleted again",
  withApi(async (api) => {
    const { tenant, platform: visitor } = await shop(api);
    const shown = async () => {
      const pages = ["event-types", "endpoints/new"].map((name) => visitor.get(`/console/${tenant}/${name}`));
      return (await Promise.all(pages)).map(({ text }) =>
        mailWordsOutsideGroup(text).includes("message.received")
      );
    };
    assert.deepEqual(await shown(), [false, false]);
    const key = (await api.key()).secret;
    const body = { display_name: "Ada", address: "ada@shop.dev" };
    const { body: made } = await api.call("POST", `/v1/tenants/${tenant}/identities`, { key, body });
    assert.deepEqual(await shown(), [true, true]);
    assert.match((await visitor.get(`/console/${tenant}/settings`)).text, /name="webhook_text_bytes"/);
    const gone = await api.call("DELETE", `/v1/identities/${made.identity.id}`, { key });
    assert.ok(gone.status < 300, gone.text);
    assert.deepEqual(await shown(), [true, true]);
  }),
);

Deno.test(
  "without mail: a customer in the portal is shown the shop's types and what his endpoints tell, and no others",
  withApi(async (api) => {
    const { tenant, platform, customer } = await shop(api);
    for (const name of ["event-types", "endpoints/new", "verify"]) {
      const path = `/console/${tenant}/${name}`, { text } = await customer.get(path);
      assert.match(text, /order\.paid/, path);
      assert.doesNotMatch(text, /message\.received|member\.joined|billing\.|data-mail/, path);
    }
    const { text } = await platform.get(`/console/${tenant}/event-types`);
    assert.doesNotMatch(text, /message\.received|member\.joined|billing\./);
  }),
);

Deno.test("without mail: the check finds types, families and routes, and passes over the closed group alone", () => {
  const page = (attributes: string) =>
    `<p>Not message.receivedat. domain.created</p><input placeholder="identity.*">
     <details${attributes}><summary>Mail</summary><p>message.received</p></details>
     <pre>POST /v1/tenants/$TENANT/identities</pre><a href="/v1/domains/dom_1">x</a>`;
  const outside = ["domain.created", "identity.*", "/v1/tenants/$TENANT/identities", "/v1/domains/dom_1"];
  assert.deepEqual(mailWordsOutsideGroup(page(" data-mail")), outside);
  for (const attributes of ["", " data-mail open"]) {
    assert.deepEqual(
      mailWordsOutsideGroup(page(attributes)).toSorted(),
      [...outside, "message.received"].sort(),
    );
  }
});
