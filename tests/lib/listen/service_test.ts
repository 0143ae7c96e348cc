/** The whole service behind its own sockets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createKey } from "../../../actors/accounts/keys/api_keys.ts";
import { permission } from "../../../lib/store/rows/control.ts";
import { parseSettings } from "../../../lib/settings/config.ts";
import { createService, type Service } from "../../../service/create_service.ts";
import { currentHost } from "../../support/host.ts";
import { within } from "../../support/within.ts";
import { Line } from "./server.ts";
import { noNames } from "../../support/no_names.ts";

async function served(env: Record<string, string>, body: (server: Service) => Promise<void>): Promise<void> {
  const local = { PM_ENV: "test", PM_HOST: "127.0.0.1", PM_PORT: "0", PM_STORE: ":memory:", PM_LOG: "off" };
  const host = { ...currentHost(), resolver: noNames };
  const server = await createService(host, parseSettings({ ...local, ...env }, host));
  try {
    await body(server);
  } finally {
    await within("the service stops", server.stop());
  }
}

/** Sends one request, byte by byte as it is written here, and returns the whole answer. */
async function ask(port: number, head: string[], body = ""): Promise<string> {
  const line = await Line.open(port);
  try {
    await line.send([...head, "Connection: close", `Content-Length: ${body.length}`, "", body].join("\r\n"));
    return await line.ended();
  } finally {
    line.close();
  }
}

async function keyOf({ services }: Service): Promise<string> {
  const { keyPepper: pepper, keyMode: mode } = services.config;
  const permissions = [...permission.options];
  const spec = { name: "test", level: "platform", permissions, expires_at: null } as const;
  return (await createKey({ ...services, pepper, mode }, spec, null)).secret;
}

test("service: neither Host nor forwarded headers of a stranger name a portal link", async () => {
  const table: [env: Record<string, string>, url: (port: number) => string][] = [
    [{}, (port) => `http://127.0.0.1:${port}`],
    [{ PM_API_HOST: "api.example.com" }, () => "https://api.example.com"],
  ];
  for (const [env, url] of table) {
    await served(env, async (server) => {
      const { port } = server, key = await keyOf(server);
      const post = (path: string, body: unknown) =>
        ask(port, [
          `POST http://evil.example.com${path} HTTP/1.1`,
          "Host: evil.example.com",
          "X-Forwarded-Host: evil.example.com",
          "X-Forwarded-Proto: https",
          `Authorization: Bearer ${key}`,
          "Content-Type: application/json",
        ], JSON.stringify(body));
      const tenant = /"id":"(ten_\w+)"/.exec(await post("/v1/tenants", { slug: "acme", name: "Acme" }))![1];
      const made = await post(`/v1/tenants/${tenant}/portal-links`, { mode: "read" });
      assert.ok(made.includes(`"url":"${url(port)}/console/portal?token=`), made);
      assert.ok(!made.replace(/token=[\w-]+/, "").includes("evil"), made); // a random token can spell it
    });
  }
});

test("service: cookies are Secure when a trusted proxy says that the browser speaks TLS", async () => {
  for (
    const [env, name] of [[{}, "pm_guest"], [{ PM_TRUSTED_PROXIES: "127.0.0.1" }, "__Host-pm_guest"]] as const
  ) {
    await served(env, async ({ port }) => {
      const answer = await ask(port, [
        "GET /console/sign-in HTTP/1.1",
        "Host: a",
        "X-Forwarded-Proto: https",
      ]);
      assert.match(answer, new RegExp(`^set-cookie: ${name}=`, "im"));
      assert.equal(/; Secure/.test(answer), name.startsWith("__Host"), answer);
    });
  }
});

test("service: failed authentications count for the client that a trusted proxy names", async () => {
  await served({ PM_TRUSTED_PROXIES: "127.0.0.0/8" }, async ({ port }) => {
    const guess = (client: string) =>
      ask(port, ["GET /v1/webhooks HTTP/1.1", "Host: a", `X-Forwarded-For: 8.8.8.8, ${client}`]);
    const answers = await Promise.all(Array.from({ length: 120 }, () => guess("192.0.2.7")));
    assert.ok(answers.some((answer) => answer.startsWith("HTTP/1.1 429")));
    assert.match(await guess("192.0.2.8"), /^HTTP\/1.1 401/);
  });
});

test("service: a request that is refused on its way in has a Request-Id and the shape of every error", async () => {
  await served({ PM_METRICS: "open" }, async ({ port }) => {
    for (const head of ["GET /v1/webhooks/.. HTTP/1.1", "TRACE /v1/webhooks HTTP/1.1"]) {
      const answer = await ask(port, [head, "Host: a"]),
        [, id] = /^request-id: (req_\w{26})\r$/im.exec(answer) ?? [];
      const { error } = JSON.parse(answer.slice(answer.indexOf("\r\n\r\n")));
      assert.match(answer, /^HTTP\/1.1 400 /);
      assert.deepEqual([error.code, error.request_id], ["invalid_request", id]);
    }
    const metrics = await ask(port, ["GET /metrics HTTP/1.1", "Host: a"]);
    for (const method of ["GET", "other"]) {
      const labels = `{route="none",method="${method}",status="4xx",code="invalid_request"}`;
      assert.ok(metrics.includes(`http_requests_total${labels} 1\n`), "it is counted");
    }
  });
});
