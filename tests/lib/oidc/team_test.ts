/** Who is signed in, and what ends a session or a person's portal link. */
import assert from "node:assert/strict";
import { SESSION_MS } from "../../../actors/accounts/sessions/sessions.ts";
import { MAX_SESSIONS_PER_OPERATOR, signInKey } from "../../../actors/accounts/sessions/sign_ins.ts";
import { parseKey } from "../../../lib/api_key_text.ts";
import { complete, firstSite } from "../../actors/accounts/deletion/support.ts";
import { type Api, type Json, refused, URL_OK, withApi } from "../../routes/api/support.ts";
import { fill } from "../../routes/console/management/support.ts";
import { signedIn, Visitor } from "../../routes/console/support.ts";
import { world } from "../../support/world.ts";
import { configureSso, signedInPerson } from "./person.ts";
import { roleShown, ssoTest } from "./support.ts";

const TEAM = "/console/platform/team";
const test = (name: string, body: (api: Api, key: string) => Promise<void>) =>
  Deno.test(`team: ${name}`, withApi(async (api) => await body(api, (await api.key()).secret)));

const listed = async (api: Api, key: string): Promise<string[]> =>
  (await api.call("GET", "/v1/sign-ins", { key })).body.data
    .map(({ type, name, role, sessions }: Json) => `${type} ${name} ${role} ${sessions}`).sort();

