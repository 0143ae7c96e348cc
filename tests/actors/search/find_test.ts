/** `GET /v1/events?q=`: what a text finds, for whom, and what a row says. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import type { TenantId } from "../../../lib/ids.ts";
import { type Api, refused, withApi, world as accounts } from "../../routes/api/support.ts";
import { allPages, idsOf, plant, search } from "./support.ts";
import { sized } from "../../support/sizes.ts";

const OPEN_TYPES = { unknownTypes: "register" } as const;

/** @param fields JSON text, so that a test decides how the data is escaped */
async function send(
  api: Api,
  key: string,
  tenant: string,
  fields: string,
  type = "shop.sale",
): Promise<string> {
  api.now++;
  const body = `{"tenant":"${tenant}","type":"${type}",${fields}}`;
  const response = await api.call("POST", "/v1/events", { key, body });
  assert.ok(response.status < 300, response.text);
  return response.body.event.id;
}

Deno.test(
  "search: finds what support pastes, and says what matched",
  withApi(async (api) => {
    const key = (await api.key()).secret;
    const sent: Record<string, string> = {};
    for (
      const [name, fields] of Object.entries({
        owner: '"owner":"order-1001","data":{}',
        longer: '"owner":"order-10010","data":{}',
        number: '"data":{"order_id":1001,"to":"bob@example.com"}',
        given: '"event_id":"paid/77 é","data":{}',
        escaped: String.raw`"data":{"name":"Zo\u00eb M\u00FCller","url":"https:\/\/shop.example\/a"}`,
        decomposed: '"data":{"city":"Malmo\u0308","street":"Große Straße"}',
        quoted: String.raw`"data":{"note":"the \"blue\" one\nC:\\temp, it’s 50% (a+b)*"}`,
        chinese: '"data":["订单已发货 🎉"]',
        large: `"data":{"text":"${"é".repeat(sized(2_500, 250_000))} needle"}`,
      })
    ) sent[await send(api, key, "Customer 7", fields)] = name;
    const refund = await send(api, key, "other", '"data":null', "shop.refund");
    sent[refund] = "refund";
    const [owner] = Object.keys(sent) as [string];
    const other = (await search(api, key, { q: refund })).data[0]!.tenant_id!;
    const cases: [q: string, found: string, field?: string][] = [
      ["order-1001", "owner", "owner_id"],
      [" \u200b“order-1001”,\u00a0\r\n", "owner", "owner_id"],
      ["order 1001", "owner number", "owner_id"],
      ["Order #1001", "owner number", "owner_id"],
      ["ORDER\u20111001", "owner number", "owner_id"],
      ["order\u20131001", "owner", "owner_id"],
      ["order\uff0d1001", "owner", "owner_id"],
      ["Order no. 1001", "owner number", "owner_id"],
      ["order № 1001", "owner number", "owner_id"],
      ["order1001", "owner number", "owner_id"],
      ["order-100", ""],
      ["100", ""],
      [`webhook-id: ${owner}`, "owner", "id"],
      [`"Svix-Id": "${owner.replace("evt_", "msg_0")}",`, "owner", "id"],
      [owner.slice(4).toLowerCase(), "owner", "id"],
      ["<mailto:bob@example.com?subject=Hi>", "number", "payload"],
      ["zoe Muller", "escaped", "payload"],
      ["Möller", ""],
      ["#1001", "number owner", "payload"],
      ["1001", "number owner", "payload"],
      ['"order_id": 1001,', "number", "payload"],
      [owner, "owner", "id"],
      [`<${owner.toLowerCase()}>`, "owner", "id"],
      [owner.replace("evt_", "msg_0"), "owner", "id"],
      ["paid/77 e\u0301", "given", "event_id"],
      ["PAID/77", "given", "event_id"],
      ["shop.refund", "refund", "type"],
      [other, "refund", "tenant_id"],
      ["other", "refund", "tenant_id"],
      ["customer-7", "large chinese quoted decomposed escaped given number longer owner", "tenant_id"],
      ["ZOË müller", "escaped", "payload"],
      ["Zoe\u0308", "escaped"],
      [String.raw`M\u00fcller`, "escaped"],
      ["https://shop.example/a", "escaped"],
      ["Malmö", "decomposed"],
      ["GROSSE STRASSE", "decomposed"],
      ['the "blue" one', "quoted"],
      [String.raw`C:\temp`, "quoted"],
      ["it's 50%", "quoted"],
      ["(a+b)*", "quoted"],
      ["发货", "chinese"],
      ["🎉", "chinese"],
      ["needle", "large"],
      ["ord.r", ""],
      ["u00eb", ""],
      ["api_version", ""],
      ["2026-10", ""],
      ["sequence", ""],
      ["data", ""],
    ];
    for (const [q, found, field] of cases) {
      const page = await search(api, key, { q });
      assert.equal(idsOf(page).map((id) => sent[id]).join(" "), found, q);
      assert.equal(page.search.complete, true, q);
      if (field !== undefined) assert.equal(page.data[0]!.matched!.field, field, q);
    }
    const snippetOf = async (q: string) => (await search(api, key, { q })).data[0]!.matched!.snippet;
    assert.deepEqual(await snippetOf("strasse"), {
      before: '{"city":"Malmo\u0308","street":"Große ',
      match: "Straße",
      after: '"}',
    });
    assert.equal((await snippetOf("malmö"))!.match, "Malmo\u0308");
    assert.equal((await snippetOf("muller"))!.match, "Müller");
    assert.equal(idsOf(await search(api, key, { q: "1001", match: "text" })).length, 3);
    assert.deepEqual(await snippetOf("NEEDLE"), {
      before: `${"é".repeat(39)} `,
      match: "needle",
      after: '"}',
    });

    const exact = await search(api, key, { q: "order-1001" });
    assert.deepEqual([exact.search.method, exact.search.scanned], ["id", 0]);
    assert.equal(idsOf(await search(api, key, { q: "order-1001", match: "text" })).length, 3);
    assert.deepEqual(idsOf(await search(api, key, { q: "1001", match: "id" })), []);
    for (const q of ["order 1001", "1001", "Customer 7", " "]) {
      assert.deepEqual(
        idsOf(...await allPages(api, key, { q, limit: "1" })),
        idsOf(await search(api, key, { q })),
        q,
      );
    }
    const ofTenant = await api.call("GET", "/v1/tenants/Customer%207/events?q=1001&owner_id=order-1001", {
      key,
    });
    assert.deepEqual(idsOf(ofTenant.body), [owner]);
    assert.equal(idsOf(await search(api, key, { type: "shop.*" })).length, 10);
    refused(await api.call("GET", `/v1/events?q=${"a".repeat(501)}`, { key }), 400, "invalid_request", ["q"]);
  }, OPEN_TYPES),
);

