/** The concurrency probe and its receiver, on virtual time and a network that limits open requests. */
import assert from "node:assert/strict";
import { runProbe } from "../../../actors/doctor/concurrency/probe.ts";
import { MAX_PROBES_HELD, ProbeReceiver } from "../../../actors/doctor/concurrency/receiver.ts";
import {
  MAX_PROBE_HOLD_MS,
  type ProbeToken,
  signToken,
  verifyToken,
} from "../../../actors/doctor/concurrency/token.ts";
import { judgeProbe } from "../../../actors/doctor/concurrency/verdict.ts";
import { failure } from "../../../lib/http/dial_result.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { type DialRequest, type DialResult, realRandom } from "../../../lib/runtime/ports.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import { SimClock } from "../../sim/clock.ts";
import { response } from "../../support/network.ts";
import { linesOf } from "./support.ts";

const HOST = "hooks.example.com", KEY = new Uint8Array(32).fill(1), RUN = "0123456789abcdef";

interface Scenario {
  /** Requests that may be open at once. Further ones queue. */
  connections?: number;
  latencyMs?: number;
  /** Instances behind the load balancer. */
  instances?: number;
  address?: string;
  /** The result of the nth request, in place of the receiver's. */
  instead?(nth: number): DialResult | undefined;
}

async function probe(scenario: Scenario): Promise<{ line: string; dials: number; tookMs: number }> {
  const { connections = Infinity, latencyMs = 5, instances = 1, address = "93.184.216.34" } = scenario;
  const timers = new SimClock(), ports = { timers, now: timers.now, clock: () => timers.mono };
  const receivers = Array.from({ length: instances }, () => new ProbeReceiver(ports));
  const queue: (() => void)[] = [];
  let open = 0, dials = 0, line = "";
  const dial = async ({ url }: DialRequest): Promise<DialResult> => {
    const nth = ++dials, instead = scenario.instead?.(nth);
    if (instead) return instead;
    if (++open > connections) await new Promise<void>((go) => queue.push(go));
    await pause(latencyMs, timers);
    const receipt = await receivers[nth % instances]!.receive(verifyToken(url.pathname.split("/")[3]!, KEY)!);
    open--;
    queue.shift()?.();
    return { ...response(200), body: new TextEncoder().encode(JSON.stringify(receipt)) } as DialResult;
  };
  void runProbe(`https://${HOST}`, receivers[0]!, {
    ...ports,
    random: realRandom,
    hashKey: KEY,
    rules: { apiHost: HOST, consoleHost: null, platformDomain: "example.com", allowedTargets: new Set() },
    resolver: { resolve: async () => ({ a: [address], aaaa: [] }) },
    dialer: { dial, close: async () => {} },
  }).then((measured) => line = linesOf([judgeProbe(measured, `https://${HOST}`)]));
  await timers.run(MINUTE_MS, () => line !== "");
  return { line, dials, tookMs: timers.mono };
}

const CASES: [reason: string, Scenario, RegExp][] = [
  [
    "independent requests",
    {},
    /^ok concurrency: 5 quick requests ended while 12 others hung, in 5 ms \(calm: 5 ms\)/,
  ],
  ["a slow network is no queue", { latencyMs: 2_000 }, /^ok .* in 2000 ms \(calm: 2000 ms\)/],
  ["other instances hold most of them", { instances: 3 }, /^ok concurrency: 19 quick requests/],
  [
    "six connections for all",
    { connections: 6 },
    /^failed .* only 6 of 12 hanging requests were open at once/,
  ],
  ["the same behind a load balancer", { connections: 6, instances: 3 }, /^failed .* only 6 of 12/],
  ["room for the hanging ones alone", { connections: 12 }, /^failed .* no quick request ended while 12/],
  [
    "a queued request times out",
    { instead: (nth) => nth === 15 ? failure("timeout", "deadline") : undefined },
    /^failed .* only 11 of 12/,
  ],
  [
    "the platform fails beyond four requests",
    { instead: (nth) => nth > 7 ? failure("connect", "platform_fault") : undefined },
    /^failed .* 8 of the probe's requests could not be sent. The platform fails/,
  ],
  [
    "a proxy limits the rate",
    { instead: (nth) => nth > 10 ? response(429) : undefined },
    /^warning .* not checked: one of several .* got status 429 .* exempt POST \/doctor\/receiver/,
  ],
  ["a login is in front", { instead: () => response(302) }, /^warning .* got status 302 .* without a login/],
  [
    "another server has the name",
    { instead: () => response(200) },
    /^warning .* something else .*PM_PUBLIC_URL/,
  ],
];

for (const [reason, scenario, expected] of CASES) {
  Deno.test(`concurrency probe: ${reason}`, async () => assert.match((await probe(scenario)).line, expected));
}

Deno.test("concurrency probe: it releases its requests when it has seen enough", async () => {
  const { tookMs } = await probe({});
  assert.ok(tookMs >= 2_000 && tookMs < MAX_PROBE_HOLD_MS, `${tookMs} virtual ms`);
});

Deno.test("D3: the probe does not dial its own name at a private address", async () => {
  const { line, dials } = await probe({ address: "10.0.0.7" });
  assert.match(line, /^warning .* which is not public .*PM_ALLOWED_NETWORKS/);
  assert.equal(dials, 0);
});

Deno.test("probe token: no part of it can be changed, and another key does not verify it", () => {
  const token: ProbeToken = { kind: "quick", until: 1_000, run: RUN }, text = signToken(token, KEY);
  assert.deepEqual(verifyToken(text, KEY), token);
  const changed = [["quick", "hold"], [".1000.", ".9000."], [RUN, "f".repeat(16)]] as const;
  for (const [from, to] of changed) assert.equal(verifyToken(text.replace(from, to), KEY), null, to);
  assert.equal(verifyToken(text, new Uint8Array(32)), null);
});

Deno.test("probe receiver: it holds few requests, briefly, and none for an expired token", async () => {
  const timers = new SimClock(),
    receiver = new ProbeReceiver({ timers, now: timers.now }),
    start = timers.now();
  const token: ProbeToken = { kind: "hold", until: start + MINUTE_MS, run: RUN };
  const held = Array.from({ length: MAX_PROBES_HELD }, () => receiver.receive(token));
  const oneMore = assert.rejects(receiver.receive(token), { code: "rate_limited" });
  await timers.run(2 * MINUTE_MS);
  await oneMore;
  for (const { closed_at } of await Promise.all(held)) assert.equal(closed_at, start + MAX_PROBE_HOLD_MS);
  assert.equal(receiver.countOf(RUN), 0);
  await assert.rejects(receiver.receive(token), /token: has expired/);
});
