/** What the portal, the console and the public docs show of payload versions and event headers. */
import assert from "node:assert/strict";
import { sectionPath, SECTIONS } from "../../../../routes/console/pages/endpoint/settings/sections.ts";
import { inPortal, type Portal, URL } from "../backlog/support.ts";
import { look, press, statesOf } from "../endpoint/support.ts";
import { Visitor } from "../support.ts";
import { PIN_LEAD_MS } from "../../../../lib/store/rows/payload_versions.ts";

const PAGE = "/settings/version", OLD = { euros: 24.5, id: 1 }, NEW = { total: { cents: 2450 }, id: "1" };
const TYPE = {
  schema: {
    properties: {
      total: { properties: { cents: { type: "integer" } } },
      id: { type: "string" },
      paid: { enum: [1, 0] },
    },
  },
  example: NEW,
  schemas: {
    v1: {
      properties: {
        euros: { type: "number", description: "<i>Gross</i>" },
        id: { type: "integer" },
        paid: { enum: [0, 1] },
      },
      examples: [OLD],
    },
  },
};

/** The endpoint is older than the list, so it is on v1. */
const versioned = (body: (p: Portal, path: string) => Promise<void>) =>
  inPortal(async (p) => {
    await p.call("PUT", "/v1/payload-versions", { versions: ["v1", "v2"] });
    await p.call("PUT", "/v1/event-types/bill.paid", TYPE);
    await body(p, `/console/endpoints/${p.id}`);
  });

const send = async (p: Portal): Promise<string> =>
  (await p.call("POST", "/v1/events", {
    tenant: p.tenant.id,
    type: "bill.paid",
    data: NEW,
    versions: { v1: OLD },
    headers: { "X-Shop": "<7>" },
  })).event.id;
const versionOf = async (p: Portal): Promise<string> => (await p.call("GET", p.base)).payload_version;
const changesIn = (html: string): string[] =>
  Array.from(html.matchAll(/data-change="([^"]*)"/g), (m) => m[1]!);

async function moveTo(p: Portal, payload_version: string): Promise<void> {
  const saving = p.visitor.post(`/console/endpoints/${p.id}${PAGE}`, { payload_version });
  await p.w.settle();
  await p.w.advance(2 * PIN_LEAD_MS);
  assert.equal((await p.w.done(saving)).status, 303);
}

Deno.test(
  "versions: without a list, no page mentions them",
  inPortal(async (p) => {
    await p.send(1, 200);
    for (
      const path of [
        "",
        "/settings",
        "/settings/advanced",
        PAGE,
        "/test",
        "/setup",
        ...["endpoints", "event-types", "payload-versions"].map((name) => `/console/${p.tenant.id}/${name}`),
      ]
    ) {
      assert.doesNotMatch((await look(p, path)).html, /payload.version|settings\/version/i, path);
    }
  }),
);

Deno.test(
  "versions: a customer compares, tests, upgrades and goes back",
  versioned(async (p, path) => {
    assert.equal((await look(p)).text("payload-version"), "Payload version v1 Upgrade available: v2");
    const { html, text } = await look(p, PAGE);
    assert.deepEqual(changesIn(html), ["Removed euros", "Changed id", "Added total", "Added total.cents"]);
    assert.match(text("type-0"), /<i>Gross<\/i>/);
    assert.deepEqual(["before", "after"].map((side) => JSON.parse(text(`type-0-${side}`))), [OLD, NEW]);
    await press(p, "test?payload_version=v2", { type: "bill.paid" });
    assert.deepEqual([JSON.parse(p.bodies()[0]!).data, await versionOf(p)], [NEW, "v1"]);
    await moveTo(p, "v2");
    assert.equal((await look(p)).text("payload-version"), "Payload version v2");
    assert.match(await p.read(`${path}${PAGE}?payload_version=v1`), /Go back to v1/);
    await moveTo(p, "v1");
    for (const name of Object.keys(SECTIONS)) {
      await p.w.done(
        p.visitor.post(path + sectionPath(name), { url: URL, events: "*", payload_version: "v2" }),
      );
      assert.equal(await versionOf(p), "v1", name);
    }
  }),
);

Deno.test(
  "versions: an upgrade is offered on the endpoint's page to who may make it, and in no list",
  versioned(async (p, path) => {
    assert.ok((await look(p)).html.includes(`href="${path}${PAGE}">Upgrade available: v2<`));
    for (const list of ["endpoints", "payload-versions"]) {
      const { html } = await look(p, `/console/${p.tenant.id}/${list}`);
      assert.match(html, /Version v1/, list);
      assert.doesNotMatch(html, /upgrade available/i, list);
    }
    await p.visitor.enter(
      (await p.call("POST", `/v1/tenants/${p.tenant.id}/portal-links`, { mode: "read" })).url,
    );
    assert.equal((await look(p)).text("payload-version"), "Payload version v1");
    assert.ok(
      (await look(p, "/settings/advanced")).html.includes(`href="${path}${PAGE}"`),
      "a reader can still compare",
    );
    await p.visitor.signIn((await p.api.key({ permissions: ["webhooks:read", "webhooks:operate"] })).secret);
    assert.equal((await look(p)).text("payload-version"), "Payload version v1");
  }),
);

