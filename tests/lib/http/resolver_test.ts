/** The resolver against a name server on this machine: which failures are the name's, and which are ours. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { DnsFailure } from "../../../lib/http/dns_failure.ts";
import { configOf } from "../../../runtimes/shared/dns/resolv_conf.ts";
import { DNS_PROBE_MS } from "../../../runtimes/shared/dns/resolver_probe.ts";
import { DNS_RECHECK_MS, resolverOn } from "../../../runtimes/shared/dns/resolver.ts";
import { reservePort } from "../../support/free_port.ts";
import { eventually, within } from "../../support/within.ts";
import { nameServer, NOERROR, NXDOMAIN, REFUSED, resolverAt, SERVFAIL, type Zone } from "./name_server.ts";
import { ManualTimers } from "./support.ts";

test("resolver: A and AAAA of the rooted name, every time anew with a TTL of 0", async () => {
  await using dns = await nameServer((_name, type) => ({
    rcode: NOERROR,
    data: type === "A"
      ? [[93, 184, 216, 34], [8, 8, 8, 8]]
      : [[0x26, 0x06, 0x47, 0, ...Array(11).fill(0), 1]],
  }));
  const timers = new ManualTimers();
  const resolver = resolverAt(dns, timers);
  for (let i = 0; i < 2; i++) {
    const { a, aaaa } = await resolver.resolve("hooks.example.com");
    assert.deepEqual(a.sort(), ["8.8.8.8", "93.184.216.34"]);
    assert.deepEqual(aaaa, ["2606:4700::1"]);
    // A set, because Deno repeats a query that is not answered within a second.
    assert.deepEqual(
      new Set(dns.asked.splice(0)),
      new Set(["hooks.example.com. A", "hooks.example.com. AAAA"]),
    );
  }
  assert.equal(timers.pending, 0);
});

for (
  const [what, rcode] of [
    ["no such name", NXDOMAIN],
    ["no such records", NOERROR],
    ["SERVFAIL for the name", SERVFAIL],
    ["REFUSED", REFUSED],
    ["FORMERR", 1],
    ["NOTIMP", 4],
  ] as const
) {
  test(`resolver: ${what} is the result of the name`, async () => {
    await using dns = await nameServer((name) => ({
      rcode: name === "hooks.example.com." ? rcode : NXDOMAIN,
    }));
    const timers = new ManualTimers();
    const resolver = resolverAt(dns, timers);
    assert.deepEqual(
      await resolver.resolve("hooks.example.com").catch((error) => [error.fault, error.attemptCause]),
      rcode === NXDOMAIN || rcode === NOERROR ? { a: [], aaaa: [] } : ["name", "dns_server_failure"],
    );
  });
}

test("D4: a name whose servers take over a second to answer is resolved", async () => {
  await using dns = await nameServer((_name, type) => ({
    rcode: NOERROR,
    data: type === "A" ? [[8, 8, 8, 8]] : [],
    afterMs: 1_200,
  }));
  const resolver = resolverAt(dns, new ManualTimers());
  const answer = await within("its address", resolver.resolve("hooks.example.com"));
  assert.deepEqual(answer, { a: ["8.8.8.8"], aaaa: [] });
});

test("resolver: a truncated response is asked for again over TCP", async () => {
  const data = Array.from({ length: 100 }, (_, i) => [8, 8, 8, i]);
  await using dns = await nameServer(
    (_name, type) => ({ rcode: NOERROR, data: type === "A" ? data : [] }),
    await reservePort(),
  );
  await using _tcp = await dns.alsoOverTcp();
  const { a } = await within(
    "its addresses",
    resolverAt(dns, new ManualTimers()).resolve("hooks.example.com"),
  );
  assert.deepEqual(new Set(a), new Set(data.map((bytes) => bytes.join("."))));
});

test("resolver: localhost, .invalid and .onion are answered without DNS", async () => {
  await using dns = await nameServer(() => ({ rcode: NXDOMAIN }));
  const resolver = resolverAt(dns, new ManualTimers());
  assert.deepEqual(await resolver.resolve("app.localhost"), { a: ["127.0.0.1"], aaaa: ["::1"] });
  assert.ok((await resolver.resolve("localhost")).a.includes("127.0.0.1"));
  for (const name of ["a.invalid", "a.onion"]) {
    assert.deepEqual(await resolver.resolve(name), { a: [], aaaa: [] });
  }
  assert.deepEqual(dns.asked, []);
});

/** The runtime's lookup gets no response. From then on the server follows `zone`. */
async function afterSilence(zone: Zone, then: (asked: string[], timers: ManualTimers) => unknown = () => {}) {
  await using dns = await nameServer(zone);
  const timers = new ManualTimers(), server = { address: "127.0.0.1", port: dns.nameServer.port };
  const resolver = resolverOn(() => Promise.reject({ name: "TimedOut" }), {
    timers,
    config: () => configOf([server]),
    local: () => Promise.resolve(null),
  });
  const result = resolver.resolve("hooks.example.com").then(
    ({ a }) => a.join(),
    (error: DnsFailure) => error.attemptCause ?? error.reason,
  );
  await eventually("the resolver is probed", () => dns.asked.some((asked) => asked.startsWith("probe-")));
  await then(dns.asked, timers);
  return await within("the lookup ends", result);
}

test("resolver: a name whose servers do not answer, while the resolver does, is the name's fault", async () => {
  const zone: Zone = (name) => name === "hooks.example.com." ? "silence" : { rcode: NXDOMAIN };
  const result = await afterSilence(zone, async (asked, timers) => {
    await eventually("it is asked again", () => asked.includes("hooks.example.com. AAAA"));
    timers.advance(DNS_RECHECK_MS);
  });
  assert.equal(result, "dns_timeout");
});

test("D4: a resolver that answers nothing at all is our fault", async () => {
  assert.equal(
    await afterSilence(() => "silence", (_, timers) => timers.advance(DNS_PROBE_MS)),
    "dns_unreachable",
  );
});

test("D4: a resolver that changes during a lookup costs the name nothing", async () => {
  const back: Zone = (_, type) => ({ rcode: NOERROR, data: type === "A" ? [[8, 8, 8, 8]] : [] });
  assert.equal(await afterSilence(back), "8.8.8.8");
  assert.equal(await afterSilence(() => ({ rcode: REFUSED })), "dns_refused");
  let queries = 0;
  assert.equal(await afterSilence(() => ({ rcode: queries++ === 0 ? NXDOMAIN : SERVFAIL })), "dns_servfail");
});

test("D4: look-ups that fail together ask after the resolver once", async () => {
  let probes = 0;
  const resolver = resolverOn((name) => {
    if (name === ".") probes++;
    return Promise.reject(new Error("refused"));
  });
  const all = await Promise.allSettled([1, 2, 3].map((i) => resolver.resolve(`h${i}.example.com`)));
  for (const one of all) assert.equal(one.status === "rejected" && one.reason.fault, "ours");
  assert.equal(probes, 1);
});
