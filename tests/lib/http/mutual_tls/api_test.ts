/** An endpoint's `tls` in the API, in deliveries and on the pages. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { updateEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import type { DialResult, TlsIdentity } from "../../../../lib/runtime/ports.ts";
import { denoHost } from "../../../../runtimes/deno/host.ts";
import { type Answer, type Api, refused, START, URL_OK, withApi } from "../../../routes/api/support.ts";
import { signedIn, Visitor } from "../../../routes/console/support.ts";
import { world } from "../../../support/world.ts";
import { inDays, issue } from "./certificates.ts";

const root = issue("root", { isAuthority: true, until: inDays(200, START) });
const anna = issue("<anna>", { issuer: root, until: inDays(90, START) }),
  ben = issue("ben", { issuer: root });
const renewed = issue("renewed", { issuer: root, privateKey: anna.privateKey });
const ALL = { client_certificate: anna.cert, client_key: anna.key, ca: root.cert };
const KEY_LINE = anna.key.split("\n")[2]!;

async function endpointOf(api: Api, tls: unknown) {
  const key = (await api.key()).secret, tenant = await api.tenant(key, "acme");
  const created = await api.call("POST", `/v1/tenants/${tenant}/webhooks`, {
    key,
    body: { url: URL_OK, events: ["*"], tls },
  });
  const path = `/v1/webhooks/${created.body.id}`, test = () => api.call("POST", `${path}/test`, { key });
  return {
    key,
    tenant,
    created,
    test,
    page: `/console/endpoints/${created.body.id}`,
    read: (): Promise<Answer> => api.call("GET", path, { key }),
    change: (body: unknown): Promise<Answer> => api.call("PATCH", path, { key, body }),
    /** What the next request is dialled with. */
    dialled: (): Promise<TlsIdentity | undefined> => test().then(() => api.dialled.at(-1)!.tls),
  };
}

const storeText = async ({ kv }: Api): Promise<string> =>
  Deno.inspect(await Array.fromAsync(kv.list({ prefix: [] })), {
    depth: 9,
    strAbbreviateSize: 1e6,
    iterableLimit: 1e6,
  });

Deno.test(
  "tls: each part changes alone and at once, and the key is never shown or stored in clear",
  withApi(async (api) => {
    const { created, change, dialled, read } = await endpointOf(api, ALL);
    assert.deepEqual(created.body.tls.client_certificate, {
      subject: "CN=<anna>",
      issuer: "CN=root",
      fingerprint: new X509Certificate(anna.cert).fingerprint256,
      expires_at: "2027-01-07T12:00:00.000Z",
    });
    assert.ok(
      ![created.text, (await read()).text, await storeText(api), ...api.lines].join().includes(KEY_LINE),
    );
    const ids = new Set<string | undefined>();
    const steps: [tls: unknown, certificate?: string, key?: string, ca?: string][] = [
      [undefined, anna.cert, anna.key, root.cert],
      [{ client_certificate: renewed.cert }, renewed.cert, anna.key, root.cert],
      [{ ca: ben.cert }, renewed.cert, anna.key, ben.cert],
      [{ ca: null }, renewed.cert, anna.key],
      [{ client_certificate: ben.cert + ben.key, ca: root.cert }, ben.cert, ben.key, root.cert],
      [{ client_key: null }, undefined, undefined, root.cert],
      [null],
    ];
    for (const [tls, certificate, key, ca] of steps) {
      assert.equal((await change({ tls })).status, 200);
      const identity = await dialled();
      assert.deepEqual([identity?.certificate, identity?.key, identity?.ca], [certificate, key, ca]);
      ids.add(identity?.id);
    }
    assert.equal(ids.size, steps.length);
    assert.equal((await read()).body.tls, null);
    assert.doesNotMatch(await storeText(api), /BEGIN CERTIFICATE|tls_enc/);
  }),
);

