/**
 * L1: nothing that a stranger sends holds the event loop for more than 100 ms.
 *
 * Work whose cost a stranger decides goes through a `Budget`: reading JSON, checks against schemas, patterns,
 * searches, pages of strangers' text. A request has one budget for all of it.
 *
 * - Work runs at once while there is room in this round of the event loop. Else it waits for another one, and
 *   strangers take turns.
 * - What may take long has a gate of its own, and leaves the event loop to others for about as long as it had it.
 * - While other tenants have events, a request that has had its first milliseconds is paced (`fair/pacer.ts`).
 * - A piece that lasts too long is ended from outside, and the request is refused.
 *
 * Where the clock stands still, nothing can be measured or ended. A piece then bounds itself, and a `StepMeter` stands in
 * for its duration.
 */
import { ApiError, invariant } from "../errors.ts";
import { PIECE_MS, QUICK_MS, ROUND_MS } from "../limits.ts";
import { StepMeter, type Work } from "../step_meter.ts";
import { type CpuGuard, LATE } from "./cpu_guard.ts";
import { headStartMs, type Pacer } from "./fair/pacer.ts";
import { Turns } from "./fair/turns.ts";
import type { Timers } from "./ports.ts";

/** All work on untrusted input that one request causes, in ms of the processor's time (L1). */
export const REQUEST_BUDGET_MS = 250;
/** Replaces `PIECE_MS` while other processes use the processor as well. */
const BUSY_PIECE_MS = 75;
invariant(2 * ROUND_MS + QUICK_MS + BUSY_PIECE_MS < 90, "L1");

export interface Budget {
  /**
   * Runs `work` and resolves to what it returns. `work` must be synchronous. Above `QUICK_MS` it must change nothing
   * outside itself, for it may be ended at any point, and begun again.
   * @param worstMs how long it takes at the worst, as far as its size tells.
   * @param refusal what to answer when the budget is spent: what took too long, and what to do.
   * @throws ApiError 400 when the budget is spent, and whatever `work` throws.
   */
  run<T>(worstMs: number, work: Work<T>, refusal?: () => ApiError): Promise<T>;
  /** See `untimed`. Absent: `run` stands in. */
  runUntimed?<T>(worstMs: number, work: Work<T>): Promise<T>;
  /** Announces the size of the input that the next pieces read. A large one is paced from its first piece. */
  willRead?(bytes: number): void;
  /** The request's second budget, for work that may be left undone and must not use up the first. Absent: this one. */
  spare?(): Budget;
  /** See `CpuGuard`. */
  isClockStill?: true | undefined;
}

/**
 * For work that limits of size keep short, such as compiling a schema. Its pieces take turns like others, but are
 * neither ended nor counted. So a busy machine makes it slower, and never makes it fail.
 */
export const untimed = (budget: Budget): Budget => ({
  run: (worstMs, work) => budget.runUntimed?.(worstMs, work) ?? budget.run(worstMs, work),
  willRead: (bytes) => budget.willRead?.(bytes),
});

export interface BudgetDeps {
  timers: Timers;
  /** Monotonic ms. */
  clock(): number;
  cpu: CpuGuard;
  pacer?: Pacer;
}

/** For work that nobody else waits for: an application's own process. */
export const UNBOUNDED: Budget = { run: async (_worstMs, work) => work() };

/**
 * The budget of one request.
 * @param stranger who sent it: a tenant, an address
 * @param isBatch of events. It is large by nature, so it is left to admission control and not paced
 */
export type BudgetOf = (stranger: string, isBatch?: boolean) => Budget;

/** Makes the budgets of a process. */
export const makeBudgets = (d: BudgetDeps): BudgetOf =>
  d.cpu.isClockStill ? meteredBudgets(d) : timedBudgets(d);

