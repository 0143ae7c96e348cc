/** Mutual TLS on the other ways to a receiver, through the egress proxy and to a host's next address, and its pace (L1). */
import assert from "node:assert/strict";
import { once } from "node:events";
import net from "node:net";
import { PassThrough } from "node:stream";
import { test } from "node:test";
import { makeGuardedHttp } from "../../../../lib/http/guard/guarded_http.ts";
import { egressProxy } from "../../../../lib/settings/egress.ts";
import { identityConnector } from "../../../../runtimes/shared/dialer/identity_connect.ts";
import { PacedStream } from "../../../../runtimes/shared/dialer/paced_stream.ts";
import { ManualTimers, request, SEVERAL_LOOPBACKS, testDialer } from "../support.ts";
import { within } from "../../../support/within.ts";
import { issue } from "./certificates.ts";
import { tlsReceiver } from "./receiver.ts";

const HOST = "hooks.example.com", root = issue("root", { isAuthority: true });
const { cert, key } = issue(HOST, { issuer: root }), anna = issue("anna", { issuer: root });
const DEMANDING = { cert, key, ca: root.cert, requestCert: true };
const tls = { id: "anna", certificate: anna.cert, key: anna.key, ca: root.cert };

test("a client certificate goes through the proxy, and its tunnel is not shared", async () => {
  using receiver = await tlsReceiver({ ...DEMANDING, rejectUnauthorized: false });
  const targets: string[] = [];
  const server = net.createServer((client) =>
    client.once("data", (head) => {
      targets.push(String(head).split(" ")[1]!);
      const onward = net.connect(receiver.port, "127.0.0.1").on("error", () => {});
      client.on("error", () => {}).write("HTTP/1.1 200 OK\r\n\r\n");
      client.pipe(onward).pipe(client);
    })
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  try {
    const proxy = egressProxy.parse(`http://127.0.0.1:${(server.address() as net.AddressInfo).port}`);
    await using dialer = testDialer({ proxy, ca: root.cert });
    // Nothing listens on port 1, so only a tunnel reaches the receiver.
    for (const identity of [tls, undefined, tls]) {
      await dialer.dial(request(1, { scheme: "https", tls: identity }));
    }
    assert.deepEqual(receiver.visits, [
      { client: "anna", connection: 1 },
      { client: null, connection: 2 },
      { client: "anna", connection: 1 },
    ]);
    assert.deepEqual(targets, ["127.0.0.1:1", "127.0.0.1:1"]);
  } finally {
    server.close();
  }
});

test("a client certificate goes to the next address when the first refuses", SEVERAL_LOOPBACKS, async () => {
  using receiver = await tlsReceiver(DEMANDING);
  const timers = new ManualTimers(), host = `${HOST}:${receiver.port}`;
  await using dialer = testDialer({ timers });
  const http = makeGuardedHttp({
    rules: { apiHost: null, consoleHost: null, platformDomain: null, allowedTargets: new Set([host]) },
    resolver: { resolve: () => Promise.resolve({ a: ["127.0.0.2", "127.0.0.1"], aaaa: [] }) },
    dialer,
    timers,
    now: () => timers.now,
  });
  const outgoing = { url: `https://${host}/`, headers: {}, body: new Uint8Array(2), tls, inspect: true };
  const { outcome, seen } = await http.send(outgoing);
  assert.deepEqual([outcome.kind, seen?.failedAddresses?.[0]?.address], ["succeeded", "127.0.0.2"]);
  assert.deepEqual(receiver.visits, [{ client: "anna", connection: 1 }]);
});

test("L1: a handshake waits for a turn to begin, and again to read the server's part", async () => {
  using receiver = await tlsReceiver(DEMANDING);
  const plain = net.connect(receiver.port, "127.0.0.1"), hadRead: boolean[] = [];
  const turn = (): Promise<void> => Promise.resolve(void hadRead.push(plain.bytesRead > 0));
  const connect = identityConnector(new URL(`https://${HOST}`), tls, {}, turn);
  await once(plain, "connect");
  const target = { hostname: HOST, host: HOST, protocol: "https:", port: "443" };
  (await within("the handshake ends", connect(target, () => Promise.resolve(plain)))).destroy();
  assert.deepEqual(hadRead.slice(0, 2), [false, true]);
});

test("L1: what arrives is passed on at its turn, and before the error that follows it", async () => {
  const inner = new PassThrough(), asked = Promise.withResolvers<() => void>(), seen: string[] = [];
  const paced = new PacedStream(inner, () => new Promise((go) => asked.resolve(go)));
  paced.on("data", (chunk) => seen.push(String(chunk)));
  inner.write("alert");
  const go = await within("it asks for a turn", asked.promise);
  await once(inner.destroy(new Error("reset")), "error");
  assert.equal(seen.length, 0);
  go();
  const [error] = await within("it fails", once(paced, "error"));
  assert.deepEqual([seen, error.message], [["alert"], "reset"]);
});
