/**
 * Guarded HTTP: the only way out for a delivery. In: a URL, headers and the stored bytes. Out: an `Outcome`.
 *
 *   judge the URL → resolve its name → judge every address → dial them until one connects
 *
 * Keeps D3 (nothing unjudged is dialled, nothing judged earlier is trusted) and D4 (our own faults are `ours`).
 */
import { DEADLINE_MS, SECOND_MS } from "../../limits.ts";
import type { Dialer, Resolver, Timers } from "../../runtime/ports.ts";
import { inTime } from "../../runtime/waits.ts";
import { AddressOrder } from "./address_order.ts";
import { RouteOutages } from "./blame.ts";
import { attempt, type AttemptDeps } from "./attempt.ts";
import { lookUp } from "./look_up.ts";
import { type SendRequest, type Sent, TLS_FAILS } from "./request.ts";
import { keepVerdicts, type Rules } from "./verdicts.ts";
import { failed } from "../outcome.ts";
import { OwnFaults } from "../own_faults.ts";
import { OwnNetwork } from "../own_network.ts";
import { OwnTls } from "../own_tls.ts";
import { judgeAddress, judgeAnswers } from "../ssrf/address.ts";
import { embeddedIpv4 } from "../ssrf/nat64.ts";
import { isAllowed, judgeUrl, target, type UrlRules } from "../ssrf/url.ts";
import { wayOut } from "../ssrf/way_out.ts";
import { internalKindOf } from "../../private_networks.ts";
import { type InternalRoute, internalRouteOf } from "./internal_route.ts";

/** How long the creation of an endpoint waits for DNS. After that the first attempt finds out. */
export const DNS_CHECK_MS = 3 * SECOND_MS;

export { type Seen, type SendRequest, type Sent, TLS_FAILS, WITHDRAWN } from "./request.ts";

export interface GuardedHttpDeps {
  rules: UrlRules;
  resolver: Resolver;
  dialer: Dialer;
  timers: Timers;
  /** Unix ms. */
  now: () => number;
  /** Monotonic ms, so that a wall clock that jumps under way uses up no deadline (D4). Absent: `now`. */
  clock?: () => number;
}

/**
 * Verdict on a URL at create or update. A name that does not exist yet, or that DNS does not resolve in time, is no
 * refusal here, because every attempt judges again.
 */
export type CheckVerdict = { ok: true } | { ok: false; rule: string; message: string; wayOut: string };

export interface GuardedHttp {
  /** One attempt, within the longer of `timeoutMs` and `DEADLINE_MS`, beside what `wanted` takes. Rejects only if `wanted` does. */
  send(request: SendRequest): Promise<Sent>;
  /** For the 400 at path `url`. Never rejects. `trusted` and `mayBeInternal` as in a request. */
  check(url: string, trusted?: boolean, mayBeInternal?: boolean): Promise<CheckVerdict>;
  /** Whether `PM_INTERNAL_TARGETS` is set. */
  hasInternalTargets?: boolean;
  /** Whether it lists the URL's host and port. */
  isInternalTarget?(url: string): boolean;
  /** Whether TLS fails on this side: deliveries over https wait. */
  tlsFailing(): boolean;
  /** Why an endpoint's own TLS settings cannot be used here, for people. Undefined: they can. */
  whyNoTls?: string | undefined;
  /** Faults of our own DNS and routing. */
  network: Pick<OwnNetwork, "faults" | "refresh" | "onDnsChange">;
  /** Which endpoints wait for those, or for the egress proxy. */
  ownFaults: Pick<OwnFaults, "of" | "endpointsWith">;
}

/**
 * What a dialer asks again before it opens sockets: may this URL be dialled at this address? It does not know whether the URL is
 * trusted, which the guard has judged by then.
 */
export const permits = (rules: UrlRules) => (url: URL, address: string): boolean =>
  isAllowed(url, rules) || judgeAddress(embeddedIpv4(address) ?? address, rules.allowedNetworks).ok ||
  rules.internalTargets?.has(target(url)) === true &&
    internalKindOf(embeddedIpv4(address) ?? address) !== null;

