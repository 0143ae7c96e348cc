/** Where the links of an alert and of the confirmation page lead, with and without a session. */
import assert from "node:assert/strict";
import { ORIGIN, Visitor } from "../../routes/console/support.ts";
import { confirmLink, OPS, type Scene, scene } from "./support.ts";

const BRANDING = {
  name: "Northwind",
  back_url: "https://app.example.com/hooks",
  support: "help@example.com",
};
const endpointLink = (s: Scene): string => /View the endpoint:\n(\S+)/.exec(s.mail.last.text)![1]!;

async function portalVisitor(s: Scene, tenant = s.tenant.id): Promise<Visitor> {
  const visitor = new Visitor(s.site);
  await visitor.enter((await s.site.ok("POST", `/v1/tenants/${tenant}/portal-links`, { mode: "read" })).url);
  return visitor;
}

Deno.test(
  "without a session, an alert's link says how to sign in and shows nothing of the endpoint",
  scene(async (s) => {
    await s.subscribe();
    await s.fail();
    const link = endpointLink(s), plain = await s.open("GET", link);
    assert.doesNotMatch(s.mail.last.text + s.mail.last.html + plain.text, /API key/);
    assert.match(plain.text, /Sign in to the application that sends you these events/);
    await s.site.ok("PUT", "/v1/branding", BRANDING);
    const { status, text } = await s.open("GET", link);
    assert.equal(status, 200);
    for (const part of ["Sign in to Northwind", `href="${BRANDING.back_url}"`, "mailto:help@example.com"]) {
      assert.ok(text.includes(part), part);
    }
    assert.doesNotMatch(text, /whk_|ten_|hooks\.example|pmk_|pylota/i);
    assert.equal((await s.open("GET", link.replace("token=", "token=x"))).text, plain.text);
  }),
);

Deno.test(
  "with a session that is not another tenant's, an alert's link leads to the endpoint",
  scene(async (s) => {
    await s.subscribe();
    await s.fail();
    const path = endpointLink(s).slice(ORIGIN.length), operator = new Visitor(s.site);
    await operator.signIn(s.site.token);
    for (const visitor of [await portalVisitor(s), operator]) {
      assert.equal((await visitor.get(path)).location, `/console/endpoints/${s.endpoint.id}`);
      assert.equal((await visitor.get(`${path}%0A/..`)).location, `/console/${s.tenant.id}`);
    }
    const other = await portalVisitor(s, (await s.w.tenant()).id);
    assert.match((await other.get(path)).text, /for another account/);
  }),
);

Deno.test(
  "the page of a confirmed address leads on to the webhooks",
  scene(async (s) => {
    await s.add(OPS);
    const onward = async (): Promise<string> =>
      /href="([^"]+)">Open your webhooks/.exec(
        (await s.open("POST", confirmLink(s.mail.last.text))).text,
      )![1]!;
    assert.equal((await (await portalVisitor(s)).get(await onward())).location, `/console/${s.tenant.id}`);
    await s.site.ok("PUT", "/v1/branding", BRANDING);
    assert.equal(await onward(), BRANDING.back_url);
  }),
);
