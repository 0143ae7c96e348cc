/**
 * The concurrency probe: the service sends requests to itself, through the dialer of its deliveries.
 *
 *   calm: a few quick requests → 12 that hang, and quick ones beside them → release
 *
 * Keeps D3: the only URL is the service's own from its settings, and a guard checks its addresses for each request.
 */
import * as z from "zod";
import { MAX_RESPONSE_BYTES } from "../../../lib/http/dial_result.ts";
import { type GuardedHttp, makeGuardedHttp } from "../../../lib/http/guard/guarded_http.ts";
import type { Outcome } from "../../../lib/http/outcome.ts";
import { target, type UrlRules } from "../../../lib/http/ssrf/url.ts";
import type { Ports } from "../../../lib/runtime/ports.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import { type ProbeReceiver, type Receipt, RECEIVER_PATH } from "./receiver.ts";
import { MAX_PROBE_HOLD_MS, PROBE_HANGING_REQUESTS, type ProbeToken, signToken } from "./token.ts";

export interface ProbeDeps
  extends Pick<Ports, "now" | "clock" | "timers" | "random" | "resolver" | "dialer"> {
  rules: UrlRules;
  hashKey: Uint8Array;
}

/** A request that reached the receiver. */
export interface Exchange extends Receipt {
  durationMs: number;
}

/** A request that got no receipt. A `succeeded` one got a response from something else. */
export interface Miss {
  outcome: Outcome;
}

export type Measurement =
  | { kind: "unreachable"; miss: Miss }
  | {
    kind: "measured";
    calm: Exchange[];
    hanging: (Exchange | Miss)[];
    /** Those that ended before any hanging one did. */
    quick: (Exchange | Miss)[];
  };

export const isMiss = (result: Exchange | Miss): result is Miss => "outcome" in result;

const CALM_REQUESTS = 3;
/** So the others hang for two seconds at least. */
const QUICK_REQUESTS = 5, QUICK_EVERY_MS = 400;

const receipt = z.object({ opened_at: z.number(), closed_at: z.number() });

/** @param origin the service's own. `http:` only in development. */
export async function runProbe(origin: string, receiver: ProbeReceiver, d: ProbeDeps): Promise<Measurement> {
  const http = guardFor(new URL(origin), d), run = d.random.bytes(8).toHex();
  const send = (kind: ProbeToken["kind"], until = d.now() + MAX_PROBE_HOLD_MS): Promise<Exchange | Miss> =>
    post(http, `${origin}${RECEIVER_PATH}/${signToken({ kind, until, run }, d.hashKey)}`);

  const calm: Exchange[] = [];
  while (calm.length < CALM_REQUESTS) {
    const result = await send("quick");
    if (isMiss(result)) return { kind: "unreachable", miss: result };
    calm.push(result);
  }

  let hasEnded = false;
  const until = d.now() + MAX_PROBE_HOLD_MS, quick: (Exchange | Miss)[] = [];
  const hanging = Array.from(
    { length: PROBE_HANGING_REQUESTS },
    () => send("hold", until).finally(() => hasEnded = true),
  );
  for (let besideAll = 0;;) {
    await pause(QUICK_EVERY_MS, d.timers);
    if (hasEnded || besideAll === QUICK_REQUESTS) break;
    if (receiver.countOf(run) === PROBE_HANGING_REQUESTS) besideAll++;
    const result = await send("quick");
    if (hasEnded) break;
    quick.push(result);
  }
  receiver.release(run);
  return { kind: "measured", calm, hanging: await Promise.all(hanging), quick };
}

/**
 * The guard of deliveries refuses the service's own names. This one does not, and judges addresses as for a URL that a
 * platform key set. The address of a development service is left to the dialer, which obeys `PM_ALLOWED_TARGETS`.
 */
function guardFor(own: URL, d: ProbeDeps): GuardedHttp {
  const allowedTargets = own.protocol === "http:" ? new Set([target(own)]) : d.rules.allowedTargets;
  const rules = {
    ...d.rules,
    publicUrl: undefined,
    apiHost: null,
    consoleHost: null,
    platformDomain: null,
    allowedTargets,
  };
  return makeGuardedHttp({ ...d, rules });
}

async function post(http: GuardedHttp, url: string): Promise<Exchange | Miss> {
  const { outcome, durationMs, responseBody } = await http.send({
    url,
    headers: { "content-type": "application/json", "user-agent": "pylota-doctor" },
    body: new TextEncoder().encode("{}"),
    trusted: true,
    maxBodyBytes: MAX_RESPONSE_BYTES,
  });
  if (outcome.kind !== "succeeded") return { outcome };
  try {
    return { ...receipt.parse(JSON.parse(new TextDecoder().decode(await responseBody))), durationMs };
  } catch {
    return { outcome };
  }
}
