/**
 * The engine's `Dialer`. An object may wait for six responses, and the platform queues a seventh request while its
 * deadline runs. So the engine makes a few requests itself, and hands each further one to the first sender with a
 * free connection. No request waits for another one, and few senders are awake, whose time is billed.
 *
 * A sender that throws or stays silent is a fault of ours (D4). Its request may have been sent.
 */
import { failure } from "../../../lib/http/dial_result.ts";
import { withoutIdentities } from "../../../lib/http/without_identities.ts";
import { BODY_READ_MS, COMMIT_SLACK_MS, SECOND_MS } from "../../../lib/limits.ts";
import { invariant } from "../../../lib/errors.ts";
import type { Dialer, DialRequest, DialResult, Ports } from "../../../lib/runtime/ports.ts";
import { MAX_OPEN_REQUESTS, type ObjectNamespace } from "../platform.ts";
import { fromFrame, type Report, toFrame } from "./frames.ts";
import { localDialer, platformFault } from "./post.ts";

export interface PoolDeps extends Pick<Ports, "timers" | "clock"> {
  fetch: typeof globalThis.fetch;
  senders: ObjectNamespace;
}

/** Two connections stay free for the engine's other calls. */
const OWN_REQUESTS = MAX_OPEN_REQUESTS - 2;
/** What a sender may take beyond the attempt's timeout: its start, the way there and back, and the body. */
const SENDER_SLACK_MS = BODY_READ_MS + 3 * SECOND_MS;
invariant(SENDER_SLACK_MS < COMMIT_SLACK_MS / 2, "J3");
/** A sender that failed, or was full against our count, is passed over for so long. */
const COOL_DOWN_MS = 5 * SECOND_MS;

export const pooledDialer = (d: PoolDeps): Dialer =>
  withoutIdentities("it runs on Cloudflare Workers", new Pool(d).dialer());

class Pool {
  readonly #own: Dialer;
  #ownOpen = 0;
  /** By the sender's number. `coolsUntil` is monotonic ms. */
  readonly #senders: { open: number; coolsUntil: number }[] = [];
  readonly #calls = new Set<AbortController>();
  #closed = false;

  constructor(readonly d: PoolDeps) {
    this.#own = localDialer(d.fetch, d.timers);
  }

  dialer(): Dialer {
    return { dial: (request) => this.#dial(request), close: () => this.#close(), resolvesNames: true };
  }

  async #dial(request: DialRequest): Promise<DialResult> {
    if (this.#closed) return failure("connect", "shutdown");
    if (this.#ownOpen < OWN_REQUESTS) {
      this.#ownOpen++;
      return await this.#own.dial(request).finally(() => this.#ownOpen--);
    }
    const { url, headers, body, timeoutMs, inspect, maxBodyBytes } = request;
    const frame = toFrame({ url: url.href, headers, body, timeoutMs, inspect, maxBodyBytes });
    const stop = new AbortController(),
      timer = this.d.timers.after(timeoutMs + SENDER_SLACK_MS, () => stop.abort());
    this.#calls.add(stop);
    let report: Report | null;
    do report = await this.#hand(frame, stop.signal); while (report?.kind === "full");
    this.#calls.delete(stop);
    this.d.timers.cancel(timer);
    return report ?? (this.#closed ? failure("connect", "shutdown") : platformFault());
  }

  /** @returns null when the sender failed */
  async #hand(frame: Uint8Array<ArrayBuffer>, signal: AbortSignal): Promise<Report | null> {
    const now = this.d.clock();
    let number = this.#senders.findIndex(({ open, coolsUntil }) =>
      open < MAX_OPEN_REQUESTS && coolsUntil <= now
    );
    if (number === -1) number = this.#senders.push({ open: 0, coolsUntil: -Infinity }) - 1;
    const sender = this.#senders[number]!;
    let report: Report | null = null;
    sender.open++;
    try {
      const stub = this.d.senders.getByName(String(number));
      const response = await stub.fetch("http://sender/", { method: "POST", body: frame, signal });
      report = fromFrame<Report>(await response.arrayBuffer());
    } catch {
      // It was reset, overloaded or out of reach.
    }
    sender.open--;
    if (report === null || report.kind === "full") sender.coolsUntil = this.d.clock() + COOL_DOWN_MS;
    return report;
  }

  async #close(): Promise<void> {
    this.#closed = true;
    for (const call of this.#calls) call.abort();
    await this.#own.close();
  }
}