export function makeGuardedHttp(deps: GuardedHttpDeps): GuardedHttp {
  const { resolver, dialer, timers, now } = deps;
  const clock = deps.clock ?? now;
  const { allowedNetworks = [] } = deps.rules;
  const forAll: Rules = { judge: keepVerdicts((url) => judgeUrl(url, deps.rules)), letIn: [] };
  const forTrusted: Rules = allowedNetworks.length === 0
    ? forAll
    : { judge: keepVerdicts((url) => judgeUrl(url, deps.rules, true)), letIn: allowedNetworks };
  const { publicUrl, apiHost } = deps.rules;
  const ownTls = new OwnTls({ host: publicUrl?.isHttps ? publicUrl.host : apiHost, resolver, dialer, clock });
  const order = new AddressOrder(clock), routes = new RouteOutages(clock);
  const network = new OwnNetwork({ resolver, routes, timers, clock });
  const ownFaults = new OwnFaults(clock);
  const d: AttemptDeps = { resolver, dialer, timers, now, clock, order, routes, network };
  const internal = internalRouteOf(deps.rules, d);
  const internalFor = (url: string, mayBeInternal = false): InternalRoute | null =>
    mayBeInternal && internal?.isListed(url) ? internal : null;
  const isInternalTarget = (url: string): boolean =>
    URL.canParse(url) && deps.rules.internalTargets?.has(target(new URL(url))) === true;

  return {
    async send(request) {
      const startedAt = clock();
      if ("host" in request.headers || "x-forwarded-proto" in request.headers) {
        if (!request.mayBeInternal || !isInternalTarget(request.url)) {
          return { outcome: failed("ssrf_blocked", "routing_headers_refused"), durationMs: 0 };
        }
        const { host, ...headers } = request.headers;
        request = { ...request, host, headers };
      }
      const route = internalFor(request.url, request.mayBeInternal);
      const rules = route?.rules ?? (request.trusted ? forTrusted : forAll);
      const done = await attempt(request, rules, startedAt, route?.deps ?? d);
      const { outcome } = done;
      if (request.endpoint !== undefined) ownFaults.note(request.endpoint, outcome);
      const durationMs = Math.max(0, Math.round(clock() - startedAt));
      if (outcome.kind === "failed" && outcome.error === "tls") {
        const ours = await inTime(
          ownTls.fails(),
          Math.max(request.timeoutMs ?? 0, DEADLINE_MS) - durationMs,
          false,
          timers,
        );
        if (ours) return { outcome: { kind: "ours", reason: TLS_FAILS }, durationMs };
      }
      return { ...done, durationMs };
    },
    async check(text, trusted, mayBeInternal) {
      const route = internalFor(text, mayBeInternal);
      const { judge, letIn } = route?.rules ?? (trusted ? forTrusted : forAll);
      const verdict = judge(text);
      const refused = (why: { ok: false; rule: string; message: string }) => ({
        ...why,
        wayOut: wayOut(text, why.rule, deps.rules, trusted),
      });
      if (!verdict.ok) return refused(verdict);
      const { url, allowed } = verdict;
      if (allowed || dialer.resolvesNames) return { ok: true };
      const answer = await lookUp(url.hostname, DNS_CHECK_MS, route?.deps ?? d);
      if (answer.kind !== "answers") return { ok: true };
      const all = [...answer.a, ...answer.aaaa];
      if (all.length === 0) return { ok: true };
      const addresses = route?.deps.judgeInternal?.(url, all) ?? judgeAnswers(all, letIn);
      return addresses.ok ? { ok: true } : refused(addresses);
    },
    hasInternalTargets: internal !== null,
    isInternalTarget,
    tlsFailing: () => ownTls.failing,
    whyNoTls: dialer.whyNoIdentity,
    network,
    ownFaults,
  };
}
