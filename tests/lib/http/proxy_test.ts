/** The egress proxy: what CONNECT names, and whose fault a failure is. `tests/e2e/process/start/egress_system_test.ts` has a real one. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import net from "node:net";
import { test } from "node:test";
import { makeGuardedHttp, permits } from "../../../lib/http/guard/guarded_http.ts";
import { NETWORK_FAULT_SHOWN_MS } from "../../../lib/http/own_faults.ts";
import { ProxyHealth } from "../../../lib/http/proxy/health.ts";
import { checkProxy, PROXY_PROBE_MS } from "../../../lib/http/proxy/sockets.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { egressProxy } from "../../../lib/settings/egress.ts";
import { sockets } from "../../../runtimes/node/sockets.ts";
import { parseCases } from "../../../tools/ssrf.ts";
import { inDays, issue } from "./mutual_tls/certificates.ts";
import { tlsReceiver } from "./mutual_tls/receiver.ts";
import { ROOT } from "../../support/runtime.ts";
import { within } from "../../support/within.ts";
import { ALERT, cert, ManualTimers, OK, receiver, reply, request, testDialer } from "./support.ts";

const ESTABLISHED = "HTTP/1.0 200 Connection established\r\n\r\n";
const RULES = { apiHost: null, consoleHost: null, platformDomain: null, allowedTargets: new Set() };

/** A proxy whose `onConnect` and `onProbe` get the socket and the head of each request. */
async function mockProxy(onConnect, onProbe = reply("HTTP/1.1 400 Bad Request\r\n\r\n")) {
  const heads = [], open = new Set();
  const server = net.createServer((socket) => {
    open.add(socket.on("error", () => {}));
    socket.once("data", (data) => {
      const head = String(data), isConnect = head.startsWith("CONNECT ");
      if (isConnect) heads.push(head);
      (isConnect ? onConnect : onProbe)(socket, head);
    });
  });
  await new Promise((ready) => server.listen(0, "127.0.0.1", ready));
  const stop = () => {
    for (const socket of open) socket.destroy();
    return within("the proxy ends", new Promise((done) => server.close(done)));
  };
  const proxy = egressProxy.parse(`http://egress:p@ss%2Fw@127.0.0.1:${server.address().port}`);
  return { proxy, heads, stop, [Symbol.asyncDispose]: stop };
}

/** Whatever CONNECT names, the tunnel leads to this port of 127.0.0.1. */
const tunnelTo = (port, response = ESTABLISHED) => (socket) => {
  const onward = net.connect(port, "127.0.0.1", () => {
    socket.write(response);
    socket.pipe(onward).pipe(socket);
  });
  onward.on("error", () => socket.destroy());
  socket.on("close", () => onward.destroy());
};

const healthOf = (proxy, timers = realTimers, clock = () => performance.now()) =>
  new ProxyHealth({ probe: () => checkProxy(sockets, proxy, timers), timers, clock });
const patient = { ...realTimers, after: (ms, run) => realTimers.after(ms < 1_000 ? 0 : 60_000, run) };

test("D3: CONNECT names the checked address, while SNI, Host and the certificate keep the name", async () => {
  await using to = await receiver(reply(OK), { tls: { key: cert("cert_key"), cert: cert("cert") } });
  await using mock = await mockProxy(tunnelTo(to.port, "HTTP/1.1 200 OK\nProxy-Agent: x\n\n"));
  await using dialer = testDialer({ proxy: mock.proxy, ca: cert("ca") });
  for (const address of ["192.0.2.7", "192.0.2.7", "2001:db8::7"]) {
    assert.equal((await dialer.dial(request(443, { scheme: "https", address }))).status, 204);
  }
  const login = `Proxy-Authorization: Basic ${btoa("egress:p@ss/w")}`;
  assert.deepEqual(mock.heads, [
    `CONNECT 192.0.2.7:443 HTTP/1.1\r\nHost: 192.0.2.7:443\r\n${login}\r\n\r\n`,
    `CONNECT [2001:db8::7]:443 HTTP/1.1\r\nHost: [2001:db8::7]:443\r\n${login}\r\n\r\n`,
  ], "one tunnel for each address, used again");
  for (const { head, servername } of to.requests) {
    assert.equal(servername, "hooks.example.com");
    assert.match(head, /^host: hooks\.example\.com\r$/im);
    assert.doesNotMatch(head, /proxy-authorization/i);
  }
  const other = await dialer.dial({ ...request(443), url: new URL("https://other.example.com/") });
  assert.deepEqual([other.error, to.requests.length], ["tls", 3], "the certificate is for another name");
});

test("an endpoint's own certificate and authority are used inside the tunnel", async () => {
  const root = issue("root", { isAuthority: true });
  const server = issue("hooks.example.com", { issuer: root }), client = issue("anna", { issuer: root });
  using to = await tlsReceiver({ cert: server.cert, key: server.key, ca: root.cert, requestCert: true });
  await using mock = await mockProxy(tunnelTo(to.port));
  await using dialer = testDialer({ proxy: mock.proxy });
  const tls = { id: "anna", certificate: client.cert, key: client.key, ca: root.cert };
  // Nothing listens on port 9, so only the tunnel leads to the receiver.
  assert.equal((await dialer.dial(request(9, { scheme: "https", tls }))).status, 204);
  assert.deepEqual(to.visits.map(({ client }) => client), ["anna"]);
});

