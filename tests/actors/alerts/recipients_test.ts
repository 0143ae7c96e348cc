/** Recipients of e-mail alerts: input, confirmation, unsubscription, limits and deletion. */
import assert from "node:assert/strict";
import {
  CONFIRMATION_DECLINED_MS,
  CONFIRMATIONS_PER_MAILBOX,
  CONFIRMATIONS_PER_TENANT,
} from "../../../actors/alerts/confirmations.ts";
import { CONFIRMATION_LINK_MS } from "../../../actors/alerts/content.ts";
import { parseAddress, splitAddresses } from "../../../lib/email_address.ts";
import { DAY_MS } from "../../../lib/limits.ts";
import { complete, dump, mentioning, siteOf } from "../accounts/deletion/support.ts";
import { Visitor } from "../../routes/console/support.ts";
import { world } from "../../support/world.ts";
import { confirmLink, OPS, scene } from "./support.ts";

Deno.test("addresses are read as people paste them, and anything else is refused", () => {
  const table: [text: string, addresses: string[] | null][] = [
    ["  Ops@Example.COM\u00a0", [OPS]],
    ['"Doe, Jo" <jo+ops@example.com>; Ada L. <ada@example.com>', ["jo+ops@example.com", "ada@example.com"]],
    ["o'neil@Bücher.example.", ["o'neil@xn--bcher-kva.example"]],
    ["a@example.com b@example.com,\r\n\tc@example.com (C);", [
      "a@example.com",
      "b@example.com",
      "c@example.com",
    ]],
    ["a@example.com Bo <b@example.com>", ["a@example.com", "b@example.com"]],
    ["\u200bmailto:ops@example.com", [OPS]],
    ["ops@example.com\r\nBcc: eve@example.org", null],
    ["Ravi Kumar ravi@chai.example", ["ravi@chai.example"]],
    ["ravi kumar ravi@chai.example, Zoë O'Neil - zoe@example.com", ["ravi@chai.example", "zoe@example.com"]],
    ["Ravi Kumar\travi@chai.example\nops@example.com\tOps", ["ravi@chai.example", OPS]],
    ['Kumar, Ravi <ravi@chai.example>; "Ada L." ops@example.com', ["ravi@chai.example", OPS]],
    ["Ravi Kumar: ravi@chai.example", ["ravi@chai.example"]],
    ["Ravi Kumar", null],
    ["ravi kumar@chai.example", null],
    ["Ravi ravi.chai.example ops@example.com", null],
    ["it, ops@example.com", null],
    ["ops@example.com, Ravi", null],
    ["ops", null],
    ["ops@example", null],
    ["a@b@example.com", null],
    ["ops@127.0.0.1", null],
    ["ops@example.com/x", null],
    ["eve%example.org@example.com", null],
    ["jörg@example.com", null],
    ["Ops <ops@example.com", null],
  ];
  for (const [text, expected] of table) {
    const parsed = splitAddresses(text).map((entry) => parseAddress(entry));
    assert.deepEqual(
      parsed.every((one) => "address" in one) ? parsed.map((one) => one.address) : null,
      expected,
      text,
    );
  }
});

Deno.test(
  "an address gets no alert before it confirms, and a GET confirms nothing",
  scene(async (s) => {
    await s.site.ok("PATCH", `/v1/webhooks/${s.endpoint.id}`, { description: "Buy pills" });
    await s.add("Buy pills <OPS@example.com>");
    await s.add(OPS);
    assert.equal(s.mail.accepted.length, 1);
    assert.doesNotMatch(JSON.stringify(s.mail.last), /pills|hooks\.example|tenant-1/);
    const link = confirmLink(s.mail.last.text);
    assert.match((await s.open("GET", link)).text, /Confirm address/);
    assert.equal((await s.open("POST", link.slice(0, -1))).status, 404);
    assert.equal(
      (await s.open("POST", s.mail.last.unsubscribeUrl.replace("unsubscribe", "confirm"))).status,
      404,
    );
    await s.fail();
    assert.deepEqual([await s.statuses(), s.mail.alerts()], [["pending"], []]);
    await s.open("POST", link);
    await s.recover();
    assert.deepEqual(
      [await s.statuses(), s.mail.alerts()],
      [["confirmed"], []],
      "no recovered without failing",
    );
  }),
);

Deno.test(
  "a confirmation link expires, and a new one can be sent",
  scene(async (s) => {
    await s.add(OPS);
    await s.w.jump(CONFIRMATION_LINK_MS + 1);
    assert.equal((await s.open("POST", confirmLink(s.mail.last.text))).status, 410);
    const [{ id }] = (await s.site.ok("GET", s.ofEndpoint)).data;
    await s.site.ok("POST", `${s.ofEndpoint}/${id}/resend`);
    await s.w.settle();
    await s.open("POST", confirmLink(s.mail.last.text));
    assert.deepEqual(await s.statuses(), ["confirmed"]);
  }),
);

