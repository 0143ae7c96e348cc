/** The resolver against a name server on this machine: which failures are the name's, and which are ours. */
import assert from "node:assert/strict";
import { DnsFailure } from "../../lib/http/dns_failure.ts";
import { makeResolver } from "../../runtimes/deno/resolver.ts";
import { DNS_PROBE_MS, DNS_TIMEOUT_MS } from "../../lib/limits.ts";
import { rest, within } from "../support/within.ts";
import { nameServer, NOERROR, NXDOMAIN, SERVFAIL, type Zone } from "./name_server.ts";
import { ManualTimers } from "./support.ts";

Deno.test("resolver: A and AAAA of the rooted name, every time anew", async () => {
  await using dns = await nameServer((_name, type) => ({
    rcode: NOERROR,
    data: type === "A"
      ? [[93, 184, 216, 34], [8, 8, 8, 8]]
      : [[0x26, 0x06, 0x47, 0, ...Array(11).fill(0), 1]],
  }));
  const timers = new ManualTimers();
  const resolver = makeResolver({ resolveDns: Deno.resolveDns, timers, nameServer: dns.nameServer });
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
  const [what, rcode] of [["no such name", NXDOMAIN], ["no such records", NOERROR], [
    "SERVFAIL for the name",
    SERVFAIL,
  ]] as const
) {
  Deno.test(`resolver: ${what} is two empty lists`, async () => {
    await using dns = await nameServer(() => ({ rcode }));
    const timers = new ManualTimers();
    const resolver = makeResolver({ resolveDns: Deno.resolveDns, timers, nameServer: dns.nameServer });
    assert.deepEqual(await resolver.resolve("hooks.example.com"), { a: [], aaaa: [] });
  });
}

Deno.test("D4: a name whose servers take over a second to answer is resolved", async () => {
  await using dns = await nameServer((_name, type) => ({
    rcode: NOERROR,
    data: type === "A" ? [[8, 8, 8, 8]] : [],
    afterMs: 1_200,
  }));
  const resolver = makeResolver({
    resolveDns: Deno.resolveDns,
    timers: new ManualTimers(),
    nameServer: dns.nameServer,
  });
  const answer = await within("its address", resolver.resolve("hooks.example.com"));
  assert.deepEqual(answer, { a: ["8.8.8.8"], aaaa: [] });
});

Deno.test("resolver: a look-up that nobody can end is left behind at the deadline, and few may be", async () => {
  const timers = new ManualTimers(), given: (AbortSignal | undefined)[] = [];
  const resolveDns = ((name: string, _type: string, { signal }: Deno.ResolveDnsOptions) => {
    if (name === ".") return Promise.resolve([]);
    given.push(signal);
    return signal ? Promise.reject(new Deno.errors.TimedOut("too slow")) : new Promise(() => {});
  }) as typeof Deno.resolveDns;
  const resolver = makeResolver({ resolveDns, timers });
  const all = Array.from({ length: 200 }, (_, i) => resolver.resolve(`h${i}.example.com`));
  const ended = Promise.allSettled(all);
  await rest(() => false);
  assert.equal(given.filter((signal) => signal === undefined).length, 64);
  timers.advance(DNS_TIMEOUT_MS);
  for (const one of await within("all of them end", ended)) {
    assert.equal(one.status === "rejected" && one.reason.fault, "name");
  }
  assert.equal(timers.pending, 0);
});

async function faultWhen(zone: Zone, after: (timers: ManualTimers, probed: Promise<void>) => Promise<void>) {
  await using dns = await nameServer(zone);
  const timers = new ManualTimers();
  const resolver = makeResolver({ resolveDns: Deno.resolveDns, timers, nameServer: dns.nameServer });
  const resolved = resolver.resolve("hooks.example.com").then(() => null, (error) => error);
  await dns.arrived("hooks.example.com. A");
  timers.advance(DNS_TIMEOUT_MS);
  await after(timers, dns.arrived(". NS"));
  const error = await resolved;
  assert(error instanceof DnsFailure);
  return error.fault;
}

Deno.test("resolver: a name whose servers do not answer, while the resolver does, is the name's fault", async () => {
  const zone: Zone = (name) => name === "." ? { rcode: SERVFAIL } : "silence";
  assert.equal(await faultWhen(zone, async (_timers, probed) => await probed), "name");
});

Deno.test("D4: a resolver that answers nothing at all is our fault", async () => {
  const fault = await faultWhen(() => "silence", async (timers, probed) => {
    await probed;
    timers.advance(DNS_PROBE_MS);
  });
  assert.equal(fault, "ours");
});

Deno.test("D4: look-ups that fail together ask after the resolver once", async () => {
  const timers = new ManualTimers();
  let probes = 0;
  const resolveDns = ((name: string) => {
    if (name === ".") probes++;
    return Promise.reject(new Deno.errors.ConnectionRefused("no"));
  }) as typeof Deno.resolveDns;
  const resolver = makeResolver({ resolveDns, timers });
  const all = await Promise.allSettled([1, 2, 3].map((i) => resolver.resolve(`h${i}.example.com`)));
  for (const one of all) assert.equal(one.status === "rejected" && one.reason.fault, "ours");
  assert.equal(probes, 1);
});
