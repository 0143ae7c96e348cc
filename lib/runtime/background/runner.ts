/**
 * The background runner: all work that outlives a request registers here, so that one object knows what is busy, what
 * is stuck (V1) and what a stop must wait for.
 *
 * Most work is a task (`task.ts`), which the runner starts when it is woken. Work that schedules itself, such as the
 * delivery pipeline, registers an activity (`activity.ts`) and reports its operations there.
 */
import { invariant } from "../../errors.ts";
import { SECOND_MS } from "../../limits.ts";
import type { Timers } from "../ports.ts";
import { Activity, type ActivityOptions, type ActivityStatus } from "./activity.ts";
import { type BudgetDeps, ReadBudget } from "./read_budget.ts";
import { Task, type TaskOptions, type Work } from "./task.ts";

export interface RunnerDeps extends BudgetDeps {
  timers: Timers;
  /** The only tasks that run. Absent: all do. */
  only?: ReadonlySet<string> | undefined;
  /** Reports a failed run of a task. */
  failed(task: string, error: unknown): void;
}

/** A task or activity that has made no progress for `ms`. */
export interface StuckTask {
  task: string;
  ms: number;
}

export const describeStuck = ({ task, ms }: StuckTask): string =>
  `"${task}" has made no progress for ${Math.round(ms / SECOND_MS)} s`;

export class BackgroundRunner {
  readonly #activities = new Map<string, Activity>();
  readonly #tasks = new Map<string, Pick<Task, "wake" | "stop">>();
  readonly #requested = new Set<string>();
  readonly #stopHooks: ((graceMs: number) => unknown)[] = [];
  #change: PromiseWithResolvers<void> | null = null;
  readonly budget: ReadBudget;

  constructor(readonly d: RunnerDeps) {
    this.budget = new ReadBudget(d);
  }

  /** Registers a task. Its name is a label of metrics and appears in `/health`, so it holds no id or address. */
  task<K = void>(name: string, work: Work<K>, options: TaskOptions<K> = {}): Task<K> {
    invariant(!this.#activities.has(name), `the background task ${name} is registered once`);
    const { concurrency = Infinity, failed = (error: unknown): void => this.d.failed(name, error) } = options;
    const task = new Task<K>({
      ...this.d,
      activity: this.activity(name, options),
      budget: this.budget,
      work,
      concurrency,
      failed,
    });
    this.#tasks.set(name, { wake: () => task.wake(undefined as K), stop: () => task.stop() });
    this.onStop(() => task.stop());
    if (this.d.only?.has(name) === false) task.stop();
    return task;
  }

  /** Registers work that schedules itself. Callers with the same name share the activity and its first options. */
  activity(name: string, options: ActivityOptions = {}): Activity {
    const activity = this.#activities.get(name) ??
      new Activity(name, options, { clock: this.d.clock, changed: () => this.#changed() });
    this.#activities.set(name, activity);
    return activity;
  }

  /** `stop` calls the hook, and waits for its promise. */
  onStop(hook: (graceMs: number) => unknown): void {
    this.#stopHooks.push(hook);
  }

  /** Wakes a task that has no keys, by its name. See `Task.wake`. */
  wake(name: string): Promise<void> {
    return this.#task(name).wake();
  }

  /** `wake`, for work that a caller of this instance has asked for. */
  request(name: string): Promise<void> {
    this.#requested.add(name);
    return this.wake(name);
  }

  wasRequested(name: string): boolean {
    return this.#requested.has(name);
  }

  /** Stops one task for good. Later wakes do nothing. */
  disable(name: string): void {
    this.#task(name).stop();
  }

  /** Whether any work is in progress or about to begin. A platform must keep the instance running meanwhile. */
  get busy(): boolean {
    return this.#activities.values().some(({ state, options }) =>
      state !== "idle" || options.expectsWork?.()
    );
  }

  /**
   * Whether no work can go on without a timer or another system.
   * @param except names of activities to ignore
   */
  isIdle(except: readonly string[] = []): boolean {
    for (const { name, state } of this.#activities.values()) {
      if (state === "running" && !except.includes(name)) return false;
    }
    return true;
  }

  /** Resolves when the runner is idle. It also waits for work which other work has woken meanwhile. */
  idle(): Promise<void> {
    return this.#until(() => this.isIdle());
  }

  status(): ActivityStatus[] {
    return Array.from(this.#activities.values(), (activity) => activity.status());
  }

  stuck(): StuckTask[] {
    return this.status().flatMap(({ name, stuckMs }) => stuckMs === null ? [] : { task: name, ms: stuckMs });
  }

  /** Starts no more runs, and waits for all work that is not detached. Requests to endpoints get `graceMs`. */
  async stop(graceMs: number = 0): Promise<void> {
    await Promise.all(this.#stopHooks.map((hook) => hook(graceMs)));
    await this.#until(() =>
      this.#activities.values().every(({ state, options }) => state === "idle" || options.detached)
    );
  }

  #task(name: string): Pick<Task, "wake" | "stop"> {
    const task = this.#tasks.get(name);
    invariant(task !== undefined, `the background task ${name} is registered`);
    return task;
  }

  async #until(holds: () => boolean): Promise<void> {
    while (!holds()) await (this.#change ??= Promise.withResolvers()).promise;
  }

  #changed(): void {
    this.#change?.resolve();
    this.#change = null;
  }
}
