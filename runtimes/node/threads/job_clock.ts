/** Shared memory in which a worker publishes its CPU time at the start of a job, so that its supervisor can time the job. */
const IDLE = 0n;

export class JobClock {
  /** The worker's CPU time in whole ms, plus 1. */
  readonly #began: BigInt64Array;

  /** @param memory in the worker, that of the supervisor's clock */
  constructor(readonly memory: SharedArrayBuffer = new SharedArrayBuffer(8)) {
    this.#began = new BigInt64Array(memory);
  }

  begin(cpuMs: number): void {
    Atomics.store(this.#began, 0, BigInt(Math.ceil(cpuMs)) + 1n);
  }

  end(): void {
    Atomics.store(this.#began, 0, IDLE);
  }

  /** The worker's CPU time when the running job began. Null: none is running. */
  get beganAtMs(): number | null {
    const began = Atomics.load(this.#began, 0);
    return began === IDLE ? null : Number(began - 1n);
  }
}
