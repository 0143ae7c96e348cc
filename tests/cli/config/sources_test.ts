/** The section `sources` of a configuration. */
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import guide from "../../../docs/operate/config.md" with { type: "text" };
import { type Json, URL_OK } from "../../routes/api/support.ts";
import { type Operator, secretOf, withOperator } from "./support.ts";

const FILE = `sources:
  github:
    secrets: \${PYLOTA_GITHUB}
    forward_headers: [X-Acme-*]
    endpoints:
      app:
        url: ${URL_OK}/github
        events: [github.push]
        timeout_seconds: \${PYLOTA_TIMEOUT}
        description: \${as written}
        headers:
          X-Key: \${PYLOTA_HANDLER}
  live:
    provider: stripe
    endpoints:
      app: { url: "${URL_OK}/stripe" }
  shop:
    tenant: ours
    custom: { header: X-Sig, value: "sha256={hex}", id_field: id }
`;
const ENV = { PYLOTA_GITHUB: "hunter2-github", PYLOTA_HANDLER: "hunter2-handler", PYLOTA_TIMEOUT: "5" };

const sourcesOf = async (o: Operator): Promise<Json[]> => (await o.call("GET", "/v1/sources")).data;
const urlsOf = async (o: Operator): Promise<string[]> => (await sourcesOf(o)).map(({ url }) => url);
const linesOf = ({ text }: { text: string }): string[] => text.split("\n").slice(0, -2);

/** The status that GitHub would get. */
async function push(o: Operator, secret: string): Promise<number> {
  const { url } = (await sourcesOf(o)).find(({ name }) => name === "github");
  const signature = `sha256=${createHmac("sha256", secret).update("{}").digest("hex")}`;
  const headers = { "x-hub-signature-256": signature, "x-github-event": "push" };
  o.api.now += 1_000;
  const request = new Request(new URL(url, "http://localhost"), { method: "POST", headers, body: "{}" });
  return (await o.api.fetch(request)).status;
}

Deno.test(
  "config sources: a file creates sources with their handlers, changes them, and prints no URL or secret",
  withOperator(async (o) => {
    o.env = { ...ENV };
    const diff = await o.expectNoWrite(3, "config diff", FILE),
      applied = await o.expect(0, "config apply", FILE);
    assert.deepEqual(linesOf(diff), [
      "+ sources.github",
      "+ sources.github.endpoints.app",
      "+ sources.live",
      "+ sources.live.endpoints.app",
      "+ sources.shop",
    ]);
    assert.match(
      applied.notices.join("\n"),
      /sources show github[^]*sources.live.secrets has no secret yet/,
    );
    assert.deepEqual((await sourcesOf(o)).map((one) => [one.provider, one.tenant_external_id]), [
      ["custom", "ours"],
      ["stripe", "pylota:sources"],
      ["github", "pylota:sources"],
    ]);
    assert.deepEqual(diff.notices.flatMap((one) => /\S+(?= names no tenant)/.exec(one) ?? []), [
      "sources.shop.tenant",
    ]);
    assert.equal(await push(o, ENV.PYLOTA_GITHUB), 200);
    await o.expectNoWrite(0, "config diff", FILE);

    const urls = await urlsOf(o);
    const edited = FILE.replace("    forward_headers: [X-Acme-*]\n", "").replace(
      "id_field: id",
      "type_field: t",
    )
      .replace("/stripe", "/moved");
    o.env.PYLOTA_GITHUB = '"hunter2-quoted"';
    assert.match(JSON.stringify(await o.expectNoWrite(1, "config apply", edited)), /secrets.0.*is in quotes/);
    o.env.PYLOTA_GITHUB = 'literal:"hunter2-quoted"';
    assert.match((await o.expect(1, "config apply", edited)).text, /github loses its current secrets/);
    const changed = await o.expect(0, "config apply --yes", edited);
    assert.deepEqual(linesOf(changed), [
      "~ sources.github",
      '    forward_headers: ["X-Acme-*"] -> []',
      "    secrets: changed",
      "~ sources.live.endpoints.app",
      `    url: "${URL_OK}/stripe" -> "${URL_OK}/moved"`,
      "~ sources.shop",
      '    custom.id_field: "id" -> null',
      '    custom.type_field: null -> "t"',
    ]);
    assert.deepEqual([await push(o, ENV.PYLOTA_GITHUB), await push(o, '"hunter2-quoted"')], [401, 200]);
    assert.deepEqual(await urlsOf(o), urls);
    await o.expectNoWrite(0, "config diff", edited);
    await o.expectNoWrite(0, "config apply --prune", edited.replace(/ +secrets.*\n/, ""));
    assert.doesNotMatch(JSON.stringify([diff, applied, changed]), /hunter2|\/in\/\w{26}/);
  }),
);

