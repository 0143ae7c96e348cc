/**
 * Round-robin scheduling of all exports of an instance (F1): one page is read at a time, tenants take turns, and each
 * page is followed by a rest. However many exports run, they use at most about half of the event loop.
 */
import { Turns } from "../../../lib/runtime/fair/turns.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";

/** After a page, exports rest for as long as it took, up to this (F1). */
const MAX_EXPORT_REST_MS = 50;

export class PageScheduler {
  readonly #waiting = new Turns<() => void>();
  #busy = false;

  constructor(readonly d: { timers: Timers; now(): number }) {}

  async run<T>(tenant: string, readPage: () => Promise<T>): Promise<T> {
    if (this.#busy) await new Promise<void>((begin) => this.#waiting.add(tenant, begin));
    this.#busy = true;
    const began = this.d.now();
    try {
      return await readPage();
    } finally {
      const restMs = Math.min(Math.max(0, this.d.now() - began), MAX_EXPORT_REST_MS);
      await new Promise<void>((resume) => this.d.timers.after(restMs, resume));
      const begin = this.#waiting.next();
      this.#busy = begin !== undefined;
      begin?.();
    }
  }
}