Deno.test(
  "one click unsubscribes from all lists of the tenant, until the address confirms anew",
  scene(async (s) => {
    await s.subscribe();
    await s.add(OPS, s.ofTenant);
    const { text, unsubscribeUrl } = s.mail.last;
    await s.open("GET", unsubscribeUrl);
    assert.deepEqual([await s.statuses(s.ofTenant), s.mail.accepted.length], [["confirmed"], 1]);
    const other = `/v1/tenants/${(await s.w.tenant()).id}/alert-recipients`;
    await s.add(OPS, other);

    assert.equal((await s.open("POST", unsubscribeUrl, "List-Unsubscribe=One-Click")).status, 200);
    assert.equal((await s.open("POST", confirmLink(text))).status, 410);
    assert.deepEqual(
      [await s.statuses(), await s.statuses(s.ofTenant), await s.statuses(other)],
      [["unsubscribed"], ["unsubscribed"], ["pending"]],
    );
    await s.add(OPS);
    await s.fail();
    assert.deepEqual([await s.statuses(), s.mail.alerts()], [["pending"], []]);
  }),
);

Deno.test(
  "confirmations are limited per mailbox across removal, plus tags and instances",
  scene(async (s) => {
    for (const address of [OPS, OPS, "OPS+a@example.com"]) {
      await s.add(address);
      await s.site.ok("DELETE", `${s.ofEndpoint}/${(await s.site.ok("GET", s.ofEndpoint)).data[0].id}`);
    }
    const second = await siteOf(s.w, await s.w.isolate({ email: s.mail.deps }), s.site.token);
    const again = () => second.ask("POST", s.ofTenant, { addresses: ["ops+b@example.com"] });
    const refused = await again();
    assert.deepEqual([refused.status, refused.headers.get("retry-after"), s.mail.accepted.length], [
      429,
      "86400",
      3,
    ]);
    await s.w.jump(DAY_MS);
    assert.equal((await again()).status, 200);
  }),
);

for (const isRemoved of [false, true]) {
  Deno.test(
    `a mailbox that declines a confirmation is not asked again (removed before: ${isRemoved})`,
    scene(async (s) => {
      await s.add(OPS);
      const [{ id }] = (await s.site.ok("GET", s.ofEndpoint)).data;
      if (isRemoved) await s.site.ok("DELETE", `${s.ofEndpoint}/${id}`);
      assert.match((await s.open("GET", s.mail.last.unsubscribeUrl)).text, /for 30 days.*<button/);
      await s.open("POST", s.mail.last.unsubscribeUrl);
      const again = () => s.site.ask("POST", s.ofTenant, { addresses: ["ops+b@example.com"] });
      await s.w.jump(2 * DAY_MS);
      assert.match((await again()).body.error.message, /has declined/);
      await s.add(OPS, `/v1/tenants/${(await s.w.tenant()).id}/alert-recipients`);
      assert.equal(s.mail.accepted.length, 2);
      await s.w.jump(CONFIRMATION_DECLINED_MS);
      assert.equal((await again()).status, 200);
    }),
  );
}

Deno.test(
  "the limit that all tenants share holds, and no response reveals it",
  scene(async (s) => {
    for (let i = 0; i < CONFIRMATIONS_PER_MAILBOX; i++) {
      await s.add(OPS, `/v1/tenants/${(await s.w.tenant()).id}/alert-recipients`);
    }
    const statuses = [];
    for (const tag of "abcd") {
      statuses.push((await s.site.ask("POST", s.ofTenant, { addresses: [`ops+${tag}@example.com`] })).status);
    }
    await s.w.settle();
    assert.deepEqual([statuses, s.mail.accepted.length], [[200, 200, 200, 429], CONFIRMATIONS_PER_MAILBOX]);
  }),
);

Deno.test(
  "a pasted list that meets a limit says which addresses were added",
  scene(async (s) => {
    await s.add("ops+a@example.com ops+b@example.com ops+c@example.com");
    const addresses = `a@example.com, ${OPS}, b@example.com`;
    const { status, body } = await s.site.ask("POST", s.ofTenant, { addresses: [addresses] });
    assert.deepEqual([status, body.error.details], [
      429,
      { address: OPS, added: ["a@example.com", "b@example.com"], not_added: [OPS] },
    ]);
    assert.deepEqual(await s.statuses(s.ofTenant), ["pending", "pending"]);
    const visitor = new Visitor(s.site);
    await visitor.signIn(s.site.token);
    const { text } = await visitor.post(`/console/${s.tenant.id}/email-alerts`, { addresses });
    assert.ok(text.includes(`Added: a@example.com, b@example.com. Not added: ${OPS}.`));
    assert.ok(text.includes(`>${OPS}</textarea>`));
  }),
);

