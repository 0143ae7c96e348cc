/** What only Deno's resolver does: it repeats a slow query in a way that cannot be cancelled. */
import assert from "node:assert/strict";
import { makeRuntimeResolver } from "../../../runtimes/deno/resolver.ts";
import { DNS_TIMEOUT_MS } from "../../../runtimes/shared/dns/resolver.ts";
import { rest, within } from "../../support/within.ts";
import { nameServer, NXDOMAIN, SERVFAIL } from "./name_server.ts";
import { ManualTimers } from "./support.ts";

Deno.test("resolver: a look-up that nobody can end is left behind at the deadline, and few may be", async () => {
  const timers = new ManualTimers(), given: (AbortSignal | undefined)[] = [];
  const resolveDns = ((name: string, _type: string, { signal }: Deno.ResolveDnsOptions) => {
    if (name === ".") return Promise.resolve([]);
    given.push(signal);
    return signal ? Promise.reject(new Deno.errors.TimedOut("too slow")) : new Promise(() => {});
  }) as typeof Deno.resolveDns;
  await using dns = await nameServer((name) => ({ rcode: name.startsWith("probe-") ? NXDOMAIN : SERVFAIL }));
  const resolver = makeRuntimeResolver({ resolveDns, timers, nameServer: dns.nameServer });
  const all = Array.from({ length: 40 }, (_, i) => resolver.resolve(`h${i}.example.com`));
  const ended = Promise.allSettled(all);
  await rest(() => false);
  assert.equal(given.filter((signal) => signal === undefined).length, 64);
  timers.advance(DNS_TIMEOUT_MS);
  for (const one of await within("all of them end", ended)) {
    assert.equal(one.status === "rejected" && one.reason.fault, "name");
  }
  assert.equal(timers.pending, 0);
});