Deno.test("config sources: an export changes nothing, and recreates namesakes on an empty service", async () => {
  let exported = "";
  const env = {
    PYLOTA_GITHUB_SECRETS_0: "hunter2-a",
    PYLOTA_GITHUB_SECRETS_1: "hunter2-b",
    PYLOTA_GITHUB_ACME_ENDPOINTS_CRM_HEADERS_X_KEY: "hunter2-c",
  };
  await withOperator(async (o) => {
    assert.equal((await o.expect(0, "config export")).json.sources, undefined);
    const create = (tenant: string, body: object) => o.call("POST", `/v1/tenants/${tenant}/sources`, body);
    const github = { name: "github", provider: "github" }, handler = { source: "github", url: URL_OK };
    await create("pylota:sources", {
      ...github,
      secrets: ["hunter2-a", "hunter2-b"],
      forward_headers: ["X-A"],
    });
    await create("acme", github);
    await create("birch", github);
    const custom = { header: "X-Sig", value: "{hex}", forward_headers: ["X-Old"] };
    await create("acme", { name: "shop", provider: "custom", custom });
    await o.call("POST", "/v1/tenants/pylota:sources/webhooks", handler);
    const crm = {
      ...handler,
      external_id: "crm",
      events: ["github.push"],
      headers: { "X-Key": "hunter2-c" },
    };
    await o.call("POST", "/v1/tenants/acme/webhooks", crm);
    const { text, json } = await o.expect(0, "config export");
    assert.deepEqual(Object.keys(json.sources), ["github", "github@acme", "github@birch", "shop"]);
    assert.doesNotMatch(exported = text, /hunter2|\/in\/\w{26}/);

    const unset = await o.expectNoWrite(0, "config diff --prune", text);
    assert.equal(unset.notices.filter((one) => /is not compared/.test(one)).length, 3);
    assert.match(
      (await o.expectNoWrite(1, "config apply", text)).text,
      /needs the variable PYLOTA_GITHUB_SECRETS_0/,
    );
    o.env = env;
    await o.expectNoWrite(0, "config apply --prune", text);
    o.env = { PYLOTA_GITHUB_SECRETS_1: "hunter2-a" };
    assert.match((await o.expectNoWrite(4, "config diff", text)).text, /secrets: changed/);
  })();
  await withOperator(async (o) => {
    await o.expectNoWrite(3, "config diff", exported);
    o.env = env;
    await o.expect(0, "config apply", exported);
    assert.equal((await o.expect(0, "config export")).text, exported);
  }, 8)();
});

Deno.test(
  "config sources: only --prune deletes, and only in a section that the file has",
  withOperator(async (o) => {
    o.env = ENV;
    await o.expect(0, "config apply", FILE);
    await o.expectNoWrite(0, "config apply --prune", { types: {}, policies: {}, endpoints: {} });
    const github = { forward_headers: ["X-Acme-*"] }, shop = { custom: { header: "X-Sig", value: "{hex}" } };
    const moved = await o.expectNoWrite(1, "config apply --prune", { sources: { github, shop } });
    assert.match(moved.text, /sources.shop would replace the source of that name in the tenant "ours"/);

    const file = { sources: { github: { ...github, endpoints: {} } } };
    assert.deepEqual(
      linesOf(await o.expectNoWrite(0, "config apply", file)).map((one) => one.split(" is")[0]),
      [
        "? sources.github.endpoints.app",
        "? sources.live",
        "? sources.shop@ours",
      ],
    );
    assert.deepEqual(linesOf(await o.expect(0, "config apply --prune --yes", { sources: { github } })), [
      "- sources.live",
      "- sources.live.endpoints.app",
      "- sources.shop@ours",
    ]);
    assert.deepEqual(linesOf(await o.expect(0, "config apply --prune --yes", file)), [
      "- sources.github.endpoints.app",
    ]);
    assert.deepEqual((await o.call("GET", "/v1/tenants/pylota:sources/webhooks")).data, []);
    assert.equal(await push(o, ENV.PYLOTA_GITHUB), 200);
  }),
);