Deno.test(
  "confirmations are limited per tenant, and a list by its size",
  scene(async (s) => {
    const some = (name: string, length: number) =>
      Array.from({ length }, (_, i) => `${name}${i}@example.com`).join();
    assert.equal((await s.site.ask("POST", s.ofTenant, { addresses: [some("a", 11)] })).status, 409);
    assert.equal((await s.site.ask("POST", s.ofTenant, { addresses: [OPS, "typo"] })).status, 400);
    assert.deepEqual(await s.statuses(s.ofTenant), []);
    for (let i = 0; i < CONFIRMATIONS_PER_TENANT / 10; i++) {
      const { id } = await s.w.endpoint(s.tenant, `https://example.com/${i}`);
      await s.add(some(`n${i}-`, 10), `/v1/webhooks/${id}/alert-recipients`);
    }
    assert.equal((await s.site.ask("POST", s.ofTenant, { addresses: [OPS] })).status, 429);
    assert.equal(s.mail.accepted.length, CONFIRMATIONS_PER_TENANT);
  }),
);

Deno.test(
  "P1: addresses stand only in their lists, and go with their endpoint and tenant",
  scene(async (s) => {
    await s.subscribe();
    await s.subscribe("it@example.com", s.ofTenant);
    s.mail.reply = () => ({ reason: "connect" });
    await s.fail();
    const families = async (...texts: string[]) =>
      mentioning(await dump(s.w), texts).map((key) => key.split(" ")[0]);
    assert.deepEqual(await families(OPS, "it@example.com"), ["alert_recipients", "alert_recipients"]);
    await s.site.ok("DELETE", `/v1/webhooks/${s.endpoint.id}`);
    assert.deepEqual(await families(OPS, "alert_queue", "alert_history"), []);
    await s.site.ok("DELETE", `/v1/tenants/${s.tenant.id}`);
    await complete(s.w);
    assert.deepEqual(await families("it@example.com", "alert_recipients"), []);
  }),
);

Deno.test(
  "the portal manages recipients as its mode allows, with audit rows",
  scene(async (s) => {
    const enter = async (mode: string) => {
      const visitor = new Visitor(s.site);
      await visitor.enter((await s.site.ok("POST", `/v1/tenants/${s.tenant.id}/portal-links`, { mode })).url);
      return visitor;
    };
    const manager = await enter("manage"),
      reader = await enter("read"),
      page = `/console/${s.tenant.id}/email-alerts`;
    const refused = await manager.post(page, { addresses: "<b>x" });
    assert.deepEqual([refused.status, refused.text.includes("&lt;b&gt;x</textarea>")], [400, true]);
    assert.equal((await manager.post(page, { addresses: `Ops <${OPS}>\r\n` })).status, 303);
    assert.equal((await reader.post(page, { addresses: OPS })).status, 403);
    assert.match(
      (await reader.get(`/console/endpoints/${s.endpoint.id}/email-alerts`)).text,
      /ops@example\.com/,
    );
    const [remove] = /\/console\/\S+\/remove/.exec((await manager.get(page)).text)!;
    await manager.post(remove);
    assert.deepEqual(await s.statuses(s.ofTenant), []);
    const { data } = await s.site.ok("GET", `/v1/audit-events?tenant_id=${s.tenant.id}&limit=2`);
    assert.deepEqual(data.map(({ action }: { action: string }) => action), [
      "alert_recipient.removed",
      "alert_recipient.added",
    ]);
  }),
);

Deno.test(
  "an endpoint's tab leads with the tenant's recipients, and says that there are none only if so",
  scene(async (s) => {
    const visitor = new Visitor(s.site);
    await visitor.signIn(s.site.token);
    const tab = async () => (await visitor.get(`/console/endpoints/${s.endpoint.id}/email-alerts`)).text;
    assert.match(await tab(), /No addresses yet/);
    await s.subscribe("it@example.com", s.ofTenant);
    assert.match(await tab(), /it@example\.com[^]*this endpoint only[^]*Add recipients/);
    assert.doesNotMatch(await tab(), /No addresses yet/);
  }),
);

Deno.test("without a mail server the API and the page say so", () =>
  world(async (w) => {
    const site = await siteOf(w), { id } = await w.tenant(), path = `/v1/tenants/${id}/alert-recipients`;
    const { status, body } = await site.ask("POST", path, { addresses: [OPS] });
    assert.deepEqual([status, /PM_SMTP_URL/.test(body.error.fix)], [409, true]);
    assert.deepEqual(await site.ok("GET", path), { data: [], email_enabled: false });
    const visitor = new Visitor(site);
    await visitor.signIn(site.token);
    const { text } = await visitor.get(`/console/${id}/email-alerts`);
    assert.deepEqual([text.includes("PM_SMTP_URL"), text.includes("<textarea")], [true, false]);
  }));
