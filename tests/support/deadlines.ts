/** Observes the deadlines that work on this thread runs under. They are what keeps L1, whatever the machine's speed. */
import vm from "node:vm";

/** Untrusted input never blocks the event loop for longer (L1). */
export const MAX_STALL_MS = 100;

export interface Deadlines extends Disposable {
  /** Each timeout that V8 was given, in ms. */
  readonly askedMs: number[];
}

/** Records the timeouts of `node:vm` until it is disposed. They still end the work. */
export function watchDeadlines(): Deadlines {
  const { prototype } = vm.Script, real = prototype.runInThisContext;
  const askedMs: number[] = [];
  prototype.runInThisContext = function (options) {
    askedMs.push(options?.timeout ?? Infinity);
    return real.call(this, options);
  };
  return { askedMs, [Symbol.dispose]: () => void (prototype.runInThisContext = real) };
}
