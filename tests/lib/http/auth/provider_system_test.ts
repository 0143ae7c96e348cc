/** The service as a process, with a real OAuth2 server and with servers that repeat what they are sent. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { Visitor } from "../../../routes/console/support.ts";
import { issue } from "../mutual_tls/certificates.ts";
import { tlsReceiver } from "../mutual_tls/receiver.ts";
import { OK, receiver as rawReceiver } from "../support.ts";
import { json, pmail } from "../../../cli/support.ts";
import {
  expecting,
  type Json,
  listAll,
  makeApi,
  makeTenant,
  TYPE,
} from "../../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../../e2e/process/support/process.ts";
import { startReceiver } from "../../../e2e/process/support/receiver.ts";
import { eventually } from "../../../support/within.ts";
import { CLIENT_SECRET, startProvider } from "./provider.ts";
import { checkStrictReceiver } from "./receiver_scenario.ts";
import { followed } from "../../../routes/console/endpoint/support.ts";

const base64 = (text: string) => Buffer.from(text).toString("base64");

async function start(...targets: string[]) {
  const used = new AsyncDisposableStack();
  const place = used.use(await makePlace({ PM_ALLOWED_TARGETS: targets.join(), PM_LOG: "debug" }));
  const service = used.use(await startService(place.env)), origin = `http://127.0.0.1:${place.env.PM_PORT}`;
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY), tenant = await makeTenant(call, "acme");
  const event = { type: TYPE, data: { n: "1" } };
  return {
    ...place,
    service,
    origin,
    call,
    tenant,
    send: (count: number) =>
      expecting(
        201,
        call("POST", `/v1/tenants/${tenant}/owners/o/events/batch`, { events: Array(count).fill(event) }),
      ),
    [Symbol.asyncDispose]: () => used.disposeAsync(),
  };
}

Deno.test("oauth2 with oidc-provider: set by pmail, one token for many events, renewed when it is revoked", async () => {
  await using provider = await startProvider();
  await using receiver = startReceiver(async ({ headers }) =>
    await provider.isValid(headers.authorization!.replace("Bearer ", "")) ? 204 : 401
  );
  await using s = await start(provider.target, receiver.target);
  const env = { ...s.env, PYLOTA_URL: s.origin, PYLOTA_KEY: FIRST_KEY },
    token_url = `http://${provider.target}/token`;
  await Deno.writeTextFile(`${s.folder}/secret.txt`, `\ufeff${CLIENT_SECRET}\r\n`);
  const { id, secret } = await json(env, [
    ...["endpoints", "create", "--tenant", s.tenant, "--url", receiver.url("/in"), "--token-url", token_url],
    ...[
      "--client-id",
      "urn:basic",
      "--client-secret-file",
      `${s.folder}/secret.txt`,
      "--scopes",
      "hooks:write",
    ],
  ]);
  receiver.secrets.set("/in", secret);
  const attempts = () => listAll(s.call, `/v1/webhooks/${id}/deliveries`);
  for (const round of [1, 2]) {
    await s.send(20);
    await eventually("all events are recorded", async () => (await attempts()).length === 20 * round);
    assert.deepEqual([provider.issued.length, provider.requests()], [round, round], "the first method works");
    await provider.revoke(provider.issued.at(-1)!);
  }
  assert.ok((await attempts()).every(({ status, attempt }) => status === "succeeded" && attempt === 1));
  assert.ok(receiver.arrivals.every(({ error }) => error === null), "every signature verifies");

  const client = {
    type: "oauth2",
    token_url,
    client_id: "post",
    client_secret: CLIENT_SECRET,
    scopes: "hooks:write",
  };
  const table: [change: Json, cause: string | null, answer: RegExp][] = [
    [{}, null, /^$/],
    [
      { client_secret: "wrong" },
      "token_invalid_client",
      /^Token request to http:.*\/token: 401\n.*invalid_client/,
    ],
    [{ scopes: "admin" }, "token_invalid_scope", /400\n.*invalid_scope/],
    [{ token_url: `${token_url}s` }, "token_url_not_found", /tokens: 404/],
  ];
  for (const [change, cause, answer] of table) {
    await expecting(200, s.call("PATCH", `/v1/webhooks/${id}`, { auth: { ...client, ...change } }));
    const tested = await expecting(200, s.call("POST", `/v1/webhooks/${id}/test`));
    assert.deepEqual([tested.status, tested.cause ?? null], [cause ? "failed" : "succeeded", cause]);
    assert.match(tested.answer, answer);
  }
  const basic = await pmail(
    env,
    "endpoints",
    "update",
    id,
    "--basic-user",
    "ann",
    "--basic-password",
    "s3cret",
  );
  assert.match(basic.stdout, /^(?![^]*s3cret)[^]*\nauth +basic\nuser name +ann\n/);
  const mixed = await pmail(env, "endpoints", "update", id, "--bearer-token", "s3cret", "--client-id", "a");
  assert.match(mixed.stderr, /^(?![^]*s3cret)[^]*different kinds of authentication/);
  const slips = [["--bearer-token", "Bearer", "s3cret"], ["--bearer-token-file", "s3cret"]];
  for (
    const { stderr } of await Promise.all(slips.map((slip) => pmail(env, "endpoints", "update", id, ...slip)))
  ) {
    assert.match(stderr, /^(?![^]*s3cret)[^]*(put it in quotes|not the secret itself)/);
  }
});

Deno.test("oauth2: a token is renewed after a 403 and outlives kill -9, and headers keep their spelling", () =>
  checkStrictReceiver(startService));

Deno.test("oauth2 with oidc-provider: a certificate, completed from ca, replaces the secret, and resource is sent", async () => {
  const root = issue("root", { isAuthority: true }),
    middle = issue("middle", { issuer: root, isAuthority: true });
  const client = issue("orders", { issuer: middle });
  const { cert, key } = issue("server", { issuer: root, extension: "300f0603551d110408300687047f000001" }); // for 127.0.0.1
  const tls = { cert, key, ca: root.cert, requestCert: true };
  await using provider = await startProvider(tls);
  using receiver = await tlsReceiver(tls);
  await using s = await start(provider.target, `127.0.0.1:${receiver.port}`);
  await Deno.writeTextFile(`${s.folder}/client.pem`, client.cert + client.key);
  await Deno.writeTextFile(`${s.folder}/ca.pem`, root.cert + middle.cert);
  const { id } = await json({ ...s.env, PYLOTA_URL: s.origin, PYLOTA_KEY: FIRST_KEY }, [
    ...["endpoints", "create", "--tenant", s.tenant, "--url", `https://127.0.0.1:${receiver.port}/in`],
    ...["--client-certificate", `${s.folder}/client.pem`, "--ca", `${s.folder}/ca.pem`],
    ...["--token-url", `https://${provider.target}/token`, "--client-id", "certificate"],
    ...["--no-client-secret", "--token-param", "resource=urn:hooks"],
  ]);
  const tested = await expecting(200, s.call("POST", `/v1/webhooks/${id}/test`));
  assert.equal(tested.status, "succeeded", JSON.stringify(tested));
  assert.equal(await provider.audienceOf(provider.issued[0]!), "urn:hooks");
});

Deno.test("a transformation's header names keep their spelling, also when its stored output is sent", async () => {
  let count = 0;
  await using rx = await rawReceiver((socket) =>
    socket.write(++count === 1 ? "HTTP/1.1 500 No\r\nContent-Length: 0\r\n\r\n" : OK)
  );
  await using s = await start(`127.0.0.1:${rx.port}`);
  const endpoint = {
    url: `http://127.0.0.1:${rx.port}/in`,
    events: [TYPE],
    headers: { "x-both": "own" },
    retry_schedule: [1],
  };
  const { id } = await expecting(201, s.call("POST", `/v1/tenants/${s.tenant}/webhooks`, endpoint));
  const code = 'export default (e) => ({ body: e.data, headers: { "X-API-Key": "k", "X-Both": "code" } });';
  await expecting(200, s.call("PUT", `/v1/webhooks/${id}/transformation`, { code }));
  await s.send(1);
  await rx.arrived(2);
  for (const { head } of rx.requests) {
    assert.deepEqual(head.match(/^x-.*/gim), ["X-API-Key: k", "x-both: own"]);
  }
});