Deno.test(
  "tls: a refused change leaves everything, and the key does not follow the URL",
  withApi(async (api) => {
    const { change, dialled } = await endpointOf(api, ALL),
      before = await dialled(),
      url = "https://other.example.com/";
    const cases: [body: unknown, path: string][] = [
      [{ tls: { client_certificate: ben.cert } }, "tls.client_certificate"],
      [{ tls: { client_key: ben.key } }, "tls.client_key"],
      [{ tls: { ...ALL, client_key: ben.key } }, "tls.client_key"],
      [{ tls: { client_certificate: null, client_key: anna.key } }, "tls.client_certificate"],
      [{ tls: { client_certificate: anna.cert, client_key: null } }, "tls.client_key"],
      [{ url }, "tls"],
      [{ url, tls: {} }, "tls.client_key"],
      [{ url, tls: { client_certificate: anna.cert } }, "tls.client_key"],
    ];
    for (const [body, path] of cases) refused(await change(body), 400, "invalid_request", [path]);
    assert.deepEqual(await dialled(), before);
    assert.equal((await change({ url: `${URL_OK}/v2` })).status, 200);
    assert.equal((await change({ url, tls: { client_key: anna.key } })).status, 200);
  }),
);

Deno.test("tls: another instance uses a renewed certificate for its next attempt", () =>
  world(async (w) => {
    const second = await w.isolate(), tenant = await w.tenant();
    const next = issue("next", { issuer: root, privateKey: ben.privateKey });
    const { id } = await w.endpoint(tenant, URL_OK, { tls: { client_certificate: ben.cert + ben.key } });
    await w.advance(100);
    await w.done(w.append(tenant, 1, "owner", second));
    await w.done(updateEndpoint(w.first.system, id, { tls: { client_certificate: next.cert } }, null));
    await w.advance(100);
    await w.done(w.append(tenant, 1, "owner", second));
    assert.deepEqual(w.net.to(URL_OK).map(({ from, tls }) => [from, tls?.certificate]), [
      [second.name, ben.cert],
      [second.name, next.cert],
    ]);
  }));

Deno.test("tls: it is refused where it would not be used", async () => {
  const deploy = denoHost({ onDeploy: true }),
    { whyNoIdentity } = deploy.pinnedDialer!({ ...deploy, permits: () => false });
  await withApi(async (api) => {
    const { created } = await endpointOf(api, ALL);
    refused(created, 409, "invalid_state");
    assert.match(created.text, /on this service: it runs on Deno Deploy/);
  }, { dialer: { whyNoIdentity } })();
});

const REJECTED: DialResult = {
  kind: "failed",
  error: "tls",
  detail: "alert",
  cause: "client_certificate_required",
};

Deno.test(
  "tls: the API, console and portal warn before a certificate expires, and after",
  withApi(async (api) => {
    const { key, tenant, page, read, test, change } = await endpointOf(api, ALL);
    const steps: [day: number, warning: RegExp | null, cause: string][] = [
      [59, null, "client_certificate_rejected"],
      [70, /anna.* expires in 20 days, on 2027-01-07 12:00 UTC/, "client_certificate_rejected"],
      [91, /anna.* expired on 2027-01-07/, "client_certificate_expired"],
      [190, /CN=root.* expires in 10 days/, "client_certificate_expired"],
    ];
    for (const [day, warning, cause] of steps) {
      api.now = START + day * DAY_MS;
      const portal = new Visitor(api);
      await portal.enter(
        (await api.call("POST", `/v1/tenants/${tenant}/portal-links`, { key, body: { mode: "read" } })).body
          .url,
      );
      const pages = [(await portal.get(page)).text, (await (await signedIn(api, key)).get(page)).text];
      for (const text of [(await read()).text, ...pages]) {
        if (warning === null) assert.doesNotMatch(text, /expire[sd] (in|on)/);
        else assert.match(text, warning);
      }
      assert.ok(!pages.join().includes("<anna>"));
      assert.equal((await test()).body.cause, cause);
    }
    const ca = root.cert + issue("root", { isAuthority: true }).cert;
    assert.equal((await change({ tls: { client_certificate: renewed.cert, ca } })).body.warnings, undefined);
    const { cert, key: serverKey } = issue("server", { isForServers: true });
    const { warnings } = (await change({ tls: { client_key: cert + serverKey } })).body;
    assert.match(warnings[0].message, /not issued for client authentication/);
  }, { dialer: { dial: () => Promise.resolve(REJECTED) } }),
);