Deno.test(
  "search: a number that is an id also finds the events that mention it, each once",
  withApi(async (api) => {
    const key = (await api.key()).secret, mentions = '"data":{"order":1001}';
    const inPayload = await send(api, key, "shop", `"owner":"payment-7",${mentions}`);
    await send(api, key, "shop", '"data":{"amount":10010}');
    const similar = await send(api, key, "shop", `"owner":"(1001)",${mentions}`);
    const ofTenant = await send(api, key, "1001", mentions);
    const given = await send(api, key, "shop", `"owner":"1001.","event_id":"1001",${mentions}`);
    const owner = await send(api, key, "shop", `"owner":"1001",${mentions}`);
    const wanted = [owner, given, ofTenant, similar, inPayload];
    for (const q of ["1001", "#1001"]) {
      assert.deepEqual(idsOf(await search(api, key, { q })), wanted, q);
      assert.deepEqual(idsOf(...await allPages(api, key, { q, limit: "1" })), wanted, q);
    }
    assert.deepEqual(idsOf(await search(api, key, { q: "1001", match: "id" })), wanted.slice(0, 3));

    // The hits by id do not wait for a long scan.
    const tenant = (await search(api, key, { q: owner })).data[0]!.tenant_id as TenantId;
    await plant(api.kv, Array.from({ length: 100 }, () => ({ tenant, owner: "", at: api.now })));
    const pages = await allPages(api, key, { q: "1001" });
    assert.deepEqual(pages.map((page) => idsOf(page)), [wanted.slice(0, 4), [inPayload]]);
  }, OPEN_TYPES),
);

