/** One attempt: judge the URL, resolve its name, judge every address, dial until one connects (D3, D4). */
import { COMMIT_SLACK_MS, DEADLINE_MS, SECOND_MS } from "../../limits.ts";
import type { Addresses, Dialer, DialResult, Resolver, Steps, Timers } from "../../runtime/ports.ts";
import { CONNECT_TIMEOUT_MS } from "../dial_result.ts";
import { failed, type Outcome } from "../outcome.ts";
import { MAX_LOOKUP_MS } from "../own_faults.ts";
import type { OwnNetwork } from "../own_network.ts";
import { type AddressVerdict, judgeAnswers } from "../ssrf/address.ts";
import { type AddressOrder, LOCALHOST } from "./address_order.ts";
import { decisive, hasNoRoute, type RouteOutages } from "./blame.ts";
import { dialOutcome, type Done } from "./dial_outcome.ts";
import { dialInTurn, type Dialled, type Unreached } from "./fallback.ts";
import { type Answer, dnsOutcome, lookUp } from "./look_up.ts";
import { NO_ROUTE, type Seen, type SendRequest, STOOD_STILL, WITHDRAWN } from "./request.ts";
import type { Rules } from "./verdicts.ts";
import { isLiftedForInternal } from "../ssrf/way_out.ts";

export interface AttemptDeps {
  resolver: Resolver;
  dialer: Dialer;
  timers: Timers;
  now(): number;
  clock(): number;
  order: AddressOrder;
  routes: RouteOutages;
  network: OwnNetwork;
  /** For an internal target, it replaces the rule that addresses must be public. */
  judgeInternal?(url: URL, addresses: readonly string[]): AddressVerdict;
}

/** A busy process runs its timers late by less. */
export const MAX_TIMER_LAG_MS = SECOND_MS;
/** For so long an attempt waits to hear whether it is still wanted. It has to end while its claim lasts (J3). */
const MAX_ASKED_MS = COMMIT_SLACK_MS / 2;

const NO_STEPS: Steps = { connect_ms: null, tls_ms: null, first_byte_ms: null };
const NONE: readonly Unreached[] = [];

/** Rejects only if `request.wanted` does. */
export function attempt(
  request: SendRequest,
  { judge, letIn }: Rules,
  startedAt: number,
  d: AttemptDeps,
): Promise<Done> | Done {
  const verdict = judge(request.url);
  if (!verdict.ok) return undialled(refusalOf(verdict.rule));
  const { path } = request,
    url = path === undefined ? verdict.url : new URL(`${verdict.url.origin}/${path.slice(1)}`);
  const one = new Attempt(request, url, startedAt, d);
  if (d.dialer.resolvesNames) return one.atLiteral(verdict.url.hostname);
  if (verdict.literal !== null) return one.atLiteral(verdict.literal);
  if (verdict.allowed && verdict.url.hostname === "localhost") return one.atAnyOf(LOCALHOST);
  return one.byName(verdict.allowed ? null : letIn);
}

class Attempt {
  readonly #timeoutMs: number;
  /** On the monotonic clock. */
  #deadline: number;
  #lookupMs: number | null = null;
  #askedMs = 0;

  constructor(
    readonly request: SendRequest,
    readonly url: URL,
    readonly startedAt: number,
    readonly d: AttemptDeps,
  ) {
    this.#timeoutMs = request.timeoutMs ?? DEADLINE_MS;
    this.#deadline = startedAt + this.#timeoutMs;
  }

  async atLiteral(address: string): Promise<Done> {
    if (this.#leftMs() <= 0) return ours(STOOD_STILL);
    return this.#done(address, await this.#dial(address), NONE);
  }

  /** @param letIn private networks that count as public. Null: an allowed target, at whatever address. */
  async byName(letIn: Rules["letIn"] | null): Promise<Done> {
    const done = await this.#withAnswer(await lookUp(this.url.hostname, this.#lookupLimitMs, this.d), letIn);
    if (failedToConnect(done.outcome)) this.d.resolver.forget?.(this.url.hostname);
    return done;
  }

  /** However short the endpoint's timeout, the resolver has the time to tell whose fault a failure is (D4). */
  get #lookupLimitMs(): number {
    return Math.max(this.#timeoutMs, MAX_LOOKUP_MS);
  }

  async #withAnswer(answer: Answer, letIn: Rules["letIn"] | null): Promise<Done> {
    const limitMs = this.#lookupLimitMs, host = this.url.hostname, at = this.d.clock();
    const lookupMs = this.#lookupMs = Math.max(0, Math.round(at - this.startedAt));
    this.d.network.lookedUp(host, answer);
    if (answer.kind === "late" && lookupMs > limitMs + MAX_TIMER_LAG_MS) return ours(STOOD_STILL);
    if (answer.kind !== "answers") return undialled(dnsOutcome(answer), lookupMs);
    const all = [...answer.a, ...answer.aaaa];
    if (all.length === 0) return undialled(failed("dns", "dns_no_address"), lookupMs);
    const internal = this.d.judgeInternal?.(this.url, all);
    if (internal?.ok === false) {
      return undialled(failed("ssrf_blocked", "internal_address_refused"), lookupMs);
    }
    if (!internal && letIn !== null && !judgeAnswers(all, letIn).ok) {
      return undialled(failed("ssrf_blocked"), lookupMs);
    }
    if (lookupMs >= limitMs) return ours(STOOD_STILL); // a lookup ends before that
    // A slow lookup may be our resolver's doing, and must not use up a short timeout.
    this.#deadline = Math.max(this.#deadline, at + Math.min(this.#timeoutMs, CONNECT_TIMEOUT_MS));
    const stopped = await this.#whyStop();
    return stopped === null ? await this.atAnyOf(answer, letIn) : ours(stopped);
  }

