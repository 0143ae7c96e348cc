/**
 * Whose code runs next. One runs at a time. Keeps F1:
 *
 *   tenants take turns ─▶ a tenant's lines take turns: each of its endpoints, and its people
 *
 * Turns alone would give an endless loop a hundred times the share of ordinary code. So after a long run its tenant rests.
 */
import { SECOND_MS } from "../../limits.ts";
import { Turns } from "../fair/turns.ts";
import { pauseProof } from "../pause_proof_timers.ts";
import type { CodeOrder, CodeResult, Sandbox, TimerId, Timers } from "../ports.ts";
import type { CodeTime } from "./limits.ts";

/** Who waits longer for the sandbox comes again later. */
export const CODE_WAIT_MS = 4 * SECOND_MS;

export interface Ran {
  result: CodeResult;
  /** Of the processor's time. */
  tookMs: number;
}

/** The result of code that has used up its CPU time. */
export const ranTooLong = ({ processorMs }: CodeTime): CodeResult => ({
  kind: "failed",
  error: `The code runs for more than ${processorMs} ms.`,
});

/** Whether code names a locale method. Each of its calls is a call of the host. */
export const usesLocaleMethods = (code: string): boolean => /toLocale|localeCompare/.test(code);

/** Is given one order at a time. It rejects for a fault of ours. */
export interface Runner {
  run(order: CodeOrder): Promise<Ran>;
  close(): void;
}

interface Waiting {
  order: CodeOrder;
  resolve(result: CodeResult): void;
  timer: TimerId;
}

interface Tenant {
  lines: Turns<Waiting>;
  /** Ends its rest. Null: it does not rest. */
  rest: TimerId | null;
}

/** A run that takes no longer is followed by no rest. */
const SHORT_MS = 20;
const BUSY: CodeResult = { kind: "busy" };

export class FairSandbox implements Sandbox {
  /** Those that wait or rest, in the order of their turns. */
  #tenants = new Map<string, Tenant>();
  #running = false;
  #closed = false;
  readonly #waits: Timers;

  /** @param failed is told of a fault of ours */
  constructor(readonly runner: Runner, readonly timers: Timers, readonly failed: (error: unknown) => void) {
    this.#waits = pauseProof(timers);
  }

  run(order: CodeOrder, whose: string, line: string): Promise<CodeResult> {
    if (this.#closed) return Promise.resolve(BUSY);
    const tenant = this.#tenants.getOrInsertComputed(whose, () => ({ lines: new Turns(), rest: null }));
    return new Promise((resolve) => {
      const timer = this.#waits.after(CODE_WAIT_MS, () => {
        tenant.lines.remove(line, waiting);
        resolve(BUSY);
      });
      const waiting: Waiting = { order, resolve, timer };
      tenant.lines.add(line, waiting);
      this.#next();
    });
  }

  close(): void {
    this.#closed = true;
    this.runner.close();
    for (const { lines, rest } of this.#tenants.values()) {
      if (rest !== null) this.timers.cancel(rest);
      for (let waiting; (waiting = lines.next()) !== undefined;) {
        this.#waits.cancel(waiting.timer);
        waiting.resolve(BUSY);
      }
    }
  }

  #next(): void {
    if (this.#running) return;
    for (const [whose, tenant] of this.#tenants) {
      if (tenant.rest !== null) continue;
      const waiting = tenant.lines.next();
      if (waiting !== undefined) return void this.#serve(whose, tenant, waiting);
      this.#tenants.delete(whose);
    }
  }

  async #serve(whose: string, tenant: Tenant, { order, resolve, timer }: Waiting): Promise<void> {
    this.#running = true;
    this.#waits.cancel(timer);
    const { result, tookMs } = await this.runner.run(order).catch((error): Ran => {
      if (!this.#closed) this.failed(error);
      return { result: BUSY, tookMs: 0 };
    });
    resolve(result);
    if (this.#closed) return;
    this.#tenants.delete(whose); // to the end of the row
    this.#tenants.set(whose, tenant);
    if (tookMs > SHORT_MS) {
      // Long enough for each of the others to have as much, and for one more who may come.
      tenant.rest = this.timers.after(tookMs * this.#tenants.size, () => {
        tenant.rest = null;
        this.#next();
      });
    }
    this.#running = false;
    this.#next();
  }
}
