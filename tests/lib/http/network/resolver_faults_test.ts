/** Whose fault a failed lookup is (D4), with resolvers of several kinds on this machine. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { DnsFailure } from "../../../../lib/http/dns_failure.ts";
import { RouteOutages } from "../../../../lib/http/guard/blame.ts";
import { OwnNetwork } from "../../../../lib/http/own_network.ts";
import { configOf, parseResolvConf, parseServer } from "../../../../runtimes/shared/dns/resolv_conf.ts";
import { askServers } from "../../../../runtimes/shared/dns/stub_resolver.ts";
import { DNS_TIMEOUT_MS } from "../../../../runtimes/shared/dns/resolver.ts";
import { reservePort } from "../../../support/free_port.ts";
import { within } from "../../../support/within.ts";
import { nameServer, NOERROR, NXDOMAIN, REFUSED, resolverAt, SERVFAIL, type Zone } from "../name_server.ts";
import { ManualTimers } from "../support.ts";

const NAME = "hooks.shop.test", PUBLIC = [8, 8, 8, 8], PRIVATE = [10, 0, 0, 7];
const ROOT_SERVER = { rcode: NOERROR, data: [[1, 97, 0]] };

/** Response codes by the end of the name, the first that fits. `"."` is the root alone, `""` every name. */
const byEnd = (...rules: [end: string, rcode: number][]): Zone => (name, type) => {
  const [, rcode] = rules.find(([end]) => end === "." ? name === "." : name.endsWith(end))!;
  return rcode === NOERROR && type === "NS" ? ROOT_SERVER : { rcode };
};

const CASES: [what: string, result: string, zone: Zone, resolvedBefore?: Record<string, number[]>][] = [
  ["SERVFAIL for everything", "dns_servfail", byEnd(["", SERVFAIL])],
  ["REFUSED for everything", "dns_refused", byEnd(["", REFUSED])],
  ["NOTIMP for everything", "dns_servfail", byEnd(["", 4])],
  ["the root refused, SERVFAIL for the rest", "dns_servfail", byEnd([".", REFUSED], ["", SERVFAIL])],
  ["the root from its cache, SERVFAIL for the rest", "dns_servfail", byEnd([".", NOERROR], ["", SERVFAIL])],
  ["the root from its cache, the rest refused", "dns_refused", byEnd([".", NOERROR], ["", REFUSED])],
  [
    "the root and known names from its cache",
    "dns_servfail",
    byEnd([".", NOERROR], ["a.example.org.", NOERROR], ["", SERVFAIL]),
    { "a.example.org": PUBLIC },
  ],
  [
    "internal names work, and the upstream is gone",
    "dns_servfail",
    byEnd([".local.", NOERROR], ["", SERVFAIL]),
    {
      "a.example.org": PUBLIC,
      "orders.cluster.local": PRIVATE,
    },
  ],
  ["a broken top-level domain", "theirs", byEnd([".test.", SERVFAIL], ["", NXDOMAIN])],
  ["a zone that refuses", "theirs", byEnd(["shop.test.", REFUSED], ["", NXDOMAIN])],
  [
    "a broken zone, the root refused",
    "theirs",
    byEnd([".", REFUSED], ["shop.test.", SERVFAIL], ["", NXDOMAIN]),
  ],
  ["a broken zone that had all known names", "theirs", byEnd(["shop.test.", SERVFAIL], ["", NXDOMAIN]), {
    "a.shop.test": PUBLIC,
    "b.shop.test": PUBLIC,
  }],
  ["NXDOMAIN, all else refused", "theirs", byEnd([`${NAME}.`, NXDOMAIN], ["", REFUSED])],
  ["a broken internal zone, all else refused", "theirs", byEnd(["shop.test.", SERVFAIL], ["", REFUSED])],
  [
    "a broken name in a working internal zone",
    "theirs",
    byEnd([`${NAME}.`, SERVFAIL], ["shop.test.", NXDOMAIN], ["", SERVFAIL]),
  ],
  ["a name outside an internal network", "theirs", byEnd([".internal.", NOERROR], ["", REFUSED]), {
    "orders.internal": PRIVATE,
  }],
];

