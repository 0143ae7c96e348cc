import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { createHmac } from "node:crypto";
import { redeemPortalLink } from "../../../actors/accounts/portal/portal.ts";
import { HOUR_MS } from "../../../lib/limits.ts";
import { type Json, START } from "../api/support.ts";
import { failed, invalidFields, succeeded, type SvixApi, withSvixApi } from "./support/api.ts";

const access = async (api: SvixApi, app: string, body: unknown = {}, token?: string) =>
  succeeded(await api.svix("POST", `/auth/app-portal-access/${app}`, body, token));

const redeem = async ({ services }: SvixApi, url: string) =>
  (await redeemPortalLink(
    { ...services, pepper: services.config.keyPepper },
    new URL(url).searchParams.get("token")!,
  ))!.session;

Deno.test(
  "the portal call returns our portal and a token for that application, both until the expiry",
  withSvixApi(async (api) => {
    const [own] = [await api.app("own"), await api.app("other")];
    const { url, token } = await access(api, "own", { expiry: 3_600 });
    assert.match(url, /^http:\/\/api\.pylota\.dev\/console\/portal\?token=/);
    assert.equal((await redeem(api, url)).expires_at, START + HOUR_MS);
    for (const name of ["own", own.id]) {
      assert.deepEqual(succeeded(await api.svix("GET", `/app/${name}`, undefined, token)), own);
    }
    failed(await api.svix("GET", "/app/other", undefined, token), 404, "not_found");
    failed(await api.svix("GET", "/app", undefined, token), 403, "insufficient access");
    failed(await api.svix("POST", "/auth/app-portal-access/own", {}, token), 403, "insufficient access");
    assert.equal((await api.call("GET", "/v1/tenants/own/webhooks", { key: token })).status, 401);
    api.now += HOUR_MS;
    failed(await api.svix("GET", "/app/own", undefined, token), 401, "authentication_failed");
  }),
);

Deno.test(
  "a token ends with a logout, and with the key that created it",
  withSvixApi(async (api) => {
    await api.app("a");
    const maker = await api.key();
    const [first, second] = [
      await access(api, "a", {}, maker.secret),
      await access(api, "a", {}, maker.secret),
    ];
    const statuses = () =>
      Promise.all(
        [first, second].map(async ({ token }) => (await api.svix("GET", "/app/a", undefined, token)).status),
      );
    succeeded(await api.svix("POST", "/auth/logout", undefined, first.token), 204);
    assert.deepEqual(await statuses(), [401, 200]);
    await api.call("DELETE", `/v1/keys/${maker.row.id}`, { key: api.token });
    assert.deepEqual(await statuses(), [401, 401]);
  }),
);

Deno.test(
  "the portal call creates a missing application only from `application`, and never grants more than asked",
  withSvixApi(async (api) => {
    const call = (body: unknown) => api.svix("POST", "/auth/app-portal-access/new", body);
    const application = { name: "New", uid: "new" };
    failed(await call({}), 404, "not_found");
    assert.deepEqual(invalidFields(await call({ application: { name: "N", uid: "x" } })), [
      "body.application.uid",
    ]);
    const partly = { application, capabilities: ["ViewBase", "ManageEndpoint"] };
    assert.deepEqual(invalidFields(await call(partly)), ["body.capabilities"]);
    failed(await api.svix("GET", "/app/new"), 404, "not_found");

    const all = ["ViewBase", "ManageEndpoint", "ManageTransformations", "CreateAttempts"];
    const table: [body: Json, manages: boolean][] = [
      [{ application }, true],
      [null, true],
      [{ readOnly: true }, false],
      [{ readOnly: true, capabilities: all }, false],
      [{ capabilities: ["ViewBase"] }, false],
      [{ capabilities: all, featureFlags: [], sessionId: "s" }, true],
    ];
    for (const [body, manages] of table) {
      const { portal } = await redeem(api, succeeded(await call(body)).url);
      assert.equal(portal!.permissions.includes("webhooks:manage"), manages, JSON.stringify(body));
    }
    assert.ok(succeeded(await api.svix("POST", "/auth/dashboard-access/new/")).token);
  }),
);

Deno.test(
  "CORS is for application tokens only, errors included",
  withSvixApi(async (api) => {
    await api.app("a");
    const { token } = await access(api, "a"), origin = "https://app.example.com";
    const allowed = async (path: string, key: string) =>
      (await api.call("GET", path, { key, headers: { origin } })).headers.get("access-control-allow-origin");
    for (const path of ["/api/v1/app/a", "/api/v1/app/b", "/api/v1/stream"]) {
      assert.deepEqual([await allowed(path, token), await allowed(path, api.token)], ["*", null], path);
    }
    assert.equal(await allowed("/v1/tenants/a", token), null);
    const headers = { origin, "access-control-request-headers": "authorization,svix-req-id" };
    const preflight = await api.call("OPTIONS", "/api/v1/app/a", { headers });
    assert.equal(preflight.status, 204);
    assert.equal(preflight.headers.get("access-control-allow-headers"), "authorization,svix-req-id");
  }),
);

