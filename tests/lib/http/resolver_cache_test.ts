/** For how long DNS answers are kept, and how lookups share sockets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { makeGuardedHttp } from "../../../lib/http/guard/guarded_http.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { DNS_SOCKETS } from "../../../lib/settings/descriptor_budget.ts";
import { configOf } from "../../../runtimes/shared/dns/resolv_conf.ts";
import { DNS_TIMEOUT_MS, makeResolver } from "../../../runtimes/shared/dns/resolver.ts";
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
