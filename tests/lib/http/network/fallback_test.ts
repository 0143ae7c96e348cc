/** Within one attempt the guard dials a host's addresses until one connects, and sends the request once. */
import assert from "node:assert/strict";
import { once } from "node:events";
import net from "node:net";
import { test } from "node:test";
import { CONNECT_TIMEOUT_MS } from "../../../../lib/http/dial_result.ts";
import { ADDRESS_PENALTY_MS, MAX_ADDRESSES_PER_ATTEMPT } from "../../../../lib/http/guard/address_order.ts";
import { NO_ROUTE_GRACE_MS } from "../../../../lib/http/guard/blame.ts";
import { FALLBACK_DELAY_MS } from "../../../../lib/http/guard/fallback.ts";
import { makeGuardedHttp, permits, type SendRequest } from "../../../../lib/http/guard/guarded_http.ts";
import type { Addresses, Dialer, DialResult } from "../../../../lib/runtime/ports.ts";
import { within } from "../../../support/within.ts";
import { cert, ManualTimers, OK, receiver, reply, SEVERAL_LOOPBACKS, testDialer } from "../support.ts";

const [A, B, C] = ["8.8.8.8", "8.8.4.4", "1.1.1.1"], V6 = "2606:4700::1";
const RULES = { apiHost: null, consoleHost: null, platformDomain: null, allowedTargets: new Set<string>() };
const REQUEST = { url: "https://hooks.example.com/w", headers: {}, body: new Uint8Array(2), inspect: true };

const byFamily = (all: string[]): Addresses => ({
  a: all.filter((one) => !one.includes(":")),
  aaaa: all.filter((one) => one.includes(":")),
});

/** A status, an error code before the request, `reset` after it, a black hole, or the time until it connects. */
type Behaviour = number | string | { connectsAfterMs: number };

/** The guard over a scripted network. DNS lists the addresses of `network`, or of `hosts`. Nothing is dialled. */
function scripted(network: Record<string, Behaviour>, hosts: Record<string, string[]> = {}) {
  const timers = new ManualTimers(), dialled: string[] = [], written: string[] = [];
  const after = (ms: number) => new Promise<void>((go) => timers.after(ms, go));
  const failure = (detail: string, error: "connect" | "tls" | "timeout" = "connect"): DialResult => (
    { kind: "failed", error, detail }
  );
  const dialer: Dialer = {
    asksBeforeWriting: true,
    async dial({ url, address, mayWrite, timeoutMs }) {
      assert.ok(permits(RULES)(url, address));
      dialled.push(address);
      const does = network[address]!;
      if (does === "black hole") {
        return after(Math.min(timeoutMs, CONNECT_TIMEOUT_MS)).then(() => failure("deadline", "timeout"));
      }
      if (does === "CERT_HAS_EXPIRED") return failure(does, "tls");
      if (typeof does === "string" && does !== "reset") return failure(does);
      if (typeof does === "object") await after(does.connectsAfterMs);
      if (mayWrite?.() === false) return failure("not_needed");
      written.push(address);
      if (does === "reset") return failure("ECONNRESET");
      const status = typeof does === "number" ? does : 204;
      return { kind: "response", status, retryAfter: null, body: new Uint8Array() };
    },
    close: () => Promise.resolve(),
  };
  const resolver = { resolve: async (host: string) => byFamily(hosts[host] ?? Object.keys(network)) };
  const http = makeGuardedHttp({ rules: RULES, resolver, dialer, timers, now: () => timers.now });
  /** Lets time pass until the attempt has ended. */
  async function send(more: Partial<SendRequest> = {}) {
    dialled.length = 0;
    let ended = false;
    const sent = http.send({ ...REQUEST, ...more }).finally(() => ended = true);
    for (let steps = 0; steps < 1_000; steps++) {
      await new Promise((go) => setImmediate(go));
      if (ended) return await sent;
      timers.advance(50);
    }
    throw new Error("the attempt does not end");
  }
  const result = async (more?: Partial<SendRequest>): Promise<string> => {
    const { outcome } = await send(more);
    if (outcome.kind === "ours") return `ours: ${outcome.reason}`;
    return outcome.kind === "failed" ? outcome.cause ?? outcome.error : "succeeded";
  };
  return { send, result, timers, dialled, written, resolver, network: http.network };
}

