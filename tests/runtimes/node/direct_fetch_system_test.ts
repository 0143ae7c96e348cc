/** A command on Node behaves the same over `node:http` as over `fetch`. */
import assert from "node:assert/strict";
import { once } from "node:events";
import net from "node:net";
import { cachedBundle, NODE_MAIN } from "../../../tools/test/bundle_cache.ts";
import { requireNode } from "../../../tools/test/nodes.ts";
import { asService } from "../../support/command_line.ts";
import { freePort } from "../../support/free_port.ts";
import { type Ran, runProgram } from "../../support/within.ts";
import { ON_NODE } from "./support.ts";
import { issue } from "../../lib/http/mutual_tls/certificates.ts";

type Env = Record<string, string>;

/** With undici loaded, the command uses `fetch`. */
const OVER_FETCH = { NODE_OPTIONS: "--import=data:text/javascript,Response" };
const PAGE = '{"data":[{"name":"Zoë"}],"next_cursor":null}';

const list = (url: string, env: Env): Promise<Ran> =>
  runProgram(requireNode().path, [cachedBundle(NODE_MAIN), "tenants", "list", "--json"], {
    env: { PYLOTA_URL: url, PYLOTA_KEY: "key", ...env },
    clearEnv: true,
  });

async function assertAsFetch(url: string, expected: RegExp, env: Env = {}): Promise<void> {
  const [direct, fetched] = await Promise.all([list(url, env), list(url, { ...env, ...OVER_FETCH })]);
  assert.deepEqual(direct, fetched);
  assert.match(direct.stdout + direct.stderr, expected);
}

const response = (head: string, body = ""): string =>
  `HTTP/1.1 ${head}\r\nrequest-id: req_1\r\nconnection: close\r\ncontent-length: ${
    new Blob([body]).size
  }\r\n\r\n${body}`;

/** Responds to each request with `text`, also within a tunnel, and closes the connection. */
async function serve(text: string): Promise<AsyncDisposable & { url: string; requests: string[] }> {
  const requests: string[] = [];
  const server = net.createServer((socket) =>
    socket.on("error", () => {}).on("data", (bytes) => {
      if (String(bytes).startsWith("CONNECT")) return void socket.write("HTTP/1.1 200 OK\r\n\r\n");
      requests.push(String(bytes));
      socket.end(text);
    })
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as net.AddressInfo).port}`;
  return { url, requests, [Symbol.asyncDispose]: async () => void await once(server.close(), "close") };
}

Deno.test(
  "direct fetch: each response gives the output of fetch, and no request is sent twice",
  ON_NODE,
  async () => {
    const cases: [string, RegExp][] = [
      [response("200 OK", `\ufeff${PAGE}`), /Zoë/],
      [response("502 Bad Gateway", "<html>"), /status 502/],
      [response("307 Moved\r\nlocation: /elsewhere"), /unexpected redirect/],
      ["", /other side closed/],
      ["HTTP/1.1 200 OK\r\nrequest-id: req_1\r\ncontent-length: 9\r\n\r\n{", /other side closed/],
      ["SSH-2.0\r\n", /does not match the HTTP/],
    ];
    for (const [text, expected] of cases) {
      await using server = await serve(text);
      await assertAsFetch(server.url, expected);
      assert.deepEqual(server.requests.map((head) => head.includes("sec-fetch-mode")).sort(), [false, true]);
    }
  },
);

Deno.test(
  "direct fetch: a closed port, a login and a certificate are treated as by fetch",
  ON_NODE,
  async () => {
    await assertAsFetch(`http://127.0.0.1:${freePort()}`, /ECONNREFUSED/);
    const authority = issue("Test CA", { isAuthority: true }),
      { cert, key } = issue("localhost", { issuer: authority });
    await using cleanup = new AsyncDisposableStack();
    const trusted = cleanup.adopt(await Deno.makeTempFile(), (path) => Deno.remove(path));
    await Deno.writeTextFile(trusted, authority.cert);
    await using server = Deno.serve(
      { hostname: "127.0.0.1", port: 0, cert, key, onListen() {} },
      () => asService(new Response(PAGE)),
    );
    const address = `localhost:${server.addr.port}`, trusting = { NODE_EXTRA_CA_CERTS: trusted };
    await assertAsFetch(`https://${address}`, /certificate/);
    await assertAsFetch(`https://${address}`, /Zoë/, trusting);
  },
);

Deno.test(
  "direct fetch: fetch goes through the proxy where Node is told to use one, and only there",
  ON_NODE,
  async () => {
    for (
      const told of [{ NODE_USE_ENV_PROXY: "1" }, { NODE_OPTIONS: "--use-env-proxy" }, null] as (Env | null)[]
    ) {
      await using service = await serve(response("200 OK", PAGE));
      await using proxy = await serve(response("200 OK", PAGE));
      assert.match((await list(service.url, { HTTP_PROXY: proxy.url, ...told })).stdout, /Zoë/);
      assert.equal(service.requests.length, told ? 0 : 1);
      assert.deepEqual(proxy.requests.map((head) => head.includes("sec-fetch-mode")), told ? [true] : []);
    }
  },
);