async function linkOf(person: Visitor, tenant: string): Promise<string> {
  const { text } = await person.post(`/console/${tenant}/access`, { mode: "manage", minutes: "10080" });
  return /http[^"<>]+portal\?token=[\w-]+/.exec(text)![0];
}

test("an admin sees people and platform keys, and ends all sessions of one", async (api, key) => {
  const admin = await signedInPerson(api, "admin"), byKey = await signedIn(api, key), name = "<i>Sam</i>";
  const sams = [
    await signedInPerson(api, "support", { name }),
    await signedInPerson(api, "support", { name }),
  ];
  await signedIn(api, (await api.key({ level: "tenant", tenant_id: await api.tenant(key, "acme") })).secret);
  assert.deepEqual(await listed(api, key), [
    "key test admin 1",
    `person ${name} support 2`,
    "person Ada admin admin 1",
  ]);
  const { text } = await admin.get(TEAM);
  assert.match(text, /&lt;i&gt;Sam.*support@staff.example.com.*Support.*2 sessions/);
  for (const _ of ["once", "twice"]) {
    assert.equal((await admin.post(`${TEAM}/${sams[0]!.id}/end`)).status, 303);
  }
  assert.deepEqual(await Promise.all([...sams, byKey].map(roleShown)), [null, null, "API key, Admin"]);
  await admin.post(/[^"]+key_\w+\/end/.exec(text)![0]);
  assert.equal(await roleShown(byKey), null);
  assert.deepEqual(await listed(api, key), ["person Ada admin admin 1"]);
  const { data } = (await api.call("GET", `/v1/audit-events?actor=${admin.id}`, { key })).body;
  assert.deepEqual(data.map(({ action }: Json) => action), [
    "sign_in.ended",
    "sign_in.ended",
    "person.signed_in",
  ]);
});

test("a key cannot sign out somebody who may do more", async (api) => {
  const admin = await signedInPerson(api, "admin"),
    { secret: key } = await api.key({ permissions: ["keys:manage"] });
  refused(await api.call("DELETE", `/v1/sign-ins/${admin.id}`, { key }), 403, "key_scope_exceeded");
  assert.ok(!(await (await signedIn(api, key)).get(TEAM)).text.includes(`${admin.id}/end`));
  assert.equal(await roleShown(admin), "Admin");
});

test("a session ends at sign-out, with its key, or after 12 hours", async (api, key) => {
  const [leaving, staying] = [await signedInPerson(api, "viewer"), await signedInPerson(api, "viewer")];
  const cookie = leaving.cookies.get("pm_session")!, { secret, row } = await api.key();
  assert.equal((await leaving.post("/console/sign-out")).location, "/console/sign-in");
  leaving.cookies.set("pm_session", cookie);
  await signedIn(api, secret);
  await api.call("DELETE", `/v1/keys/${row.id}`, { key });
  api.now += SESSION_MS - 1;
  assert.deepEqual([await roleShown(leaving), await roleShown(staying)], [null, "Viewer"]);
  assert.deepEqual(await listed(api, key), ["person Ada viewer viewer 1"]);
  api.now++;
  assert.deepEqual([await roleShown(staying), await listed(api, key)], [null, [
    "person Ada viewer viewer 0",
  ]]);
});

test("changed settings apply to open sessions and to their links", async (api, key) => {
  const person = await signedInPerson(api, "admin"),
    tenant = await api.tenant(key, "acme"),
    customer = new Visitor(api);
  await customer.enter(await linkOf(person, tenant));
  const access =
    async () => [await roleShown(person), (await customer.get(`/console/${tenant}/endpoints/new`)).status];
  assert.deepEqual(await access(), ["Admin", 200]);
  configureSso(api, { PM_OIDC_ADMINS: "", PM_OIDC_SUPPORT: "admin" });
  assert.deepEqual(await access(), ["Support", 403]);
  const { body } = await api.call("POST", `/v1/tenants/${tenant}/webhooks`, {
    key,
    body: { url: URL_OK, events: ["*"] },
  });
  assert.equal((await customer.post(`/console/endpoints/${body.id}/pause`)).status, 303);
  for (const env of [{ PM_OIDC_ADMINS: "" }, { PM_OIDC_ISSUER: "http://127.0.0.1:2" }]) {
    configureSso(api, env);
    assert.deepEqual(await access(), [null, 303]);
  }
  api.services.oidc = undefined;
  assert.deepEqual(await access(), [null, 303]);
});

test("a person's links outlive the sign-out, and end for good when an admin ends them", async (api, key) => {
  const person = await signedInPerson(api, "admin"),
    tenant = await api.tenant(key, "acme"),
    customer = new Visitor(api);
  const [used, unused] = [await linkOf(person, tenant), await linkOf(person, tenant)];
  await person.post("/console/sign-out");
  api.now += 2 * SESSION_MS;
  await signedInPerson(api, "admin");
  await customer.enter(used);
  assert.equal((await customer.get(`/console/${tenant}/endpoints`)).status, 200);
  await api.call("DELETE", `/v1/sign-ins/${person.id}`, { key });
  await signedInPerson(api, "admin");
  await customer.enter(unused);
  assert.equal((await customer.get(`/console/${tenant}/endpoints`)).status, 303);
  assert.equal([...customer.cookies.keys()].filter((name) => name.includes("portal")).length, 1);
});

ssoTest(
  "a person is the subject, and the latest sign-in decides for all browsers",
  async ({ api, idp, browser, signIn }) => {
    await signIn("admin");
    const earlier = new Visitor(api);
    earlier.cookies.set("pm_session", browser.cookies.get("pm_session")!);
    browser.cookies.clear();
    for (
      const [login, claims, role] of [
        ["viewer", { email: "admin@example.com" }, "Admin"],
        ["admin", { email: "renamed@example.com", groups: ["support"] }, "Support"],
        ["admin", { groups: [] }, null],
      ] as const
    ) {
      idp.accounts[login] = claims;
      await signIn(login);
      assert.equal(await roleShown(earlier), role);
    }
  },
);

test("the sessions of one key are bounded, and all of them can be ended", async (api, key) => {
  const { row, secret } = await api.key(), oldest = await signedIn(api, secret);
  for (let i = 0; i < MAX_SESSIONS_PER_OPERATOR; i++) {
    await signInKey(api.services, row, parseKey(secret)!.lookup);
  }
  assert.deepEqual([await roleShown(oldest), await listed(api, key)], [null, [
    `key test admin ${MAX_SESSIONS_PER_OPERATOR}`,
  ]]);
  await api.call("DELETE", `/v1/sign-ins/${row.id}`, { key });
  assert.deepEqual(await Array.fromAsync(api.kv.list({ prefix: ["session"] })), []);
});

Deno.test("team: the deletion of a tenant signs no person out", async () => {
  await world(async (w) => {
    const site = await firstSite(w), person = await signedInPerson(site, "viewer"), { id } = await w.tenant();
    await site.ok("DELETE", `/v1/tenants/${id}`);
    await complete(w);
    assert.ok((await site.ok("GET", `/v1/tenant-deletions/${id}`)).completed_at);
    assert.equal(await roleShown(person), "Viewer");
  });
});

test("the event about a policy that a person changed keeps to its schema", async (api, key) => {
  const tenant = await api.tenant(key, "acme");
  await fill(await signedInPerson(api, "admin"), `/console/${tenant}/settings`, {
    "retention.events_days": "7",
  });
  const [{ id }] = (await api.call("GET", `/v1/tenants/${tenant}/events`, { key })).body.data;
  assert.match(
    (await api.call("GET", `/v1/events/${id}`, { key })).text,
    /"by":"platform","actor_key_id":null/,
  );
});