function timedBudgets({ timers, clock, cpu, pacer: shared }: BudgetDeps): BudgetOf {
  const { processorTime, runWithin } = cpu;
  const quick = new Gate(timers), slow = new Gate(timers);
  return function budgetOf(stranger, isBatch = false): Budget {
    const pacer = isBatch ? undefined : shared;
    let leftMs = REQUEST_BUDGET_MS, usedMs = 0, spare: Budget | undefined;
    let dearest = { ms: 0, refusal: tooLong };
    return {
      spare: () => spare ??= budgetOf(stranger, isBatch),
      willRead: (bytes) => void (usedMs += headStartMs(bytes)),
      async runUntimed(worstMs, work) {
        const turn = pacer?.turn(stranger, usedMs), endTurn = turn && await turn;
        const gate = worstMs > QUICK_MS ? slow : quick, opened = gate.enter(stranger);
        if (opened !== null) await opened;
        const began = clock();
        try {
          return work();
        } finally {
          const tookMs = clock() - began;
          gate.leave(tookMs);
          endTurn?.(tookMs);
          usedMs += tookMs;
        }
      },
      async run(worstMs, work, refusal) {
        const watched = worstMs > QUICK_MS, gate = watched ? slow : quick;
        for (let patienceMs = PIECE_MS;; patienceMs = BUSY_PIECE_MS) {
          const turn = pacer?.turn(stranger, usedMs), endTurn = turn && await turn;
          const opened = gate.enter(stranger);
          if (opened !== null) await opened;
          const began = clock(), used = watched ? processorTime() : 0;
          try {
            if (leftMs <= 0) throw dearest.refusal();
            return watched ? runWithin(patienceMs, work, clock) : work();
          } catch (error) {
            if (error !== LATE) throw error;
            // On a busy machine the work may have had little of that time. Then it gets another chance.
            if (processorTime() - used >= PIECE_MS - TICK_MS) throw (refusal ?? tooLong)();
          } finally {
            const tookMs = clock() - began;
            gate.leave(tookMs);
            endTurn?.(tookMs);
            usedMs += tookMs;
            const costMs = Math.min(tookMs, watched ? processorTime() - used + TICK_MS : QUICK_MS);
            if (refusal !== undefined && costMs > dearest.ms) dearest = { ms: costMs, refusal };
            leftMs -= costMs;
          }
        }
      },
    };
  };
}

function meteredBudgets({ timers, pacer: shared }: BudgetDeps): BudgetOf {
  const quick = new Gate(timers), slow = new Gate(timers);
  return function budgetOf(stranger, isBatch = false): Budget {
    const pacer = isBatch ? undefined : shared;
    let leftMs = REQUEST_BUDGET_MS, usedMs = 0, spare: Budget | undefined;
    let dearest = { ms: 0, refusal: tooLong };
    async function runUntimed<T>(worstMs: number, work: Work<T>): Promise<T> {
      const turn = pacer?.turn(stranger, usedMs), endTurn = turn && await turn;
      const gate = worstMs > QUICK_MS ? slow : quick, opened = gate.enter(stranger);
      if (opened !== null) await opened;
      const meter = new StepMeter(worstMs);
      try {
        return work(meter);
      } finally {
        gate.leave(meter.ms);
        endTurn?.(meter.ms);
        usedMs += meter.countedMs;
      }
    }
    return {
      isClockStill: true,
      spare: () => spare ??= budgetOf(stranger, isBatch),
      willRead: (bytes) => void (usedMs += headStartMs(bytes)),
      runUntimed,
      run: (worstMs, work, refusal) =>
        runUntimed(worstMs, (meter) => {
          if (leftMs <= 0) throw dearest.refusal();
          try {
            return work(meter);
          } finally {
            const costMs = meter!.countedMs;
            if (refusal !== undefined && costMs > dearest.ms) dearest = { ms: costMs, refusal };
            leftMs -= costMs;
          }
        }),
    };
  };
}

const tooLong = () =>
  new ApiError(
    "invalid_request",
    "Cannot accept the request: it takes too long to check.",
    "Send a smaller request, or simplify the schema and its patterns.",
  );

/**
 * Lets pieces of work run one after another, up to `roundMs` in a round of the event loop.
 *
 * - open: there is room in this round. Work enters at once.
 * - handed over: a piece that waited may begin, and does so in a moment. Others wait.
 * - closed: this round is used up. A timer opens the gate again.
 */
export class Gate {
  #state: "open" | "handed over" | "closed" = "open";
  /** Since it last opened, which may be rounds ago. */
  #spentMs = 0;
  /** By stranger. */
  #waiting = new Turns<() => void>();

  /** @param rest it stays closed so many times as long as a round was overrun. */
  constructor(readonly timers: Timers, readonly roundMs = ROUND_MS, readonly rest = 1) {}

  /** Null: begin at once. `leave` must follow, whatever happens. */
  enter(stranger: string): Promise<void> | null {
    if (this.#state === "open") return null;
    return new Promise((begin) => this.#waiting.add(stranger, begin));
  }

  leave(tookMs: number): void {
    this.#spentMs += Math.min(tookMs, LONGEST_PIECE_MS);
    if (this.#spentMs < this.roundMs) return this.#handOver();
    this.#state = "closed";
    this.timers.after(this.rest * (this.#spentMs - this.roundMs), () => {
      this.#spentMs = 0;
      this.#handOver();
    });
  }

  #handOver(): void {
    const begin = this.#waiting.next();
    this.#state = begin === undefined ? "open" : "handed over";
    begin?.();
  }
}

/** A piece that seems longer spanned a pause of the process. The gate must not stay closed for as long again. */
const LONGEST_PIECE_MS = 500;

/** `processorTime` counts in such steps. */
const TICK_MS = 10;
