/** The stub resolver: the hosts file, and resends that keep the first query open. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { SECOND_MS } from "../../../lib/limits.ts";
import { makeResolver } from "../../../runtimes/shared/dns/resolver.ts";
import { eventually, within } from "../../support/within.ts";
import { nameServer, NOERROR, NXDOMAIN, type Zone } from "./name_server.ts";
import { ManualTimers } from "./support.ts";

const serversOf = (...all: { nameServer: { port: number } }[]) =>
  all.map(({ nameServer }) => `127.0.0.1:${nameServer.port}`);
const after = (afterMs: number): Zone => (_name, type) => ({
  rcode: NOERROR,
  data: type === "A" ? [[8, 8, 8, 8]] : [],
  afterMs,
});

test("resolver: the hosts file comes before DNS, and a change of it is noticed", async (t) => {
  await using dns = await nameServer(() => ({ rcode: NXDOMAIN }));
  const folder = mkdtempSync(join(tmpdir(), "pm-hosts-")), hostsFile = join(folder, "hosts");
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(
    hostsFile,
    "# 10.0.0.1 orders.internal\r\n10.0.0.7\tdb Orders.Internal # old.internal\r\n10.0.0.8 orders.internal.\n" +
      "FD00:0::7 orders.internal\nfe80::1%eth0 orders.internal\nnonsense orders.internal\n",
  );
  const resolver = makeResolver({ timers: new ManualTimers(), servers: serversOf(dns), hostsFile });
  assert.deepEqual(await resolver.resolve("orders.internal"), {
    a: ["10.0.0.7", "10.0.0.8"],
    aaaa: ["fd00::7"],
  });
  assert.deepEqual(dns.asked, []);
  assert.deepEqual(await resolver.resolve("old.internal"), { a: [], aaaa: [] });
  rmSync(hostsFile);
  await eventually("it is forgotten", async () => (await resolver.resolve("orders.internal")).a.length === 0);
});

test("D4: when the first server is silent, the second is asked", async () => {
  await using silent = await nameServer(() => "silence");
  await using second = await nameServer(after(0));
  const timers = new ManualTimers();
  const resolved = makeResolver({ timers, servers: serversOf(silent, second) }).resolve("hooks.example.com");
  await silent.arrived("hooks.example.com. AAAA");
  timers.advance(SECOND_MS);
  assert.deepEqual(await within("the address", resolved), { a: ["8.8.8.8"], aaaa: [] });
  assert.deepEqual([silent.asked.length, timers.pending], [2, 0]);
});

test("D4: the response to the first query counts after the query was sent again", async () => {
  let queries = 0;
  await using dns = await nameServer((name, type) => ++queries <= 2 ? after(300)(name, type) : "silence");
  const timers = new ManualTimers();
  const resolved = makeResolver({ timers, servers: serversOf(dns) }).resolve("hooks.example.com");
  await dns.arrived("hooks.example.com. AAAA");
  timers.advance(2 * SECOND_MS);
  assert.deepEqual(await within("the address", resolved), { a: ["8.8.8.8"], aaaa: [] });
});
