/**
 * Answers callers while a store behind a network is away. What they asked for goes on by itself: when the store
 * is back, each commit finds out what became of it.
 */
import { ApiError } from "../../errors.ts";
import { SECOND_MS } from "../../limits.ts";
import type { Log } from "../../runtime/log.ts";
import type { TimerId, Timers } from "../../runtime/ports.ts";
import type { Silence } from "../drivers/driver.ts";
import type { CallKind } from "../kv.ts";

/** After so long without an answer the store is away. */
const AWAY_MS = 5 * SECOND_MS;
const LOOK_MS = SECOND_MS / 2;
/**
 * So much may go on behind callers who were answered. Past it nothing new begins while the store is away: Deno's
 * client sends each waiting call four times a second, and writes a line for each time.
 */
const MAX_UNDER_WAY = 100;

export interface AwayDeps {
  /** Absent where the store is in this process. */
  silence?: ((kind: CallKind) => Silence) | undefined;
  missingConnections?: (() => number) | undefined;
  timers: Timers;
  /** Monotonic ms. */
  clock(): number;
  log: Pick<Log, "info" | "warn" | "error">;
}

export class Away {
  #waiting = new Set<{ kind: CallKind; since: number; giveUp(): void }>();
  #underWay = 0;
  #away: Record<CallKind, boolean> = { read: false, write: false };
  #isShort = false;
  #timer: TimerId | null = null;

  constructor(readonly d: AwayDeps) {
    if (d.silence !== undefined) this.#look();
  }

  /**
   * Settles as `work` does, unless the store is away and stays so for 5 s. `work` goes on then.
   * With `failFast`, `work` does not begin while the store is known to be away.
   * @throws ApiError 503 `unavailable`
   */
  unless<T>(kind: CallKind, work: () => Promise<T>, options?: { failFast: boolean }): Promise<T> {
    if (this.d.silence === undefined) return work();
    const mayWait = !options?.failFast && this.#underWay < MAX_UNDER_WAY;
    if (!mayWait && this.#isAway(kind)) return Promise.reject(unavailable(kind));
    this.#underWay++;
    return new Promise((resolve, reject) => {
      const waiting = { kind, since: this.d.clock(), giveUp: () => reject(unavailable(kind)) };
      this.#waiting.add(waiting);
      work().then(resolve, reject).finally(() => {
        this.#underWay--;
        this.#waiting.delete(waiting);
      });
    });
  }

  /** Work that has not ended, whether or not its caller still waits. */
  get underWay(): number {
    return this.#underWay;
  }

  /** Why the store is away, as a `PgFault` or a `StoreFault`. Null: it responds. */
  get fault(): string | null {
    if (!this.#isAway("write")) return null;
    const { why, fault } = this.d.silence!(this.#away.write ? "write" : "read");
    return why?.reason ?? fault;
  }

  stop(): void {
    if (this.#timer !== null) this.d.timers.cancel(this.#timer);
  }

  #look(): void {
    for (const kind of ["read", "write"] as const) {
      const { ms, fault, status, why } = this.d.silence!(kind), away = ms >= AWAY_MS;
      if (away === this.#away[kind]) continue;
      this.#away[kind] = away;
      if (away) {
        this.d.log.error("store_away", { kind, error: `store_${fault}`, status, reason: why?.reason, ms });
      } else this.d.log.info("store_back", { kind });
    }
    this.#logShortage();
    for (const waiting of this.#waiting) {
      if (!this.#isAway(waiting.kind) || this.d.clock() - waiting.since < AWAY_MS) continue;
      this.#waiting.delete(waiting);
      waiting.giveUp();
    }
    this.#timer = this.d.timers.after(LOOK_MS, () => this.#look());
  }

  #logShortage(): void {
    const count = this.d.missingConnections?.() ?? 0;
    if (count > 0 === this.#isShort) return;
    this.#isShort = count > 0;
    if (this.#isShort) this.d.log.warn("store_connections_short", { count });
    else this.d.log.info("store_connections_short_ended");
  }

  /** Whoever writes has to read, too. */
  #isAway(kind: CallKind): boolean {
    return this.#away.read || kind === "write" && this.#away.write;
  }
}

const unavailable = (kind: CallKind) =>
  new ApiError(
    "unavailable",
    kind === "read"
      ? "Cannot complete the request: the store does not respond."
      : "Cannot complete the request: the store does not respond, so the result of this request is unknown.",
    kind === "read"
      ? "Send the request again in a moment."
      : "Send the same request again. With the same Idempotency-Key or event_id that is safe: nothing is done twice.",
    undefined,
    { "retry-after": "5" },
  );
