/**
 * Whether a TLS fault is ours (D4): it is, when a handshake with this service's own public address fails, too. A platform can lose its TLS while
 * everything else works, and no endpoint is charged for that.
 */
import { invariant } from "../errors.ts";
import { DEADLINE_MS, MINUTE_MS } from "../limits.ts";
import type { Dialer, Resolver } from "../runtime/ports.ts";
import { JOB_RETRY_MS } from "../store/rows/jobs.ts";

/** After a TLS fault of an endpoint, how often at most a handshake with our own address tells whose it is. */
export const TLS_LOOK_EVERY_MS = MINUTE_MS;
invariant(JOB_RETRY_MS + DEADLINE_MS < TLS_LOOK_EVERY_MS, "D4"); // a fault of ours comes again before it is no news

/** For people, while it is so. */
export const TLS_FAILS_NOTE =
  "TLS fails on this side, also to the service's own host: deliveries to https URLs wait. Set PM_HTTP_TRANSPORT=fetch if it persists.";

export interface OwnTlsDeps {
  /** The service's public host name. Null: not known, and every fault is the endpoint's. */
  host: string | null;
  resolver: Resolver;
  dialer: Dialer;
  /** Monotonic ms. */
  clock: () => number;
}

export class OwnTls {
  #lookedAt = -Infinity;
  #look = Promise.resolve(false);
  #failed = false;

  constructor(readonly deps: OwnTlsDeps) {}

  /** Asked after a TLS fault. It looks once a minute at most and keeps the answer. Never rejects. */
  fails(): Promise<boolean> {
    const now = this.deps.clock();
    if (now - this.#lookedAt >= TLS_LOOK_EVERY_MS) {
      this.#lookedAt = now;
      this.#look = this.#handshake().catch(() => false).then((failed) => this.#failed = failed);
    }
    return this.#look;
  }

  /** What the last look found. While TLS fails, retries bring about a new one within two minutes: an older one is no news. */
  get failing(): boolean {
    return this.#failed && this.deps.clock() - this.#lookedAt < 2 * TLS_LOOK_EVERY_MS;
  }

  /** No guard: our own address is refused as a target, and a handshake is no request. */
  async #handshake(): Promise<boolean> {
    const { host, resolver, dialer } = this.deps;
    if (host === null || !dialer.tlsFails) return false;
    const url = new URL(`https://${host}`);
    const { a, aaaa } = await resolver.resolve(url.hostname);
    const address = a[0] ?? aaaa[0];
    return address !== undefined && await dialer.tlsFails(url, address);
  }
}
