/**
 * The application's alarm, stored as `{ at, runs }`. A run first moves `at` to the time of its retry (a lease), and
 * deletes the alarm when the handler has returned. So a handler that throws or is killed runs again.
 */
import { handlerDelayMs } from "./backoff.js";

/** @import { AlarmHandler } from "../../durable_object.js" */
/** @import { Tables } from "./tables.js" */

function missingHandler() {
  throw new TypeError("Cannot run the application's alarm without a handler. Call outbox.alarm(handler).");
}

export class ApplicationAlarm {
  #tables;
  #isRunning = false;

  /** @param {Tables} tables */
  constructor(tables) {
    this.#tables = tables;
  }

  /** @returns {number} Infinity if none is set */
  dueAt() {
    return this.#tables.getState("alarm")?.at ?? Infinity;
  }

  /** @returns {number | null} as on the platform, null during the handler unless it was set again */
  get() {
    return this.#isRunning && this.#isLeased() ? null : this.#tables.getState("alarm")?.at ?? null;
  }

  /** @param {number | null} at null deletes it */
  set(at) {
    if (at !== null) this.#tables.create();
    this.#tables.setState("alarm", at === null ? null : { at, runs: 0 });
  }

  /** False once the application has set or deleted the alarm since its run began. */
  #isLeased() {
    return this.#tables.getState("alarm")?.runs > 0;
  }

  /**
   * @param {AlarmHandler | undefined} handler
   * @param {() => Promise<void>} commit sets the object's alarm to the stored times, and waits until both are durable
   * @throws only what the object's storage throws
   */
  async runIfDue(handler, commit) {
    const alarm = this.#tables.getState("alarm");
    if (alarm === null || alarm.at > Date.now()) return;
    const retryCount = alarm.runs;
    const lease = () => ({ at: Date.now() + handlerDelayMs(retryCount), runs: retryCount + 1 });
    this.#tables.setState("alarm", lease());
    // A handler that crashes the object would otherwise use up the platform's six retries, and strand the events.
    await commit();
    if (!this.#isLeased()) return; // moved or deleted meanwhile
    this.#isRunning = true;
    let hasFailed = false;
    try {
      await (typeof handler === "function" ? handler : missingHandler)({
        retryCount,
        isRetry: retryCount > 0,
      });
    } catch (error) {
      hasFailed = true;
      console.error("Pylota outbox: the application's alarm handler failed.", error);
    }
    this.#isRunning = false;
    if (this.#isLeased()) this.#tables.setState("alarm", hasFailed ? lease() : null);
  }
}