for (const [what, expected, zone, before = {}] of CASES) {
  test(`D4: ${what}: ${expected}`, async () => {
    let now: Zone = (name, type) => ({
      rcode: NOERROR,
      data: type === "A" ? [before[name.slice(0, -1)]!] : [],
    });
    await using dns = await nameServer((name, type) => now(name, type));
    const resolver = resolverAt(dns, new ManualTimers());
    for (const name of Object.keys(before)) await resolver.resolve(name);
    now = zone;
    const result = resolver.resolve(NAME).then(
      ({ a, aaaa }) => [...a, ...aaaa].join() || "theirs",
      (error: DnsFailure) => error.fault === "ours" ? error.reason : "theirs",
    );
    assert.equal(await within("the lookup ends", result), expected);
  });
}

test("resolver: the IPv4 address in a DNS64 record is among the A records", async () => {
  const synthesized = [0, 0x64, 0xff, 0x9b, ...Array(8).fill(0), 8, 8, 4, 4];
  await using dns = await nameServer((_, type) => ({
    rcode: NOERROR,
    data: [type === "A" ? PUBLIC : synthesized],
  }));
  assert.deepEqual((await resolverAt(dns, new ManualTimers()).resolve(NAME)).a, ["8.8.8.8", "8.8.4.4"]);
});

test("stub resolver: it passes a silent and a failing server, and repeats a truncated query over TCP", async () => {
  const data = Array.from({ length: 100 }, (_, i) => [8, 8, 8, i]);
  await using silent = await nameServer(() => "silence");
  await using failing = await nameServer(() => ({ rcode: SERVFAIL }));
  await using good = await nameServer(() => ({ rcode: NOERROR, data }), await reservePort());
  await using _tcp = await good.alsoOverTcp();
  const servers = [silent, failing, good].map(({ nameServer }) =>
    parseServer(`127.0.0.1:${nameServer.port}`)
  );
  const timers = new ManualTimers(),
    reply = askServers(`${NAME}.`, "A", DNS_TIMEOUT_MS, configOf(servers), timers);
  timers.advance(1_000);
  assert.deepEqual(await within("the answer", reply), {
    ttlMs: 0,
    code: "answer",
    records: data.map((one) => one.join(".")),
  });
  assert.equal(timers.pending, 0);
});

test("resolv.conf: an unreadable file means unready from the start, until a default server answers", async () => {
  const lookup = Promise.withResolvers<{ a: []; aaaa: [] }>(), clock = () => 0;
  const resolver = { resolve: () => lookup.promise, configFault: () => "resolv_conf_unreadable" };
  const network = new OwnNetwork({
    resolver,
    routes: new RouteOutages(clock),
    timers: new ManualTimers(),
    clock,
  });
  const checked = network.refresh();
  assert.deepEqual(network.faults().map(({ unready }) => unready), [true]);
  lookup.resolve({ a: [], aaaa: [] });
  await checked;
  assert.deepEqual(network.faults(), []);
});

test("resolv.conf: its name servers, however it is written", () => {
  const FILES: [text: string, servers: string, fault?: string][] = [
    ["\ufeffnameserver 10.0.0.2\r\nnameserver\t::1 \r\n", "10.0.0.2 ::1"],
    [
      "# nameserver 10.0.0.9\n; caf\ufffd\nnameserver 10.0.0.2 # ours\nnameserver 10.0.0.3;x",
      "10.0.0.2 10.0.0.3",
    ],
    [
      "options strict-error timeout:x\nlookup file bind\nnameserver dns.test\nnameserver fe80::1%eth0",
      "fe80::1%eth0",
    ],
    [[1, 2, 3, 4].map((i) => `nameserver 10.0.0.${i}\n`).join(""), "10.0.0.1 10.0.0.2 10.0.0.3"],
    ["nameserver 10.0.0.2:5353\nnameserver [::1]:53\nnameserver 10.0.0.3:70000", "10.0.0.2 ::1"],
    ["search example.com\nnameserver\n", "127.0.0.1", "resolv_conf_no_nameserver"],
  ];
  for (const [text, servers, fault = null] of FILES) {
    const config = parseResolvConf(text);
    assert.deepEqual([config.servers.map(({ address }) => address).join(" "), config.fault], [
      servers,
      fault,
    ]);
  }
});