test("a failed handshake is not made again beside the proxy", async () => {
  await using direct = await receiver(reply(OK), { tls: { key: cert("cert_key"), cert: cert("cert") } });
  await using mock = await mockProxy((socket) =>
    socket.once("data", () => socket.end(ALERT)).write(ESTABLISHED)
  );
  await using dialer = testDialer({ proxy: mock.proxy, ca: cert("ca") });
  assert.equal((await dialer.dial(request(direct.port, { scheme: "https" }))).error, "tls");
  assert.equal(direct.knocks(), 0);
});

test("the handshake that reads an expired certificate's dates goes through the proxy too", async () => {
  const issuer = issue("Root", { isAuthority: true });
  const expired = issue("hooks.example.com", { issuer, until: inDays(-1) });
  await using to = await receiver(reply(OK), { tls: { key: expired.key, cert: expired.cert } });
  await using mock = await mockProxy(tunnelTo(to.port));
  await using dialer = testDialer({ proxy: mock.proxy, ca: issuer.cert });
  assert.equal((await dialer.dial(request(to.port, { scheme: "https" }))).cause, "certificate_expired");
  assert.deepEqual([to.knocks(), to.requests], [mock.heads.length, []]);
});

test("D4: a fault of the proxy is ours, and a receiver that it cannot reach is not", async () => {
  const status = (line) => reply(`HTTP/1.1 ${line}\r\nContent-Length: 0\r\n\r\n`),
    close = (socket) => socket.end();
  const diesLater = (socket) => socket.once("data", () => socket.destroy()).write(ESTABLISHED);
  const cases = [
    [
      "no login",
      status("407 Proxy Authentication Required\r\nproxy-Authenticate: Basic"),
      undefined,
      "proxy_login_refused",
    ],
    [
      "Smokescreen's denial",
      status("407 Rejected\r\nX-Smokescreen-Error: denied"),
      undefined,
      "proxy_denied",
    ],
    ["tinyproxy's wrong password", status("401 Unauthorized"), undefined, "proxy_login_refused"],
    ["a port that is not allowed", status("403 Forbidden"), undefined, "proxy_denied"],
    ["another protocol", reply("SSH-2.0-OpenSSH_9.2"), undefined, "proxy_not_http"],
    [
      "a head without end",
      reply(`HTTP/1.1 200 OK\r\n${"x: y\r\n".repeat(5_000)}`),
      undefined,
      "proxy_not_http",
    ],
    ["a load balancer without a proxy behind it", close, close, "proxy_unreachable"],
    ["the proxy dies during the request", diesLater, close, "proxy_unreachable"],
    ["the receiver closes during the request", diesLater, undefined, null],
    ["a living proxy closes instead of responding", close, undefined, null],
    ["Squid cannot connect", status("503 Service Unavailable"), undefined, null],
    ["tinyproxy cannot connect", status("500 Unable to connect"), undefined, null],
    ["nothing listens", null, undefined, "proxy_unreachable"],
  ];
  for (const [why, onConnect, onProbe, fault] of cases) {
    await using mock = await mockProxy(onConnect, onProbe);
    if (onConnect === null) await mock.stop();
    await using dialer = testDialer({ proxy: mock.proxy });
    const health = healthOf(mock.proxy, patient);
    const rules = { ...RULES, allowedTargets: new Set(["127.0.0.1:9"]) };
    const http = makeGuardedHttp({ rules, dialer: health.watch(dialer), timers: patient, now: () => 0 });
    const { outcome } = await http.send({ url: "http://127.0.0.1:9/", headers: {}, body: new Uint8Array(1) });
    if (fault === null) assert.deepEqual([outcome.kind, outcome.error], ["failed", "connect"], why);
    else assert.deepEqual(outcome, { kind: "ours", reason: fault }, why);
    if (why.includes("cannot connect")) assert.equal(outcome.cause, "proxy_cannot_connect", why);
    assert.equal(health.notes().length, fault === null ? 0 : 1, why);
  }
});

test("an address that the proxy denies or cannot reach gives way to the next, in the same attempt", async () => {
  await using to = await receiver(reply(OK));
  const responses = [
    reply("HTTP/1.1 403 Forbidden\r\n\r\n"),
    reply("HTTP/1.1 503 No\r\n\r\n"),
    tunnelTo(to.port),
  ];
  await using mock = await mockProxy((socket) => responses.shift()(socket));
  await using dialer = testDialer({ proxy: mock.proxy });
  const resolver = {
    resolve: () => Promise.resolve({ a: ["192.0.2.1", "192.0.2.2"], aaaa: ["2001:db8::1"] }),
  };
  const rules = { ...RULES, allowedTargets: new Set(["hooks.example.com:80"]) };
  const timers = { ...realTimers, after: (_, run) => realTimers.after(60_000, run) };
  const http = makeGuardedHttp({ rules, dialer, resolver, timers, now: () => 0 });
  const { outcome } = await http.send({
    url: "http://hooks.example.com/",
    headers: {},
    body: new Uint8Array(1),
  });
  assert.deepEqual([outcome.kind, new Set(mock.heads).size, to.requests.length], ["succeeded", 3, 1]);
});