/** Repeats each request, also decoded, as a debug page does. `/issue` returns a token, `/hide` one under another name. */
function startEcho(token: string) {
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    const { pathname } = new URL(request.url), authorization = request.headers.get("authorization") ?? "";
    const body = await request.text();
    if (pathname === "/issue") return Response.json({ id_token: "x".repeat(20_000), access_token: token });
    if (pathname === "/hide") return Response.json({ jwt: token }, { headers: { "x-token": token } });
    const decoded = authorization.startsWith("Basic ")
      ? Buffer.from(authorization.slice(6), "base64").toString()
      : "";
    const echo = { marker: "ECHO", authorization, decoded, form: [...new URLSearchParams(body)], body };
    return Response.json(echo, { status: 401, headers: { "www-authenticate": authorization } });
  });
  return { target: `127.0.0.1:${server.addr.port}`, [Symbol.asyncDispose]: () => server.shutdown() };
}

Deno.test("auth: no secret is in the store, the log, a response or a page, though servers repeat them", async () => {
  const password = 'pä"ss:W0rdCanary',
    key = "sk_KeyCanary77",
    bearer = "BearerCanary.7",
    issued = "IssuedCanary.8";
  await using echo = startEcho(issued);
  await using s = await start(echo.target);
  const url = `http://${echo.target}/in`, seen: string[] = [];
  const oauth2 = (path: string) => ({
    auth: {
      type: "oauth2",
      token_url: `http://${echo.target}${path}`,
      client_id: "c",
      client_secret: CLIENT_SECRET,
    },
  });
  const endpoints = [
    { url: `http://ann:${encodeURIComponent(password)}@${echo.target}/in` },
    { auth: { type: "basic", username: key, password: "" } },
    { auth: { type: "bearer", token: bearer } },
    oauth2("/issue"),
    oauth2("/echo"),
    oauth2("/hide"),
  ];
  const ask = async (...args: Parameters<typeof s.call>) => {
    const { status, text, body } = await s.call(...args);
    assert.ok(status < 300, text);
    seen.push(text);
    return body;
  };
  const ids: string[] = [];
  for (const [i, more] of endpoints.entries()) {
    const body = { url, events: ["*"], ...more };
    ids.push(
      (await ask("POST", `/v1/tenants/${s.tenant}/webhooks`, body, { "idempotency-key": `k${i}` })).id,
    );
  }
  await s.send(1);
  const browser = new Visitor({ fetch: (request) => fetch(request, { redirect: "manual" }) }, s.origin);
  await browser.signIn(FIRST_KEY);
  for (const [i, id] of ids.entries()) {
    const path = `/v1/webhooks/${id}`,
      pages = ["", "/settings/authentication", "/settings", "/settings/request"];
    await eventually(
      "the attempt is recorded",
      async () => (await ask("GET", `${path}/deliveries`)).data.length > 0,
    );
    const tested = await ask("POST", `${path}/test`, {}, { "idempotency-key": `t${i}` });
    for (const attempt of (await ask("GET", `${path}/deliveries`)).data) {
      await ask("GET", `${path}/deliveries/${attempt.id}`);
      pages.push(`/deliveries/${attempt.id}`);
    }
    const { response, token_request } = await ask("GET", `${path}/deliveries/${tested.id}`);
    assert.match((i < 4 ? response : token_request).body, i < 5 ? /ECHO.*\*\*\*/ : /^$/);
    for (const page of pages) {
      const { status, text } = await followed(browser, `/console/endpoints/${id}${page}`);
      assert.equal(status, 200, page);
      seen.push(text);
    }
  }
  await ask("GET", "/v1/audit-events");
  await s.service.end("SIGTERM");
  seen.push(s.service.output);
  for await (const { name } of Deno.readDir(s.folder)) {
    const bytes = Buffer.from(await Deno.readFile(`${s.folder}/${name}`));
    seen.push(bytes.toString("latin1"), bytes.toString("utf16le"), bytes.subarray(1).toString("utf16le"));
  }
  const all = seen.join("\n"), encoded = encodeURIComponent(CLIENT_SECRET);
  const pairs = [`ann:${password}`, `${key}:`, `c:${encoded}`, `c:${CLIENT_SECRET}`];
  for (
    const secret of [
      "Canary",
      "ent/s=cret",
      "ent%2Fs%3Dcret",
      ...pairs.map((pair) => base64(pair).slice(4, -4)),
    ]
  ) {
    const at = all.indexOf(secret);
    assert.equal(at, -1, all.slice(at - 200, at + 100));
  }
});
