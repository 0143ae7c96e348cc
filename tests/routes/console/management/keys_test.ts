/** The console's pages for API keys. */
import assert from "node:assert/strict";
import { DAY_MS, HOUR_MS } from "../../../../lib/limits.ts";
import { refused, withApi, world } from "../../api/support.ts";
import { signedInPerson } from "../../../lib/oidc/person.ts";
import { type Got, samePage, signedIn, Visitor } from "../support.ts";
import { errorAt, fill, formOf, submit } from "./support.ts";

const secretOf = ({ text }: Got): string | undefined => /<code id="secret">([^<]+)/.exec(text)?.[1];

Deno.test(
  "console keys: a key is shown once, and a repeated form creates and rotates only once",
  withApi(async (api) => {
    const { platform: key, lone } = await world(api), visitor = await signedIn(api, key);
    const listed = async () =>
      (await api.call("GET", `/v1/keys?tenant_id=${lone}`, { key })).body.data
        .filter(({ name }: { name: string }) => name === "<b>CI</b>");
    const works = async (key: string) => (await api.call("GET", "/v1/event-types", { key })).status === 200;
    const form = await visitor.get("/console/platform/keys/new"), opened = api.now;
    const fields = { name: "<b>CI</b>", level: "tenant", tenant_id: lone, preset: "read", expiry: "30" };
    const created = await submit(visitor, form, fields), secret = secretOf(created)!;
    assert.equal(created.headers.get("cache-control"), "no-store");
    api.now += 1_000;
    const repeated = await submit(visitor, form, fields);
    assert.match(repeated.text, /No second key was created/);
    assert.match((await submit(visitor, form, { ...fields, preset: "all" })).text, /with other values/);
    const [row, ...others] = await listed();
    assert.deepEqual([row.permissions, Date.parse(row.expires_at), others], [
      ["webhooks:read", "events:read"],
      opened + 30 * DAY_MS,
      [],
    ]);
    const list = await visitor.get("/console/platform/keys");
    assert.match(list.text, new RegExp(`&lt;b&gt;CI&lt;/b&gt;</b>\\s*<small[^>]*>${row.id}<`));
    for (const { text } of [repeated, list]) assert.ok(!text.includes(secret));

    const rotation = await visitor.get(`/console/keys/${row.id}/rotate`);
    const next = secretOf(await submit(visitor, rotation, { overlap_hours: "1" }))!;
    assert.equal(secretOf(await submit(visitor, rotation, { overlap_hours: "1" })), undefined);
    assert.deepEqual([(await listed()).length, await works(secret), await works(next)], [2, true, true]);
    api.now += HOUR_MS;
    assert.deepEqual([await works(secret), await works(next)], [false, true]);
    const revoke = `/console/keys/${(await listed())[0].id}/revoke`;
    await visitor.post(revoke);
    assert.equal(await works(next), true, "not confirmed");
    assert.equal((await fill(visitor, revoke)).location, "/console/platform/keys?done=revoked");
    assert.equal(await works(next), false);
    assert.match((await visitor.get(`/console/${lone}/keys`)).text, /Revoked[^]*Expired/);
  }),
);

Deno.test(
  "console keys: revoking the session's key and the last platform key is warned of",
  withApi(async (api) => {
    const own = await api.key(), visitor = await signedIn(api, own.secret);
    const path = `/console/keys/${own.row.id}/revoke`;
    await api.key({ permissions: ["events:read"] });
    assert.match((await visitor.get(path)).text, /last platform key[^]*signed in with this key/);
    assert.match((await (await signedInPerson(api, "admin")).get(path)).text, /last platform key/);
    const other = await api.key();
    assert.doesNotMatch((await visitor.get(path)).text, /last platform key/);
    assert.doesNotMatch((await visitor.get(`/console/keys/${other.row.id}/revoke`)).text, /signed in with/);
    assert.match((await fill(visitor, path)).location!, /sign-in/);
    assert.equal((await visitor.get("/console/platform/keys")).status, 303);

    const second = await signedIn(api, other.secret);
    const rotated = await fill(second, `/console/keys/${other.row.id}/rotate`, { overlap_hours: "0" });
    assert.match(rotated.text, /This session has ended/);
    await signedIn(api, secretOf(rotated)!);
  }),
);

Deno.test(
  "console keys: no key creates, sees or ends more than it holds, and a portal has no keys",
  withApi(async (api) => {
    const { p, q, platform } = await world(api), path = `/console/${p.id}/keys/new`;
    const limited = await api.key({
      level: "partner",
      partner_id: p.id,
      permissions: ["keys:manage", "events:write"],
      expires_at: api.now + 10 * DAY_MS,
    });
    const visitor = await signedIn(api, limited.secret);
    assert.doesNotMatch((await visitor.get(path)).text, /audit:read|value="platform"|In 30 days/);
    const table: [fields: Record<string, string>, message: RegExp][] = [
      [{ level: "platform" }, /wider than partner/],
      [{ preset: "custom", permissions: "audit:read" }, /exceed yours/],
      [{ preset: "custom" }, /choose at least one/],
      [{ level: "tenant", tenant_id: q.tenant }, /tenant_id-error">was not found/],
      [{ level: "tenant" }, /tenant_id-error/],
      [{ expiry: "date", expires_at: "2099-01-01" }, /expires_at-error">must not be after/],
      [{ expiry: "date", expires_at: "2001-01-01" }, /expires_at-error">must be in the future/],
      [{ expiry: "date" }, /expires_at-error/],
      [{ expiry: "soon" }, /expires_at-error/],
    ];
    for (const [fields, message] of table) {
      const got = await fill(visitor, path, { name: "kept", ...fields });
      assert.deepEqual([got.status, formOf(got).fields.name], [400, "kept"], JSON.stringify(fields));
      assert.match(got.text, message);
    }
    assert.notEqual(errorAt(await fill(visitor, path, { name: " " }), "name"), "");
    assert.equal((await fill(visitor, path, { name: "defaults" })).status, 201);

    const stronger = await api.key({ level: "tenant", tenant_id: p.tenant });
    assert.match((await fill(visitor, `/console/keys/${stronger.row.id}/revoke`)).text, /exceed yours/);
    for (const { row } of [await api.key({ level: "tenant", tenant_id: q.tenant }), await api.key()]) {
      for (const action of ["revoke", "rotate"]) {
        const ask = (id: string) =>
          visitor.post(`/console/keys/${id}/${action}`, { confirm: id, overlap_hours: "0" });
        const theirs = await ask(row.id);
        assert.deepEqual([theirs.status, samePage(theirs)], [
          404,
          samePage(await ask(`key_7${"Z".repeat(25)}`)),
        ]);
      }
    }
    refused(await api.call("GET", "/v1/keys?all_scopes=true", { key: p.key }), 400, "invalid_request");

    const portal = new Visitor(api), link = { key: platform, body: { mode: "manage" } };
    await portal.enter((await api.call("POST", `/v1/tenants/${p.tenant}/portal-links`, link)).body.url);
    assert.doesNotMatch(
      (await portal.get(`/console/${p.tenant}/event-types`)).text,
      /API keys|Add event type/,
    );
    for (const page of ["keys", "keys/new", "event-types/new"]) {
      assert.equal((await portal.get(`/console/${p.tenant}/${page}`)).status, 403, page);
    }
  }),
);
