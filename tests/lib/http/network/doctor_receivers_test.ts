/** What `pylota-webhooks doctor` says of receivers and token servers that it cannot reach. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkReceivers } from "../../../../cli/doctor/receivers.ts";
import { DnsFailure } from "../../../../lib/http/dns_failure.ts";
import { ProxyError } from "../../../../lib/http/proxy/faults.ts";
import { ManualTimers } from "../support.ts";

const CONFIG = {
  apiHost: null,
  consoleHost: null,
  platformDomain: null,
  allowedTargets: new Set(),
  allowedNetworks: [],
};
const auth = { type: "oauth2", token_url: "https://id.example.com:9443/token" };
const ROWS = ["a", "b"].map((id) => ({ id, enabled: true, url: "https://hooks.example.com/", auth }));

async function check(resolve: () => Promise<unknown>): Promise<string[]> {
  const connectTcp = (_: string, port: number) =>
    Promise.reject(new ProxyError(port === 443 ? "proxy_cannot_connect" : "proxy_denied"));
  const network = { resolver: { resolve }, sockets: { connectTcp }, timers: new ManualTimers() };
  return (await checkReceivers(ROWS as never, CONFIG as never, network as never)).map((one) =>
    JSON.stringify(one)
  );
}

test("doctor: it tries the port of a token URL", async () => {
  const findings = await check(() => Promise.resolve({ a: ["8.8.8.8"], aaaa: [] }));
  const denied = findings.filter((text) => /token server at id\.example\.com:9443: .* denies/.test(text));
  assert.deepEqual([findings.length, denied.length], [4, 2]);
});

test("doctor: an outage of our DNS is one finding for all endpoints", async () => {
  const findings = await check(() => Promise.reject(new DnsFailure("ours", "no response")));
  assert.equal(findings.length, 1);
  assert.match(findings[0]!, /2 not checked/);
});