const CASES: [what: string, network: Record<string, Behaviour>, result: string, written: string[]][] = [
  ["refused", { [A]: "ECONNREFUSED", [B]: 204 }, "succeeded", [B]],
  ["unreachable", { [A]: "EHOSTUNREACH", [B]: 204 }, "succeeded", [B]],
  ["a black hole", { [A]: "black hole", [B]: 204 }, "succeeded", [B]],
  ["a bad certificate on one", { [A]: "CERT_HAS_EXPIRED", [B]: 204 }, "succeeded", [B]],
  ["an IPv6-only machine", { [A]: "ENETUNREACH", [V6]: 204 }, "succeeded", [V6]],
  ["no IPv4 source address", { [A]: "EADDRNOTAVAIL", [V6]: 204 }, "succeeded", [V6]],
  ["slow, beside a dead one", { [A]: { connectsAfterMs: 4_000 }, [B]: "ECONNREFUSED" }, "succeeded", [A]],
  ["both connect", { [A]: { connectsAfterMs: 1_500 }, [B]: { connectsAfterMs: 500 } }, "succeeded", [A]],
  ["a reset after the request", { [A]: "reset", [B]: 204 }, "connect", [A]],
  ["a 500", { [A]: 500, [B]: 204 }, "status_5xx", [A]],
  ["all are black holes", { [A]: "black hole", [B]: "black hole" }, "timeout", []],
  ["refused, and we have no IPv6", { [A]: "ECONNREFUSED", [V6]: "EADDRNOTAVAIL" }, "connect", []],
  ["the certificate tells most", { [A]: "ECONNREFUSED", [B]: "CERT_HAS_EXPIRED" }, "tls", []],
  ["out of descriptors", { [A]: "ECONNREFUSED", [B]: "EMFILE", [C]: 204 }, "ours: EMFILE", []],
  ["out of ports", { [A]: "EADDRNOTAVAIL", [V6]: "ENETUNREACH" }, "ours: EADDRNOTAVAIL", []],
  ["no network at all", { [A]: "ENETUNREACH", [V6]: "EADDRNOTAVAIL" }, "ours: no_route", []],
  ["an IPv6-only host, and we have none", { [V6]: "EADDRNOTAVAIL" }, "no_route", []],
  ["DNS64", { [A]: "ENETUNREACH", "64:ff9b::808:808": 204 }, "succeeded", ["64:ff9b::808:808"]],
  ["DNS64 of a private address", { "10.0.0.1": 204, "64:ff9b::a00:1": 204 }, "ssrf_blocked", []],
  ["NAT64 of another address", { [A]: "ENETUNREACH", "64:ff9b::a00:1": 204 }, "ssrf_blocked", []],
];

for (const [what, network, expected, written] of CASES) {
  test(`fallback: ${what}: ${expected}`, async () => {
    const way = scripted(network);
    assert.equal(await way.result(), expected);
    way.timers.advance(CONNECT_TIMEOUT_MS); // a connection that comes late gets no request
    await new Promise((go) => setImmediate(go));
    assert.deepEqual(way.written, written);
    assert.equal(way.timers.pending, 0);
  });
}

test("fallback: three black holes leave time for the fourth address, at any timeout", async () => {
  for (const timeoutMs of [1_000, 5_000, 30_000]) {
    const way = scripted({ [A]: "black hole", [B]: "black hole", [V6]: "black hole", [C]: 204 });
    const { outcome, durationMs, seen } = await way.send({ timeoutMs });
    assert.equal(outcome.kind, "succeeded");
    assert.ok(durationMs <= Math.min(timeoutMs / 2, 3 * FALLBACK_DELAY_MS), `${durationMs} of ${timeoutMs}`);
    assert.equal(seen?.address, C);
    const overtaken = { error: "timeout", cause: "connect_timeout" };
    assert.deepEqual(seen.failedAddresses, [A, V6, B].map((address) => ({ address, ...overtaken })));
  }
});

test("fallback: a dead address is dialled last for a while, and only for its own host", async () => {
  const way = scripted({ [A]: "black hole", [B]: 204 });
  const order = async (url = REQUEST.url) => (await way.send({ url }), [...way.dialled]);
  assert.deepEqual(await order(), [A, B]);
  assert.deepEqual(await order("https://other.example.com/"), [A, B]);
  assert.deepEqual(await order(), [B]);
  way.timers.advance(ADDRESS_PENALTY_MS);
  await order();
  assert.deepEqual(await order(), [A, B]);
});

test("D3: an address that worked is not dialled once DNS no longer lists it", async () => {
  const hosts = { "hooks.example.com": [A, B] }, way = scripted({ [A]: "ECONNREFUSED", [B]: 204 }, hosts);
  await way.send();
  hosts["hooks.example.com"] = [A];
  assert.equal(await way.result(), "connect");
  assert.deepEqual(way.dialled, [A]);
});

test("fallback: failed requests take the IPv4 addresses in turn, also hours apart", async () => {
  const way = scripted({ [A]: 500, [B]: "reset", [V6]: 204 });
  for (let i = 0; i < 4; i++) await way.send().then(() => way.timers.advance(10 * ADDRESS_PENALTY_MS));
  assert.deepEqual(way.written, [A, B, A, B]);
});

