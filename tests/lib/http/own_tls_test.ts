/** D4: whose fault a TLS fault is. Endpoint and own address are real sockets; the endpoint's handshake always ends with an alert. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { makeGuardedHttp } from "../../../lib/http/guard/guarded_http.ts";
import { TLS_LOOK_EVERY_MS } from "../../../lib/http/own_tls.ts";
import { telling } from "../../../lib/http/telling.ts";
import { makeLog } from "../../../lib/runtime/log.ts";
import { publicUrl } from "../../../lib/settings/public_url.ts";
import { reservePort } from "../../support/free_port.ts";
import { ALERT, cert, ManualTimers, OK, type Receiver, receiver, reply, testDialer } from "./support.ts";

const FAULT = { kind: "failed", error: "tls", httpStatus: null } as const;
const OURS = { kind: "ours", reason: "tls_fails" } as const;

const alerting = () =>
  receiver(() => {}, { onConnection: (socket) => socket.once("data", () => socket.end(ALERT)) });
const serving = (name: string) =>
  receiver(reply(OK), { tls: { key: cert(`${name}_key`), cert: cert(name) } });
const closed = async () => ({ port: await reservePort(), [Symbol.asyncDispose]: () => Promise.resolve() });

function setup(endpoint: Receiver, ownPort: number | null, ownUrl?: string) {
  const timers = new ManualTimers(), lines: string[] = [];
  const dialer = testDialer({ ca: cert("ca"), timers });
  const rules = {
    apiHost: ownPort === null ? null : `hooks.example.com:${ownPort}`,
    publicUrl: publicUrl.optional().parse(ownUrl),
    consoleHost: null,
    platformDomain: null,
    allowedTargets: new Set([`hooks.example.com:${endpoint.port}`]),
  };
  const resolver = { resolve: () => Promise.resolve({ a: ["127.0.0.1"], aaaa: [] }) };
  const log = makeLog("info", () => timers.now, (line) => void lines.push(line));
  const http = telling(
    makeGuardedHttp({ rules, resolver, dialer, timers, now: () => timers.now }),
    log,
  );
  const send = async () => {
    const body = new TextEncoder().encode("{}");
    return (await http.send({ url: `https://hooks.example.com:${endpoint.port}/`, headers: {}, body }))
      .outcome;
  };
  return { http, send, timers, lines, [Symbol.asyncDispose]: () => dialer.close() };
}

for (
  const [reason, own, outcome] of [
    ["has the same fault: ours", alerting, OURS],
    ["answers: the endpoint's", () => serving("cert"), FAULT],
    ["has a certificate of no known authority: the endpoint's", () => serving("self"), FAULT],
    ["is out of reach: the endpoint's", closed, FAULT],
    ["is not known: the endpoint's", null, FAULT],
  ] as const
) {
  test(`D4: a TLS fault while our own address ${reason}`, async () => {
    await using endpoint = await alerting();
    await using there = await own?.() ?? null;
    await using way = setup(endpoint, there?.port ?? null);
    assert.deepEqual(await way.send(), outcome);
    assert.equal(way.http.tlsFailing(), outcome === OURS);
  });
}

test("D4: our own address has the port of PM_PUBLIC_URL", async () => {
  await using endpoint = await alerting();
  await using own = await alerting();
  await using way = setup(endpoint, null, `https://hooks.example.com:${own.port}/hooks`);
  assert.deepEqual(await way.send(), OURS);
});

test("D4: our own address is asked once a minute, however many endpoints fail, and the log tells it once", async () => {
  await using endpoint = await alerting();
  await using own = await alerting();
  await using way = setup(endpoint, own.port);
  assert.deepEqual(await Promise.all([way.send(), way.send()]), [OURS, OURS]);
  const once = own.connections();
  way.timers.advance(TLS_LOOK_EVERY_MS - 1);
  assert.deepEqual(await way.send(), OURS);
  assert.equal(own.connections(), once);
  way.timers.advance(1);
  assert.deepEqual(await way.send(), OURS);
  assert.equal(own.connections(), 2 * once);
  assert.equal(own.requests.length, 0, "a handshake is all");
  assert.equal(way.lines.length, 1);
  assert.match(way.lines[0]!, /"event":"tls_fails_here","reason":"PM_HTTP_TRANSPORT:fetch_may_help"/);

  assert.equal(way.http.tlsFailing(), true);
  way.timers.advance(2 * TLS_LOOK_EVERY_MS);
  assert.equal(way.http.tlsFailing(), false, "nothing has failed since");
});