Deno.test("tls: a closed connection points to the client certificate only if it was new", async () => {
  for (
    const [tls_ms, cause] of [[4, "closed_after_client_certificate"], [
      null,
      "closed_without_response",
    ]] as const
  ) {
    const steps = { connect_ms: tls_ms, tls_ms, first_byte_ms: null };
    const closed: DialResult = {
      kind: "failed",
      error: "connect",
      detail: "EPIPE",
      cause: "closed_without_response",
      steps,
    };
    await withApi(async (api) => {
      assert.equal((await (await endpointOf(api, ALL)).test()).body.cause, cause);
    }, { dialer: { dial: () => Promise.resolve(closed) } })();
  }
});

Deno.test(
  "tls: the forms save, renew and remove each part, and never show a stored key",
  withApi(async (api) => {
    const { key, page, dialled } = await endpointOf(api, undefined), visitor = await signedIn(api, key);
    const save = async (fields: Record<string, string>) => {
      const once = /name="once" value="([^"]+)"/.exec(
        (await visitor.get(`${page}/settings/certificates`)).text,
      )![1]!;
      return await visitor.post(`${page}/settings/certificates`, {
        once,
        ...fields,
      });
    };
    const swapped = await save({ client_certificate: anna.key, client_key: anna.cert });
    assert.match(swapped.text, /href="#client_certificate">Certificate: .*swapped/);
    const { text } = await save({ client_certificate: ben.cert, client_key: anna.key });
    assert.ok(text.includes(ben.cert.trim()) && text.includes(KEY_LINE), "what was typed is kept");
    await save({ client_certificate: anna.cert, client_key: anna.key });
    await save({ ca: root.cert });
    await save({ client_certificate: renewed.cert, client_key: "" });
    assert.deepEqual({ ...await dialled(), id: "" }, {
      id: "",
      certificate: renewed.cert,
      key: anna.key,
      ca: root.cert,
    });
    assert.match((await visitor.get(`${page}/settings/certificates`)).text, /CN=renewed/);
    assert.ok(!(await visitor.get(`${page}/settings/certificates`)).text.includes(KEY_LINE));
    await save({ no_client_certificate: "1" });
    assert.deepEqual({ ...await dialled(), id: "" }, { id: "", ca: root.cert });
  }),
);

Deno.test(
  "tls: a token server at a new origin needs the key again",
  withApi(async (api) => {
    const { key, page, change, read } = await endpointOf(api, ALL), visitor = await signedIn(api, key);
    const at = (token_url: string) => ({ type: "oauth2", token_url, client_id: "a", client_secret: "b" });
    const auth = at("https://login.example.com/token"), form = { auth: "oauth2", ...auth };
    assert.equal((await change({ auth: at(`${URL_OK}/token`) })).status, 200);
    assert.equal((await change({ auth, tls: { client_certificate: anna.cert } })).status, 400);
    assert.match(
      (await visitor.post(`${page}/settings/authentication`, form)).text,
      /Private key: must be given again/,
    );
    await visitor.post(`${page}/settings/authentication`, { ...form, token_client_key: anna.key });
    assert.equal((await read()).body.auth.token_url, auth.token_url);
    assert.equal((await change({ auth: at(`${auth.token_url}/v2`) })).status, 200);
  }),
);

Deno.test("tls: an unknown issuer has one cause at an endpoint with its own authority", async () => {
  for (const cause of ["certificate_untrusted", "certificate_chain_incomplete"] as const) {
    await withApi(async (api) => {
      const { test, change } = await endpointOf(api, ALL);
      assert.equal((await test()).body.cause, "certificate_other_authority");
      await change({ tls: { ca: null } });
      assert.equal((await test()).body.cause, cause);
    }, { dialer: { dial: () => Promise.resolve({ kind: "failed", error: "tls", detail: "", cause }) } })();
  }
});