test("fallback: when the receiver refuses us over IPv6, IPv4 is first again", async () => {
  const network: Record<string, Behaviour> = { [A]: "ECONNREFUSED", [V6]: 403 }, way = scripted(network);
  await way.send();
  network[A] = 204;
  assert.equal(await way.result(), "succeeded");
});

test("fallback: an attempt dials a bounded number of addresses, and the next one the rest", async () => {
  const dead = Array.from({ length: MAX_ADDRESSES_PER_ATTEMPT }, (_, i) => [`9.9.9.${i}`, "ECONNREFUSED"]);
  const way = scripted({ ...Object.fromEntries(dead), [A]: 204 });
  assert.deepEqual([await way.result(), await way.result(), way.dialled], ["connect", "succeeded", [A]]);
});

test("D2: an endpoint that is disabled while one address connects gets nothing at any", async () => {
  const way = scripted({ [A]: { connectsAfterMs: 2_000 }, [B]: 204 });
  let asked = 0;
  assert.equal(await way.result({ wanted: async () => ++asked === 1 }), "ours: withdrawn");
  way.timers.advance(CONNECT_TIMEOUT_MS);
  await new Promise((go) => setImmediate(go));
  assert.deepEqual([way.dialled, way.written], [[A], []]);
});

test("D4: a missing route is ours until another host connects, and not for ever", async () => {
  const hosts = { "hooks.example.com": [A], "other.example.com": [V6] };
  const network: Record<string, Behaviour> = { [A]: "ENETUNREACH", [V6]: 204 };
  const other = { url: "https://other.example.com/" };
  const busy = scripted(network, hosts), idle = scripted(network, hosts);
  assert.deepEqual([await busy.result(), await busy.result()], ["ours: no_route", "ours: no_route"]);
  assert.deepEqual(busy.network.faults().map(({ check, unready }) => [check, unready]), [["route", false]]);
  await busy.send(other);
  assert.deepEqual(busy.network.faults(), []);
  assert.equal(await busy.result(), "no_route");
  network[V6] = "ENETUNREACH";
  assert.equal(await busy.result(other), "ours: no_route", "IPv6 has worked before");

  assert.equal(await idle.result(), "ours: no_route");
  idle.timers.advance(NO_ROUTE_GRACE_MS);
  assert.equal(await idle.result(), "no_route");
});

test("D4: a slow or hanging resolver does not use up a short timeout", async () => {
  const way = scripted({ [A]: { connectsAfterMs: 900 } }), { resolve } = way.resolver;
  const after = (ms: number) => new Promise<void>((go) => way.timers.after(ms, go));
  way.resolver.resolve = (host) => after(2_000).then(() => resolve(host));
  assert.equal(await way.result({ timeoutMs: 1_000 }), "succeeded");
  way.resolver.resolve = () => after(7_000).then(() => Promise.reject(new Error("no resolver responds")));
  assert.equal(await way.result({ timeoutMs: 1_000 }), "ours: dns_unreachable");
});

test(
  "fallback: on sockets, past a closed port and a stalled handshake, with reuse",
  SEVERAL_LOOPBACKS,
  async () => {
    await using rx = await receiver(reply(OK), { tls: { key: cert("cert_key"), cert: cert("cert") } });
    // It passes connections on to the receiver, but only when the test says so.
    const slow = net.createServer({ pauseOnConnect: true });
    await once(slow.listen(rx.port, "127.0.0.3"), "listening");
    const timers = new ManualTimers(), host = `hooks.example.com:${rx.port}`;
    await using dialer = testDialer({ timers, ca: cert("ca") });
    const http = makeGuardedHttp({
      rules: { ...RULES, allowedTargets: new Set([host]) },
      resolver: { resolve: async () => byFamily(["127.0.0.2", "127.0.0.3", "127.0.0.1"]) },
      dialer,
      timers,
      now: () => timers.now,
    });
    const send = () => http.send({ ...REQUEST, url: `https://${host}/` }), first = send();
    const [stalled] = await within("it connects", once(slow, "connection")) as [net.Socket];
    try {
      timers.advance(FALLBACK_DELAY_MS);
      const { outcome, seen } = await first;
      assert.deepEqual([outcome.kind, seen?.address], ["succeeded", "127.0.0.1"]);
      assert.deepEqual(seen?.failedAddresses?.map(({ address }) => address), ["127.0.0.2", "127.0.0.3"]);

      const inside = net.connect(rx.port, "127.0.0.1").on("error", () => {});
      stalled.on("error", () => {}).pipe(inside).pipe(stalled);
      await within("the late connection is closed unused", new Promise((go) => stalled.once("close", go)));
      inside.destroy();
      assert.equal((await send()).seen?.failedAddresses, undefined);
      assert.deepEqual(rx.requests.map(({ connection }) => connection), [1, 1]);
    } finally {
      stalled.destroy();
      slow.close();
    }
  },
);