  async atAnyOf(addresses: Addresses, letIn: Rules["letIn"] | null = []): Promise<Done> {
    if (this.#leftMs() <= 0) return ours(STOOD_STILL);
    const { a, aaaa } = addresses, { routes } = this.d, host = this.url.hostname;
    const { used, unreached, stopped } = a.length + aaaa.length === 1
      ? await this.#dialOnly(a[0] ?? aaaa[0]!)
      : await this.#dialSeveral(addresses);
    if (used !== null) {
      if (used.result.kind === "response" && this.#lookupMs !== null) routes.connected(host, used.address);
      return this.#done(used.address, used.result, unreached);
    }
    if (stopped !== null) return ours(stopped);
    const worst = decisive(unreached), others = unreached.filter((one) => one !== worst);
    if (!hasNoRoute(worst)) return this.#done(worst.address, worst.result, others);
    // The family that the lookup did not wait for may be the only one that this machine has.
    const all = await addresses.complete;
    if (all !== undefined && all.a.length + all.aaaa.length > a.length + aaaa.length) {
      return await this.#withAnswer({ kind: "answers", ...all }, letIn);
    }
    if (routes.isOurs(host, unreached)) return ours(NO_ROUTE);
    const result = { ...worst.result, error: "connect", detail: NO_ROUTE, cause: "no_route" } as const;
    return this.#done(worst.address, result, others);
  }

  async #dialOnly(address: string): Promise<Dialled> {
    const result = await this.#dial(address);
    return result.kind === "failed" && hasNoRoute({ address, result })
      ? { used: null, unreached: [{ address, result }], stopped: null }
      : { used: { address, result }, unreached: [], stopped: null };
  }

  async #dialSeveral(addresses: Addresses): Promise<Dialled> {
    const { order, dialer, timers } = this.d, { origin } = this.url;
    const dialled = await dialInTurn(order.of(origin, addresses), {
      dialer,
      timers,
      dial: (address, mayWrite, isHedge) => this.#dial(address, mayWrite, isHedge),
      leftMs: () => this.#leftMs(),
      mayContinue: () => this.#whyStop(),
    });
    order.learn(origin, dialled);
    return dialled;
  }

  #leftMs(): number {
    return Math.min(this.#timeoutMs, this.#deadline - this.d.clock());
  }

  /** D2. What the store takes for its answer is not taken from the endpoint (D4). */
  async #whyStop(): Promise<string | null> {
    const at = this.d.clock();
    if (await this.request.wanted?.() === false) return WITHDRAWN;
    const ms = Math.max(0, this.d.clock() - at);
    this.#deadline += ms;
    return (this.#askedMs += ms) > MAX_ASKED_MS ? "store_slow" : null;
  }

  #dial(address: string, mayWrite?: () => boolean, isHedge?: boolean): Promise<DialResult> {
    const { headers, body, tls, inspect, keepsSuccess, maxBodyBytes } = this.request,
      timeoutMs = this.#leftMs();
    return this.d.dialer.dial({
      url: this.url,
      method: this.request.method,
      address,
      headers,
      host: this.request.host,
      spellings: this.request.spellings,
      body,
      timeoutMs,
      tls,
      inspect: inspect || keepsSuccess || this.request.readHeader !== undefined,
      keepsSuccess,
      maxBodyBytes,
      mayWrite,
      isHedge,
      needsLiveConnection: inspect,
      reuse: this.request.reuse,
    });
  }

  /** @param others the other addresses that were dialled in vain */
  #done(address: string, result: DialResult, others: readonly Unreached[]): Done {
    const { request } = this;
    const reached = dialOutcome(result, this.url, this.d.now, request.readResponse);
    if (request.readHeader && result.kind === "response") {
      reached.header = result.headers?.[request.readHeader];
    }
    const { kind } = reached.outcome;
    if (kind !== "ours" && result.kind === "failed" && this.#leftMs() < -MAX_TIMER_LAG_MS) {
      return ours(STOOD_STILL);
    }
    if (kind === "ours" || kind === "succeeded" && !request.inspect && !request.keepsSuccess) return reached;
    const headers = result.kind === "response" ? result.headers ?? {} : null;
    const timing = { lookup_ms: this.#lookupMs, ...result.steps ?? NO_STEPS };
    const seen: Seen = { address: this.d.dialer.resolvesNames ? null : address, timing, headers };
    if (others.length > 0) seen.failedAddresses = others.map(failedAddress);
    return { ...reached, seen };
  }
}

function failedAddress(one: Unreached): NonNullable<Seen["failedAddresses"]>[number] {
  const { address, result: { error } } = one, cause = hasNoRoute(one) ? "no_route" : one.result.cause;
  return cause === undefined ? { address, error } : { address, error, cause };
}

/** A failed handshake counts, because another server may have taken over the address. */
const failedToConnect = (outcome: Outcome): boolean =>
  outcome.kind === "failed"
    ? outcome.error === "connect" || outcome.error === "tls" || outcome.cause === "connect_timeout"
    : outcome.kind === "ours" && outcome.reason === NO_ROUTE;

/** A stored URL that only an internal target may have was permitted when it was saved. */
function refusalOf(rule: string): Outcome {
  if (rule === "invalid_url") return failed("invalid_url");
  return failed("ssrf_blocked", isLiftedForInternal(rule) ? "internal_target_refused" : undefined);
}

const ours = (reason: string): Done => ({ outcome: { kind: "ours", reason } });

/** It ended before anything was dialled. */
const undialled = (outcome: Outcome, lookup_ms: number | null = null): Done =>
  outcome.kind === "ours"
    ? { outcome }
    : { outcome, seen: { address: null, timing: { lookup_ms, ...NO_STEPS }, headers: null } };
