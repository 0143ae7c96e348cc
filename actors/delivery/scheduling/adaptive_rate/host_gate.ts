/**
 * Paces the retries to a host that refuses requests of several tenants, with one adaptive rate for all of its endpoints (F3).
 * First attempts count towards that rate but never wait for it, so no tenant can delay another's new events here (F1).
 *
 * Retries wait in memory for their turn, tenant by tenant, before they enter their lanes. What cannot start soon stays in the
 * store (J3). Times are monotonic ms.
 */
import { MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { Turns } from "../../../../lib/runtime/fair/turns.ts";
import type { TimerId, Timers } from "../../../../lib/runtime/ports.ts";
import { isRetry } from "../../../../lib/store/rows/jobs.ts";
import type { Delivery } from "../../model/delivery.ts";
import { shareKeyOfEndpoint } from "../../model/share_key.ts";
import type { MemoryBudget } from "../memory_budget.ts";
import { AdaptiveRate } from "./adaptive_rate.ts";
import { SHORT_PAUSE_MS } from "./pause.ts";

export interface HostGateDeps {
  clock(): number;
  leads(host: string): boolean;
  timers: Timers;
  memory: MemoryBudget;
  /** The retry's turn has come. */
  pass(delivery: Delivery): void;
  /** The retry goes back to the store for this time. */
  postpone(delivery: Delivery, ms: number): void;
}

interface Host {
  /** The tenant that was refused first. The host gets a rate when another one is. */
  firstTenant: string;
  rate: AdaptiveRate | null;
  waiting: Turns<Delivery>;
  passedAt: number;
  /** When the endpoint whose retries were last left in the store asks again. */
  polledAt: number;
  timer: TimerId | null;
}

/** A host holds the retries that start within this time. */
const HOLD_MS = 10 * SECOND_MS;
/** Endpoints with retries in the store ask for room within these times. The more they are, the less often each one asks. */
const MIN_POLL_MS = HOLD_MS / 4, MAX_POLL_MS = 5 * MINUTE_MS, POLLS_PER_START = 4, MIN_POLL_GAP_MS = 10;
const MAX_HOSTS = 10_000;

export class HostGate {
  readonly #hosts = new Map<string, Host>();

  constructor(readonly d: HostGateDeps) {}

  /** Null: the host's requests are not measured. */
  rateOf(name: string): AdaptiveRate | null {
    return this.#hosts.get(name)?.rate ?? null;
  }

  refused(name: string, tenant: string): void {
    const host = this.#hosts.get(name);
    if (host === undefined) return this.#add(name, tenant);
    if (tenant !== host.firstTenant) host.rate ??= new AdaptiveRate(this.d.clock(), 0);
  }

  /** Beyond `MAX_HOSTS`, the oldest host without waiting retries is forgotten. */
  #add(name: string, firstTenant: string): void {
    const hosts = this.#hosts, idle = { rate: null, passedAt: 0, polledAt: 0, timer: null };
    hosts.set(name, { firstTenant, waiting: new Turns(), ...idle });
    if (hosts.size > MAX_HOSTS) hosts.delete(hosts.keys().find((other) => !this.isLimiting(other))!);
  }

  /** Whether retries wait for the host's rate. */
  isLimiting(name: string): boolean {
    return (this.#hosts.get(name)?.waiting.size ?? 0) > 0;
  }

  /** How long the tenant's retries for this host stay in the store. Half of the host's room is kept for other tenants. */
  overflowMs(name: string, tenant: string): number {
    const host = this.#hosts.get(name), at = this.d.clock();
    if (!host?.rate || !isPacing(host.rate, at)) return 0;
    const room = this.d.leads(name) ? roomOf(host) / (host.waiting.has(tenant) ? 2 : 1) : 0;
    return host.waiting.size < room ? 0 : takePoll(host, at);
  }

  /** @returns whether the gate has taken the delivery. Otherwise it enters its lane at once. */
  holds(name: string, delivery: Delivery): boolean {
    const host = isRetry(delivery.item) ? this.#hosts.get(name) : undefined;
    if (host?.rate?.isStale(this.d.clock()) && host.waiting.size === 0) return !this.#hosts.delete(name);
    if (!host?.rate || !isPacing(host.rate, this.d.clock())) return false;
    host.waiting.add(shareKeyOfEndpoint(delivery.target.row), delivery);
    this.d.memory.enter(delivery);
    this.#release(host, this.d.leads(name) ? roomOf(host) : 0);
    return true;
  }

  /** A response may have ended the host's pause. */
  update(name: string): void {
    if (this.isLimiting(name)) this.#release(this.#hosts.get(name)!);
  }

  /** Returns all that waits to the store. */
  stop(): void {
    for (const host of this.#hosts.values()) this.#release(host, 0);
  }

  #release(host: Host, room = roomOf(host)): void {
    const { waiting, rate } = host, { timers, memory } = this.d, next = (): void => this.#release(host);
    const waitMs = (at: number): number =>
      isPacing(rate!, at) ? Math.max(rate!.waitMs(at), host.passedAt + rate!.gapMs / 2 - at) : 0;
    while (waiting.size > 0 && (waiting.size > room || waitMs(this.d.clock()) <= 0)) {
      const isOver = waiting.size > room, delivery = isOver ? waiting.takeFromLongest() : waiting.next()!;
      if (!isOver) host.passedAt = this.d.clock();
      if (isOver) this.d.postpone(delivery, room === 0 ? MIN_POLL_MS : takePoll(host, this.d.clock()));
      else this.d.pass(delivery);
      memory.leave(delivery);
    }
    if (host.timer !== null) timers.cancel(host.timer);
    host.timer = waiting.size === 0
      ? null
      : timers.after(Math.ceil(Math.min(SHORT_PAUSE_MS, waitMs(this.d.clock()))), next);
  }
}

/** @returns after which time the caller asks the host for room again */
function takePoll(host: Host, at: number): number {
  const gapMs = Math.max(MIN_POLL_GAP_MS, host.rate!.gapMs / POLLS_PER_START);
  host.polledAt = Math.min(at + MAX_POLL_MS, Math.max(at + MIN_POLL_MS, host.polledAt + gapMs));
  return Math.ceil(host.polledAt - at);
}

const roomOf = ({ rate }: Host): number => rate?.gapMs ? 1 + HOLD_MS / rate.gapMs : Infinity;

/**
 * Only a proven limit holds retries, so the bad events of some tenants delay no others (F1). While the host refuses everything,
 * or nearly everything, each endpoint has its own pause.
 */
const isPacing = (rate: AdaptiveRate, at: number): boolean =>
  rate.gapMs > 0 && rate.gapMs <= HOLD_MS && (rate.isProven || rate.hasSeenLimit) && !rate.isBlocked(at) &&
  !rate.isStale(at);