Deno.test(
  "config sources: a file with a refused entry writes nothing",
  withOperator(async (o) => {
    const { tenant_id } = await o.call("POST", "/v1/tenants/ours/sources", {
      name: "pay",
      provider: "stripe",
    });
    const handler = (fields: string): string =>
      `zoom: { endpoints: { app: { url: "${URL_OK}", ${fields} } } }`;
    const cases: [entry: string, said: RegExp][] = [
      ["pay: { tenant: ours, provider: paddle }", /line 3: sources.pay.provider cannot change from stripe/],
      [`pay: { tenant: ${tenant_id}, provider: stripe }`, /tenant must be written as "ours"/],
      [`zoom: { tenant: ten_${"0".repeat(26)} }`, /tenant is the id of no tenant/],
      ["zoom@ours: { tenant: other }", /tenant must be left out/],
      ["slack@pylota:sources: {}", /is the same source as an earlier entry/],
      ["billing: {}", /billing.provider (is required|must be)/],
      [`zoom: { url: "${URL_OK}" }`, /zoom.url belongs to a handler/],
      ["Zoom: {}", /has a name that must be 1 to 40/],
      ["stripe: { secrets: hunter2 }", /secrets.0 must be/],
      ["stripe: { secret: hunter2 }", /stripe.secret .*secrets/],
      ["stripe: { secrets: { withheld: true }, nonsense: 1 }", /stripe.nonsense/],
      ["zoom: { forward_headers: [Authorization] }", /holds a credential/],
      ["zoom: { endpoints: { app: null } }", /endpoints.app must be an object/],
      [
        'zoom: { endpoints: { app: { url: "ftp://example.com" } } }',
        /line 3: sources.zoom.endpoints.app.url/,
      ],
      [handler("events: [meeting.started]"), /app.events.0 must begin with the source's name/],
      [handler("body: envelope"), /app.body cannot be combined with source/],
      [handler("source: slack"), /app.source cannot be declared/],
      [handler("filter: { a: }"), /app.filter.a has no value/],
      [handler("description: "), /app.description has no value/],
    ];
    for (const [entry, said] of cases) {
      const { text } = await o.expectNoWrite(1, "config apply", `sources:\n  slack: {}\n  ${entry}\n`);
      assert.match(text, said);
      assert.doesNotMatch(text, /hunter2/);
    }
    const entries = [{ section: "sources", name: "slack", settings: 5 }];
    assert.match(
      (await o.call("POST", "/v1/config/apply", { entries })).results[0].errors[0].message,
      /object/,
    );
    const file = { branding: { name: "Northwind" }, sources: { slack: {} } };
    o.key = (await o.api.key({ permissions: ["webhooks:read", "webhooks:manage"] })).secret;
    assert.match(
      (await o.expect(1, "config apply", { sources: file.sources })).text,
      /this key may not create/,
    );
    o.key = (await o.api.key()).secret;
    await o.becomePartner();
    assert.match(
      (await o.expectNoWrite(1, "config apply", file)).text,
      /only a platform key manages sources/,
    );
    assert.equal((await o.call("GET", "/v1/config")).sources, undefined);
  }),
);

Deno.test(
  "config.md: a source is applied without its secret, which then arrives at the same URL",
  withOperator(async (o) => {
    const file = /^sources:[^`]*/m.exec(guide)![0];
    await o.expect(0, "config apply", file.replace(/ +secrets.*\n/, ""));
    const [{ url }] = await sourcesOf(o);
    assert.match((await o.expectNoWrite(3, "config diff", file)).text, /secrets: added/);
    o.env.PYLOTA_STRIPE_SECRET = secretOf("A");
    await o.expect(0, "config apply", file);
    assert.deepEqual((await sourcesOf(o)).map((one) => [one.url, one.secret_count]), [[url, 1]]);
  }),
);
