/** A name whose AAAA query is dropped or slow: what is waited for, and what is dialled (D3). */
import assert from "node:assert/strict";
import { test } from "node:test";
import { makeGuardedHttp } from "../../../../lib/http/guard/guarded_http.ts";
import type { DialRequest, DialResult } from "../../../../lib/runtime/ports.ts";
import { DNS_WAIT_FOR_AAAA_MS } from "../../../../runtimes/shared/dns/both_families.ts";
import { configOf } from "../../../../runtimes/shared/dns/resolv_conf.ts";
import { resolverOn } from "../../../../runtimes/shared/dns/resolver.ts";
import { within } from "../../../support/within.ts";
import { ManualTimers } from "../support.ts";

const RULES = { apiHost: null, consoleHost: null, platformDomain: null, allowedTargets: new Set<string>() };
const IPV4 = "8.8.8.8", IPV6 = "2606:4700::1", PRIVATE = "fd00::1";
const OK: DialResult = { kind: "response", status: 204, retryAfter: null, body: new Uint8Array() };
const NO_ROUTE: DialResult = { kind: "failed", error: "connect", detail: "ENETUNREACH" };

/** Nothing leaves the process: queries and dials are recorded. */
function setUp(overIpv4: DialResult) {
  const timers = new ManualTimers(), dialled: string[] = [], aaaa: ((records: string[]) => void)[] = [];
  const resolver = resolverOn(
    (_, type) => type === "A" ? Promise.resolve([IPV4]) : new Promise((answer) => aaaa.push(answer)),
    { timers, config: () => configOf([]), local: () => Promise.resolve(null) },
  );
  const dial = ({ address }: DialRequest) => {
    dialled.push(address);
    return Promise.resolve(address === IPV4 ? overIpv4 : OK);
  };
  const dialer = { dial, close: () => Promise.resolve() };
  const http = makeGuardedHttp({ rules: RULES, resolver, dialer, timers, now: () => timers.now });
  /** @param late the AAAA records that come after the short wait */
  const send = async (late?: string[]): Promise<string> => {
    const sent = http.send({ url: "https://hooks.example.com/", headers: {}, body: new Uint8Array() });
    await new Promise(setImmediate);
    timers.advance(DNS_WAIT_FOR_AAAA_MS);
    await new Promise(setImmediate);
    if (late) aaaa.shift()!(late);
    const { outcome } = await within("the attempt ends", sent);
    return outcome.kind === "failed" ? outcome.error : outcome.kind;
  };
  return { send, dialled, aaaa };
}

test("a dropped AAAA query delays an attempt briefly, and attempts share the open query", async () => {
  const { send, aaaa } = setUp(OK);
  assert.deepEqual([await send(), await send(), aaaa.length], ["succeeded", "succeeded", 1]);
});

test("D3: a private address that comes late is not dialled, and refuses the next attempts", async () => {
  const { send, dialled } = setUp(OK);
  assert.equal(await send([PRIVATE]), "succeeded");
  assert.deepEqual([await send([PRIVATE]), await send([PRIVATE])], ["ssrf_blocked", "ssrf_blocked"]);
  assert.deepEqual(dialled, [IPV4]);
});

test("D3: without a route to the first family, the late one is checked and dialled", async () => {
  assert.equal(await setUp(NO_ROUTE).send([IPV6]), "succeeded");
  const { send, dialled } = setUp(NO_ROUTE);
  assert.deepEqual([await send([PRIVATE]), dialled], ["ssrf_blocked", [IPV4]]);
});
