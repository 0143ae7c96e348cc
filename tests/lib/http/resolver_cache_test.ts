/** For how long DNS answers are kept, and how lookups share sockets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { makeGuardedHttp } from "../../../lib/http/guard/guarded_http.ts";
import { failure } from "../../../lib/http/dial_result.ts";
import type { Outcome } from "../../../lib/http/outcome.ts";
import { telling } from "../../../lib/http/telling.ts";
import type { Dialer, DialResult, Resolver } from "../../../lib/runtime/ports.ts";
import { makeTelemetry } from "../../../lib/runtime/telemetry.ts";
import {
  cacheAnswers,
  MAX_DNS_TTL_MS,
  MAX_FORGOTTEN_PER_SECOND,
  MIN_DNS_AGE_MS,
} from "../../../runtimes/shared/dns/answer_cache.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { DNS_SOCKETS } from "../../../lib/settings/descriptor_budget.ts";
import { configOf, parseResolvConf } from "../../../runtimes/shared/dns/resolv_conf.ts";
import { DNS_TIMEOUT_MS, makeResolver, resolverOn } from "../../../runtimes/shared/dns/resolver.ts";
import { askServers } from "../../../runtimes/shared/dns/stub_resolver.ts";
import { within } from "../../support/within.ts";
import { nameServer, NOERROR, NXDOMAIN, SERVFAIL, type Zone } from "./name_server.ts";
import { ManualTimers, OK, receiver, reply, testDialer } from "./support.ts";

type Answer = ReturnType<Zone>;
const v4 = (ttl: number): Answer => ({ rcode: NOERROR, data: [[192, 0, 2, 1]], ttl });
const v6 = (ttl: number): Answer => ({
  rcode: NOERROR,
  data: [[0x20, 1, 0x0d, 0xb8, ...Array(12).fill(1)]],
  ttl,
});
const NONE: Answer = { rcode: NOERROR };

const CASES: [what: string, a: Answer, aaaa: Answer, seconds: number][] = [
  ["a short TTL", v4(5), NONE, 5],
  ["a long TTL", v4(200), NONE, 30],
  ["a shorter TTL in the other family", v4(20), v6(3), 3],
  ["a TTL of 0", v4(0), v6(20), 0],
  ["a family that failed", v4(20), { rcode: SERVFAIL }, 0],
  ["no such name", { rcode: NXDOMAIN }, { rcode: NXDOMAIN }, 0],
];

for (const [what, a, aaaa, seconds] of CASES) {
  test(`resolver: an answer with ${what} is kept for ${seconds} s, and concurrent lookups share it`, async () => {
    await using dns = await nameServer((_name, type) => type === "A" ? a : aaaa);
    const timers = new ManualTimers();
    const resolver = makeResolver({
      timers,
      clock: () => timers.now,
      servers: [`127.0.0.1:${dns.nameServer.port}`],
    });
    const resolve = () => within("the lookup ends", resolver.resolve("hooks.example.com"));
    const [first] = await Promise.all([resolve(), resolve()]);
    if (seconds > 0) {
      timers.advance(seconds * SECOND_MS - 1);
      assert.deepEqual(await resolve(), first);
      timers.advance(1);
    }
    assert.equal(dns.asked.length, 2);
    await resolve();
    assert.equal(dns.asked.length, 4);
  });
}

test("D3: a kept address is checked in every attempt, whatever an earlier attempt was allowed", async () => {
  await using dns = await nameServer((_name, type) =>
    type === "A" ? { rcode: NOERROR, data: [[127, 0, 0, 1]], ttl: 30 } : NONE
  );
  await using rx = await receiver(reply(OK));
  await using other = await receiver(reply(OK));
  await using dialer = testDialer();
  const timers = new ManualTimers(), now = () => timers.now, allowed = `hooks.example.com:${rx.port}`;
  const resolver = makeResolver({ timers, clock: now, servers: [`127.0.0.1:${dns.nameServer.port}`] });
  const rules = {
    apiHost: null,
    consoleHost: null,
    platformDomain: null,
    allowedTargets: new Set([allowed]),
  };
  const http = makeGuardedHttp({ rules, resolver, dialer, timers, now });
  const send = (url: string) =>
    within("it is sent", http.send({ url, headers: {}, body: new Uint8Array(0) }));
  assert.equal((await send(`http://${allowed}/`)).outcome.kind, "succeeded");
  const { outcome, seen } = await send(`https://hooks.example.com:${other.port}/`);
  assert.equal(outcome.kind === "failed" && outcome.error, "ssrf_blocked");
  assert.equal(typeof seen?.timing.lookup_ms, "number", "the address was refused, not the URL");
  assert.deepEqual([dns.asked.length, other.connections()], [2, 0]);
});

test("F1: a query is answered beside 600 that hang, and all of them share a few sockets", async () => {
  await using dns = await nameServer((name) => name.startsWith("hangs") ? "silence" : v4(0));
  const timers = new ManualTimers(), config = configOf([{ address: "127.0.0.1", port: dns.nameServer.port }]);
  const ask = (label: string) => askServers(`${label}.example.com.`, "A", DNS_TIMEOUT_MS, config, timers);
  try {
    for (let i = 0; i < 600; i++) {
      void ask(`hangs${i}`);
      await dns.arrived(`hangs${i}.example.com. A`); // a burst could overflow the server's buffer
    }
    assert.deepEqual((await within("the query is answered", ask("hooks"))).records, ["192.0.2.1"]);
    assert(dns.clientPorts.size > 1 && dns.clientPorts.size <= DNS_SOCKETS.udp);
  } finally {
    timers.advance(DNS_TIMEOUT_MS);
  }
});

/** A guard whose resolver asks a name server on this machine, with `search` as its search domains. */
function guardOn(port: number, dialer: Dialer, search = ""): {
  timers: ManualTimers;
  resolver: Resolver;
  lines: string[];
  send(url: string): Promise<Outcome>;
} {
  const timers = new ManualTimers(), now = () => timers.now, lines: string[] = [];
  const config = { ...parseResolvConf(search), servers: [{ address: "127.0.0.1", port }] };
  const resolver = resolverOn(null, {
    timers,
    clock: now,
    config: () => config,
    local: () => Promise.resolve(null),
  });
  const rules = {
    apiHost: null,
    consoleHost: null,
    platformDomain: null,
    allowedTargets: new Set(["hooks.example.com:80"]),
    internalTargets: new Set(["app:80", "app.shop.example.com:80"]),
  };
  const { log } = makeTelemetry({ level: "warn", now, write: (line) => void lines.push(line) });
  const http = telling(makeGuardedHttp({ rules, resolver, dialer, timers, now }), log);
  const request = { headers: {}, body: new Uint8Array(0), mayBeInternal: true };
  const send = async (url: string) => (await within("it is sent", http.send({ url, ...request }))).outcome;
  return { timers, resolver, lines, send };
}