test("D4: a timeout is the receiver's only if the proxy responds to a probe; /health follows", async () => {
  const timers = new ManualTimers(), timeout = { kind: "failed", error: "timeout", detail: "deadline" };
  let result = timeout, probes = 0, fault = null;
  const probe = () => (probes++, Promise.resolve(fault));
  const health = new ProxyHealth({ probe, timers, clock: () => timers.now });
  const dialer = health.watch({ dial: () => Promise.resolve(result) });
  const dial = (count) =>
    within("dials end", Promise.all(Array.from({ length: count }, () => dialer.dial({ timeoutMs: 15_000 }))));
  assert.deepEqual(await dial(50), Array(50).fill(timeout));
  assert.equal(probes, 1, "failures share a probe");

  fault = "proxy_unreachable";
  timers.advance(1_000);
  assert.equal((await dial(1))[0].detail, fault);
  assert.match(health.notes()[0], /^The egress proxy does not respond: deliveries wait/);
  result = { kind: "failed", error: "connect", detail: "proxy_denied" };
  await dial(1);
  result = { kind: "response", status: 204 };
  await dial(1);
  assert.match(health.notes().join("\n"), /^The egress proxy denies a tunnel[^\n]*$/);
  timers.advance(NETWORK_FAULT_SHOWN_MS);
  assert.deepEqual(health.notes(), []);
});

test("D4: a timeout is ours if the proxy stalled during the dial, although it is back", async () => {
  const cases = [
    ["no stall", 15_000, 0, "timeout", "deadline"],
    ["a stall until the dial has failed", 15_000, 5_250, "timeout", "proxy_unreachable"],
    ["a stall that ended before", 15_000, 4_000, "timeout", "proxy_unreachable"],
    [
      "a stall shorter than a probe's limit, and a short timeout",
      1_000,
      1_500,
      "timeout",
      "proxy_unreachable",
    ],
    ["a bad certificate after a stall", 15_000, 4_000, "tls", "deadline"],
  ];
  for (const [why, timeoutMs, stallMs, error, expected] of cases) {
    const timers = new ManualTimers(), backAt = timers.now + stallMs;
    const later = (ms, value) =>
      new Promise((done) => ms > 0 ? timers.after(ms, () => done(value)) : done(value));
    let probes = 0;
    const probe = () => {
      probes++;
      const ms = backAt - timers.now;
      return ms > PROXY_PROBE_MS ? later(PROXY_PROBE_MS, "proxy_unreachable") : later(ms, null);
    };
    const dialer = new ProxyHealth({ probe, timers, clock: () => timers.now }).watch({
      dial: () => later(Math.min(timeoutMs, 5_000), { kind: "failed", error, detail: "deadline" }),
    });
    const results = Promise.all(Array.from({ length: 20 }, () => dialer.dial({ timeoutMs })));
    for (let i = 0; i < 40; i++) await new Promise((done) => setImmediate(done, timers.advance(250)));
    assert.deepEqual((await within(why, results)).map(({ detail }) => detail), Array(20).fill(expected), why);
    assert.deepEqual([probes <= 6, timers.pending], [true, 0], why);
  }
});

test("D4: a proxy that accepts connections and hangs fails the probe", async () => {
  const timers = new ManualTimers();
  await using mock = await mockProxy(null, () => timers.advance(60_000));
  assert.equal(await within("the probe ends", checkProxy(sockets, mock.proxy, timers)), "proxy_unreachable");
});

test("D3: of the guard's corpus, the proxy hears only the checked addresses of allowed URLs", async () => {
  // The proxy opens no connection, and no name is resolved.
  await using mock = await mockProxy((socket) => socket.end("HTTP/1.1 503 Service Unavailable\r\n\r\n"));
  await using dialer = testDialer({ proxy: mock.proxy, permits: permits(RULES) });
  const cases = parseCases(readFileSync(`${ROOT}tests/corpus/ssrf_urls.tsv`, "utf8"));
  for (const { url, addresses, expected, line } of cases) {
    const answer = {
      a: addresses.filter((one) => !one.includes(":")),
      aaaa: addresses.filter((one) => one.includes(":")),
    };
    const resolver = { resolve: () => Promise.resolve(answer) };
    const http = makeGuardedHttp({ rules: RULES, dialer, resolver, timers: patient, now: () => 0 });
    await http.send({ url, headers: {}, body: new Uint8Array(0) });
    const named = mock.heads.splice(0).map((head) => /^CONNECT \[?(.*?)\]?:\d+ /.exec(head)[1]);
    assert.equal(named.length > 0, expected === "allow", `line ${line}`);
    for (const address of named) assert.ok(addresses.includes(address), `line ${line}: ${address}`);
  }
});