const SECRET = "a PUBLIC looking secret";
const UNVERIFIED = /its signature cannot be verified\. .*PM_SVIX_JWT_SECRET/;
const ORG = "org_23rb8YdGqMT0qIzpgGwdXfHirMu";

function jwt(claims: Json, secret = SECRET, alg = "HS256"): string {
  const signed = [{ alg, typ: "JWT" }, claims].map((part) =>
    Buffer.from(JSON.stringify(part)).toString("base64url")
  ).join(".");
  return `${signed}.${createHmac("sha256", secret).update(signed).digest("base64url")}`;
}

Deno.test(
  "an organization's HS256 token acts as a stored key that can be revoked; an application's reaches only that one",
  withSvixApi(async (api) => {
    const seconds = START / 1_000,
      token = jwt({ sub: ORG, iat: seconds, nbf: seconds + 60, exp: seconds + 600 });
    const app = succeeded(await api.svix("POST", "/app", { name: "A", uid: "a" }, token), 201);
    await api.app("b");
    assert.ok((await access(api, "a", {}, token)).token);
    assert.equal((await api.call("GET", "/v1/tenants", { key: token })).status, 401);

    const ofApp = jwt({ org: ORG, sub: app.id });
    const statusOf = async (path: string, token: string) =>
      (await api.svix("GET", path, undefined, token)).status;
    assert.deepEqual(await Promise.all(["/app/a", "/app/b", "/app"].map((path) => statusOf(path, ofApp))), [
      200,
      404,
      403,
    ]);

    const allowedOrigin = async (key: string) =>
      (await api.call("GET", "/api/v1/app/a", { key, headers: { origin: "https://app.example.com" } }))
        .headers.get("access-control-allow-origin");
    assert.deepEqual([await allowedOrigin(ofApp), await allowedOrigin(token)], ["*", null]);

    const refused: Record<string, string> = {
      "another secret": jwt({ sub: ORG }, "other"),
      "another algorithm": jwt({ sub: ORG }, SECRET, "none"),
      "expired": jwt({ sub: ORG, exp: seconds }),
      "not valid yet": jwt({ sub: ORG, nbf: seconds + 3_600 }),
      "no subject": jwt({}),
      "an application without its organization": jwt({ sub: app.id }),
      "an organization as the application": jwt({ org: ORG, sub: ORG }),
      "a malformed organization": jwt({ org: 1, sub: ORG }),
    };
    for (const [why, token] of Object.entries(refused)) {
      assert.equal(await statusOf("/app/a", token), 401, why);
    }

    const keys = succeeded(await api.call("GET", "/v1/keys", { key: api.token })).data;
    const { id } = keys.find(({ name }: Json) => name === "PM_SVIX_JWT_SECRET");
    await api.call("DELETE", `/v1/keys/${id}`, { key: api.token });
    assert.deepEqual([await statusOf("/app/a", token), await statusOf("/app/a", ofApp)], [401, 401]);
  }, { svixJwtSecret: SECRET }),
);

Deno.test(
  "without a secret no HS256 token is accepted",
  withSvixApi(async (api) => {
    for (const secret of [SECRET, ""]) {
      const answer = await api.svix("GET", "/app", undefined, jwt({ sub: ORG }, secret));
      assert.match(failed(answer, 401, "authentication_failed"), UNVERIFIED);
    }
  }),
);

Deno.test(
  "a refused token is told why, but a guess learns nothing",
  withSvixApi(async (api) => {
    await api.app("a");
    const seconds = START / 1_000, ended = await access(api, "a");
    succeeded(await api.svix("POST", "/auth/logout", undefined, ended.token), 204);
    const table: [token: string, words: RegExp][] = [
      [jwt({ sub: ORG, exp: seconds }), /has expired\. Sign/],
      [jwt({ sub: ORG, nbf: seconds + 3_600 }), /nbf/],
      [jwt({}), /claims/],
      [jwt({ org: ORG, sub: "b" }), /application does not exist/],
      [jwt({ org: ORG, sub: "b", exp: seconds }, "other"), UNVERIFIED],
      [jwt({}, "other"), UNVERIFIED],
      [ended.token, /was ended or is unknown.*portal call/],
      [`pma_${"a".repeat(43)}`, /was ended or is unknown.*portal call/],
    ];
    for (const [token, words] of table) {
      const answer = await api.svix("GET", "/app/a", undefined, token);
      assert.match(failed(answer, 401, "authentication_failed"), words);
      assert.equal(answer.headers.get("www-authenticate"), "Bearer");
    }
    const { token } = await access(api, "a", { readOnly: true });
    const denied = async (path: string) =>
      failed(await api.svix("GET", path, undefined, token), 403, "insufficient access");
    assert.match(await denied("/app/a/endpoint/e/secret"), /read-only.*readOnly/);
    assert.match(await denied("/app"), /token of one application/);
  }, { svixJwtSecret: SECRET }),
);