Deno.test(
  "versions: an unknown one is refused, and a read-only visitor has no buttons",
  versioned(async (p, path) => {
    for (
      const got of [
        await p.visitor.get(`${path}${PAGE}?payload_version=v3`),
        await p.visitor.post(path + PAGE),
      ]
    ) {
      assert.equal(got.status, 400);
      assert.match(got.text, /Choose one of v1, v2/);
    }
    await p.visitor.enter(
      (await p.call("POST", `/v1/tenants/${p.tenant.id}/portal-links`, { mode: "read" })).url,
    );
    const { html } = await look(p, PAGE);
    assert.equal(changesIn(html).length, 4);
    assert.doesNotMatch(html, /Upgrade to|Send test/);
    assert.equal((await p.visitor.post(path + PAGE, { payload_version: "v2" })).status, 403);
    await p.visitor.signIn((await p.api.key({ permissions: ["webhooks:read"] })).secret);
    assert.doesNotMatch((await look(p, PAGE)).html, /euros/);
  }),
);

Deno.test(
  "versions: the pages of changes have each subscribed, visible type once",
  versioned(async (p) => {
    const names = Array.from({ length: 11 }, (_, i) => `bill.n${i + 10}`);
    for (const name of [...names, "other.paid"]) await p.call("PUT", `/v1/event-types/${name}`, TYPE);
    await p.call("PUT", "/v1/event-types/bill.hidden", { ...TYPE, feature_flags: ["beta"] });
    await p.call("PATCH", p.base, { events: ["bill.*"] });
    const first = await look(p, PAGE),
      second = await look(p, /rel="next" href="([^"]*)"/.exec(first.html)![1]);
    assert.deepEqual((first.html + second.html).match(/(?<=Changed fields of )[\w.]+/g), [
      ...names,
      "bill.paid",
    ]);
  }),
);

Deno.test(
  "versions: a filter or code that names a changed field gets a warning",
  versioned(async (p, path) => {
    await p.call("PATCH", p.base, { filter: { paid: 1 } });
    await p.set("export default (event) => ({ body: event.data });");
    assert.doesNotMatch(await p.read(path + PAGE), /may not work/);
    await p.call("PATCH", p.base, { filter: { euros: 24.5 } });
    await p.set("export default (event) => ({ body: event.data.euros });");
    const text = await p.read(path + PAGE);
    for (const noun of ["filter", "transformation"]) {
      assert.ok(text.includes(`The ${noun} may not work in v2. It names fields that change: euros`), text);
    }
  }),
);

Deno.test(
  "versions: examples, samples and try-outs follow the endpoint",
  versioned(async (p, path) => {
    const home = `/console/${p.tenant.id}`, type = `${home}/event-types/view/bill.paid`;
    const post = async (to: string, fields: Record<string, string>) =>
      (await p.w.done(p.visitor.post(to, fields))).text;
    const filter = { try: "1", events: "*", filter: '{"euros":24.5}' };
    await send(p);
    assert.match(await post(`${home}/endpoints/new`, filter), /0 of the last 1 event/);
    for (const data of [OLD, NEW]) {
      assert.deepEqual(JSON.parse((await look(p, type)).text("example")), data);
      assert.deepEqual(JSON.parse((await look(p, "/setup?type=bill.paid")).text("payload")), data);
      assert.equal((await p.read(`${home}/verify?type=bill.paid`)).includes("euros"), data === OLD);
      assert.equal(
        (await post(`${path}/settings/events`, filter)).includes("1 of the last 1 event"),
        data === OLD,
      );
      const tried = await post(`${path}/settings/transformation`, {
        code: "export default () => ({ body: 1 });",
      });
      assert.deepEqual(JSON.parse(statesOf(tried).text("event-1")).data, data);
      await moveTo(p, "v2");
    }
    assert.deepEqual(
      JSON.parse((await look(p, `${type}?payload_version=v1&download=schema`)).html),
      TYPE.schemas.v1,
    );
  }),
);

Deno.test(
  "O3: after an upgrade, a delivery and its event still show what was sent",
  versioned(async (p) => {
    const id = await send(p);
    await moveTo(p, "v2");
    const curl = (await look(p, `?event=${id}`)).text("curl"), event = await look(p, `/console/events/${id}`);
    assert.ok(curl.includes("'X-Shop: <7>'") && curl.includes(p.bodies()[0]!), curl);
    assert.deepEqual([event.text("exact"), event.text("event-headers")], [p.bodies()[0], "X-Shop: <7>"]);
    assert.deepEqual(
      JSON.parse((await look(p, `/console/events/${id}?form=_latest`)).text("exact")).data,
      NEW,
    );
  }),
);

Deno.test(
  "versions: the operator sees who is on each, and a customer only their own",
  versioned(async (p) => {
    const other = await p.w.tenant();
    await p.call("POST", `/v1/tenants/${other.id}/webhooks`, { url: `${URL}/other`, events: ["*"] });
    assert.match(await p.read(`/console/${p.tenant.id}/payload-versions`), /v1 \(1\) v2 \(0\)/);
    await p.visitor.signIn(p.key);
    for (const name of ["v1", "v2"]) {
      const text = await p.read(`/console/platform/payload-versions?payload_version=${name}`);
      assert.match(text, /v1 \(1\) v2 \(1\)/);
      assert.equal(text.includes("/other"), name === "v2");
    }
  }),
);

Deno.test(
  "versions: the public list of types has the last one, or the one asked for",
  versioned(async (p) => {
    await p.call("PUT", "/v1/branding", { name: "Northwind" });
    const get = (query: string) => p.w.done(new Visitor(p.api).get(`/docs/event-types${query}`));
    const { text } = await get("");
    assert.ok(text.includes('href="/docs/event-types?payload_version=v1"') && !text.includes("euros"));
    assert.match((await get(".md?payload_version=v1")).text, /"euros": 24.5/);
    assert.equal((await get("?payload_version=v3")).status, 400);
  }),
);
