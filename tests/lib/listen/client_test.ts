/** Who a request is from: `X-Forwarded-For` counts from proxies that the settings name, and from nobody else. */
import assert from "node:assert/strict";
import { clientBehind, isProxy, networkOf, type Proxies, rangeOf } from "../../../lib/listen/client.ts";

const PROXIES: Proxies = ["127.0.0.1", "10.0.0.0/8", "2001:db8:5::/48"].map((text) => rangeOf(text)!);

Deno.test("clients: the rightmost address that is no proxy of ours is the client", () => {
  const table: [reason: string, forwarded: string, client: string][] = [
    ["one proxy", "192.0.2.7", "192.0.2.7"],
    ["what the client claimed stands further left", "8.8.8.8, 192.0.2.7", "192.0.2.7"],
    ["two proxies", "8.8.8.8, 192.0.2.7, 10.1.2.3", "192.0.2.7"],
    ["a client of our own network", "10.0.0.9, 10.1.2.3", "10.0.0.9"],
    ["IPv6", "2001:db8:9::1, 2001:db8:5::2", "2001:db8:9::1"],
    ["IPv4 as IPv6 writes it", "192.0.2.7, ::ffff:10.1.2.3", "192.0.2.7"],
    ["with a port", "192.0.2.7:4711", "192.0.2.7"],
    ["with brackets and a port", "[2001:db8:9::1]:4711", "2001:db8:9::1"],
    ["no header", "", "127.0.0.1"],
    ["no address", "unknown", "127.0.0.1"],
    ["no address further left", "unknown, 10.1.2.3", "10.1.2.3"],
    ["an address that other parsers read differently", "0300.0.2.7", "127.0.0.1"],
  ];
  for (const [reason, forwarded, client] of table) {
    const header = (name: string) => name === "x-forwarded-for" ? forwarded : "";
    assert.equal(clientBehind("127.0.0.1", header, PROXIES).address, client, reason);
  }
});

Deno.test("clients: a proxy says whether the client spoke TLS", () => {
  for (
    const [proto, secure] of [["https", true], ["http", false], ["", false], ["https, http", false]] as const
  ) {
    const header = (name: string) => name === "x-forwarded-proto" ? proto : "";
    assert.equal(clientBehind("127.0.0.1", header, PROXIES).secure, secure, proto);
  }
});

Deno.test("clients: a range is an address, or one with the length of its prefix", () => {
  for (
    const text of ["", "10.0.0.0/33", "10.0.0.0/-1", "10.0.0.0/8/8", "10.0.0", "2001:db8::/129", "a.example"]
  ) {
    assert.equal(rangeOf(text), null, text);
  }
  assert.ok(isProxy("::ffff:10.9.9.9", PROXIES), "a dual-stack socket");
  assert.ok(!isProxy("11.0.0.1", PROXIES));
  assert.ok(!isProxy("", PROXIES));
});

Deno.test("clients: limits count an IPv4 address, and the /64 of an IPv6 address", () => {
  assert.equal(networkOf("::ffff:192.0.2.7"), "192.0.2.7");
  assert.equal(networkOf("2001:db8:1:2:3:4:5:6"), networkOf("2001:db8:1:2::9"));
  assert.equal(networkOf("fe80::1%eth0"), networkOf("fe80::2"));
  assert.notEqual(networkOf("2001:db8:1:2::9"), networkOf("2001:db8:1:3::9"));
});