const ACCEPTED: DialResult = { kind: "response", status: 204, retryAfter: null, body: new Uint8Array(0) };
const dialerWith = (respond: (address: string) => DialResult): Dialer => ({
  dial: ({ address }) => Promise.resolve(respond(address)),
  close: () => Promise.resolve(),
});
const loopback = (last: number): Answer => ({ rcode: NOERROR, data: [[127, 0, 0, last]], ttl: 200 });

const AT_OLD_ADDRESS: [what: string, result: DialResult, isForgotten: boolean][] = [
  ["a refused connection", failure("connect", "ECONNREFUSED", "connection_refused"), true],
  ["a connect timeout", failure("timeout", "deadline", "connect_timeout"), true],
  ["another server's certificate", failure("tls", "HOSTNAME_MISMATCH", "certificate_name_mismatch"), true],
  ["a slow handler", failure("timeout", "deadline"), false],
  ["a 503", { ...ACCEPTED, status: 503 }, false],
];

for (const [what, result, isForgotten] of AT_OLD_ADDRESS) {
  test(`resolver: after ${what} the answer is ${isForgotten ? "forgotten" : "kept"}`, async () => {
    for (const url of ["http://hooks.example.com/", "http://app/"]) {
      let last = 2;
      await using dns = await nameServer((_name, type) => type === "A" ? loopback(last) : NONE);
      const dialer = dialerWith((address) => address === "127.0.0.2" ? result : ACCEPTED);
      const { timers, send } = guardOn(dns.nameServer.port, dialer);
      await send(url);
      last = 3;
      timers.advance(MIN_DNS_AGE_MS - 1);
      assert.equal((await send(url)).kind, "failed");
      assert.equal(dns.asked.length, 2, "attempts in quick succession share the answer");
      timers.advance(1);
      assert.equal((await send(url)).kind, isForgotten ? "succeeded" : "failed", url);
    }
  });
}

test("resolver: 10,000 receivers that are down cause few early lookups", async () => {
  let now = 0, lookups = 0;
  const cache = cacheAnswers(() => {
    lookups++;
    return Promise.resolve({ addresses: { a: ["192.0.2.1"], aaaa: [] }, ttlMs: MAX_DNS_TTL_MS });
  }, () => now);
  for (; now <= 5 * SECOND_MS; now += SECOND_MS) {
    for (let i = 0; i < 10_000; i++) {
      await cache.resolve(`hooks${i}.example.com`);
      cache.forget(`hooks${i}.example.com`);
    }
  }
  assert.equal(lookups, 10_000 + 5 * MAX_FORGOTTEN_PER_SECOND);
});

test("resolver: a failing search domain is named in the error and the log, and ends the search", async () => {
  await using dns = await nameServer((name, type) =>
    name.endsWith(".broken.example.")
      ? { rcode: SERVFAIL }
      : name.endsWith(".svc.example.")
      ? { rcode: NXDOMAIN }
      : type === "A"
      ? loopback(2)
      : NONE
  );
  const search = "search svc.example broken.example\noptions ndots:5";
  const { resolver, send, lines } = guardOn(dns.nameServer.port, dialerWith(() => ACCEPTED), search);
  await assert.rejects(
    within("the search ends", resolver.search!("app.shop.example.com")),
    /the lookup in the search domain broken\.example fails/,
  );
  const outcome = await send("http://app.shop.example.com/");
  assert.equal(outcome.kind === "failed" && outcome.cause, "dns_search_domain");
  assert.match(lines.join(), /"search_domain_fails".*"host":"broken\.example"/);
});
