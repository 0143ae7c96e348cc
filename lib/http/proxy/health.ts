/**
 * Tells a failing egress proxy from a failing receiver (D4). A timeout or a closed connection looks the same for both,
 * so the proxy is probed after each, and the attempt is charged only if the proxy responds. A proxy that stalled may be
 * back by then, so it is also probed while a dial waits for long.
 */
import { SECOND_MS } from "../../limits.ts";
import type { Dialer, DialRequest, DialResult, TimerId, Timers } from "../../runtime/ports.ts";
import { failure } from "../dial_result.ts";
import { isOurCode } from "../outcome.ts";
import { NETWORK_FAULT_SHOWN_MS } from "../own_faults.ts";
import { isProxyFault, PROXY_FAULTS, type ProxyFault } from "./faults.ts";

const PROXY_PROBE_EVERY_MS = 250;
/** While a dial has waited this long the proxy is probed, at most this often. A probe that takes as long is a stall. */
const PROXY_STALL_MS = SECOND_MS;

export interface ProxyHealthDeps {
  /** Null: the proxy responds. Never rejects. */
  probe(): Promise<ProxyFault | null>;
  timers: Timers;
  /** Monotonic ms. */
  clock(): number;
}

interface WatchedDial {
  startedAt: number;
  /** For so long the proxy may be unresponsive without being the cause. Less within a short timeout. */
  toleratedMs: number;
  /** What a probe found meanwhile. */
  fault: ProxyFault | null;
}

export class ProxyHealth {
  /** When each fault was last seen. */
  readonly #seenAt = new Map<ProxyFault, number>();
  /** The probe that has not begun yet. All failures until then share it. */
  #next: Promise<ProxyFault | null> | null = null;
  #probedAt = -Infinity;
  readonly #dials = new Set<WatchedDial>();
  /** Runs while there are dials. */
  #ticker: TimerId | null = null;
  /** The probe for the dials that wait, while it is under way. */
  #watching: Promise<unknown> | null = null;

  constructor(readonly deps: ProxyHealthDeps) {}

  /** The same dialer, whose failures are ours when the proxy caused them. */
  watch(dialer: Dialer): Dialer {
    return {
      ...dialer,
      dial: (request) => request.direct ? dialer.dial(request) : this.#dial(dialer, request),
    };
  }

  /** The present faults, for `/health`. */
  notes(): string[] {
    const since = this.deps.clock() - NETWORK_FAULT_SHOWN_MS;
    return [...this.#seenAt].filter(([, at]) => at > since).map(([fault]) => {
      const { what, fix } = PROXY_FAULTS[fault];
      return `${what}: deliveries wait, and use no attempt. ${fix}`;
    });
  }

  async #dial(dialer: Dialer, request: DialRequest): Promise<DialResult> {
    const { timers, clock } = this.deps;
    const toleratedMs = Math.min(PROXY_STALL_MS, Math.max(PROXY_PROBE_EVERY_MS, request.timeoutMs / 3));
    const dial: WatchedDial = { startedAt: clock(), toleratedMs, fault: null };
    this.#dials.add(dial);
    this.#ticker ??= timers.after(PROXY_PROBE_EVERY_MS, () => this.#tick());
    try {
      return await this.#attribute(await dialer.dial(request), dial);
    } finally {
      this.#dials.delete(dial);
      if (this.#dials.size === 0) {
        timers.cancel(this.#ticker!);
        this.#ticker = null;
      }
    }
  }

  #tick(): void {
    const { timers, clock } = this.deps, now = clock();
    this.#ticker = timers.after(PROXY_PROBE_EVERY_MS, () => this.#tick());
    if (this.#watching !== null || now - this.#probedAt < PROXY_STALL_MS) return;
    if (![...this.#dials].some(({ startedAt, toleratedMs }) => now - startedAt >= toleratedMs)) return;
    this.#watching = this.#probeNow().finally(() => this.#watching = null);
  }

  async #attribute(result: DialResult, dial: WatchedDial): Promise<DialResult> {
    if (result.kind === "response" || result.detail === "proxy_cannot_connect") {
      // A denial may concern one port alone, so another endpoint's success does not end it.
      for (const fault of this.#seenAt.keys()) if (fault !== "proxy_denied") this.#seenAt.delete(fault);
      return result;
    }
    const { detail } = result;
    let fault = isProxyFault(detail) ? detail : null;
    if (!isOurCode(detail)) {
      [fault] = await Promise.all([this.#probe(), this.#watching]);
      if (result.error !== "tls") fault ??= dial.fault; // no stall spoils a certificate
    }
    if (fault === null) return result;
    this.#seenAt.set(fault, this.deps.clock());
    return failure("connect", fault);
  }

  /** Always begins after the failure: an earlier probe may have met a proxy that has died since. */
  #probe(): Promise<ProxyFault | null> {
    const { timers, clock } = this.deps;
    return this.#next ??= new Promise((resolve) =>
      timers.after(Math.max(0, Math.ceil(this.#probedAt + PROXY_PROBE_EVERY_MS - clock())), () => {
        this.#next = null;
        resolve(this.#probeNow());
      })
    );
  }

  /** Marks the dials during which it fails, or stays without a response for too long. */
  async #probeNow(): Promise<ProxyFault | null> {
    const { probe, clock } = this.deps, from = this.#probedAt = clock();
    const fault = await probe(), until = clock();
    for (const dial of this.#dials) {
      const stalled = until - Math.max(from, dial.startedAt) >= dial.toleratedMs;
      if (stalled || dial.startedAt <= from) dial.fault ??= fault ?? (stalled ? "proxy_unreachable" : null);
    }
    return fault;
  }
}