Deno.test(
  "search: each key finds and counts only the events it reaches, and nobody an erased payload or a deleted tenant",
  withApi(async (api) => {
    const { platform, p, q, lone, loneKey, identityKey } = await accounts(api);
    const fields = '"owner":"order-1","event_id":"paid-1","data":"secret"';
    const ofP = await send(api, platform, p.tenant, fields),
      ofQ = await send(api, platform, q.tenant, fields);
    const ofLone = await send(api, platform, lone, fields);
    const reach: [string, string[]][] = [
      [platform, [ofLone, ofQ, ofP]],
      [p.key, [ofP]],
      [p.tenantKey, [ofP]],
      [loneKey, [ofLone]],
      [identityKey, []],
    ];
    for (const [key, ids] of reach) {
      for (const text of ["", "order-1", "Order 1", "paid-1", "shop.sale", "secret"]) {
        assert.deepEqual(idsOf(await search(api, key, { q: text })), ids, text);
      }
      assert.equal((await search(api, key, { q: "absent" })).search.scanned, ids.length);
      for (const text of [ofQ, q.tenant, "qq-one"]) {
        assert.deepEqual(idsOf(await search(api, key, { q: text })), key === platform ? [ofQ] : [], text);
      }
    }
    assert.deepEqual(idsOf(await search(api, platform, { q: "paid-1", partner_id: q.id })), [ofQ]);
    assert.deepEqual(idsOf(await search(api, platform, { q: ofQ, tenant_id: lone })), []);
    refused(
      await api.call("GET", `/v1/events?tenant_id=${q.tenant}`, { key: p.key }),
      404,
      "tenant_not_found",
    );
    refused(
      await api.call("GET", `/v1/events?partner_id=${p.id}`, { key: p.tenantKey }),
      404,
      "partner_not_found",
    );

    assert.ok((await api.call("DELETE", `/v1/events/${ofP}/payload`, { key: platform })).status < 300);
    (api.services.background as BackgroundRunner).disable("tenant_deletions"); // the tenant's rows stay
    assert.ok((await api.call("DELETE", `/v1/tenants/${lone}`, { key: platform })).status < 300);
    assert.deepEqual(idsOf(await search(api, platform, { q: "secret" })), [ofQ]);
    for (const text of ["", "order-1", "paid-1"]) {
      assert.deepEqual(idsOf(await search(api, platform, { q: text })), [ofQ, ofP], text);
    }
  }, OPEN_TYPES),
);

Deno.test(
  "search: a scan that stops at another identity's event shows neither its id nor its time",
  withApi(async (api) => {
    const { p: { tenant }, identity, identityKey } = await accounts(api), at = api.now - 90_123;
    const [other] = await plant(
      api.kv,
      Array.from({ length: 3_000 }, () => ({ tenant, owner: "other", at })),
    );
    const own = await plant(
      api.kv,
      [at + 1, at - 1].map((at) => ({ tenant, identity, owner: identity, at })),
    );
    const { next_cursor, search: { searched_back_to } } = await search(api, identityKey, { limit: "1" });
    assert.ok(!Buffer.from(next_cursor!.slice(2), "base64url").includes(other!.key.slice(0, 10)));
    assert.equal(searched_back_to, "2026-10-09T11:59:00.000Z");
    assert.deepEqual(idsOf(...await allPages(api, identityKey, { limit: "1" })), own.map(({ id }) => id));
  }),
);

Deno.test(
  "search: finds the short id of a list, and a tenant's name beside other words",
  withApi(async (api) => {
    const key = (await api.key()).secret, data = '"data":{"invoice":"inv_77"}';
    await api.call("PUT", "/v1/tenants/cus_9", { key, body: { name: "Müller & Sons, Ltd." } });
    const wanted = await send(api, key, "cus_9", data), end = wanted.slice(-6);
    await send(api, key, "cus_9", '"data":{"invoice":"inv_78"}');
    await send(api, key, "1001", data);
    const found = async (q, as = key) => idsOf(...await allPages(api, as, { q }));
    const short = [`evt_…${end}`, `evt_...${end}`, `…${end}`, end.toLowerCase()];
    for (const q of [...short, "Müller & Sons, Ltd. inv_77", "inv_77 muller", "cus_9 inv_77"]) {
      assert.deepEqual(await found(q), [wanted], q);
    }
    for (const q of ["Müller Sons", "1001 inv_77", "Müller inv_79"]) assert.deepEqual(await found(q), [], q);
    const reader = (await api.key({ permissions: ["events:read"] })).secret;
    assert.deepEqual([await found("muller inv_77", reader), await found("cus_9 inv_77", reader)], [[], [
      wanted,
    ]]);
  }, OPEN_TYPES),
);
