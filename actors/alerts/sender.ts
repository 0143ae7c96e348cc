/**
 * Sends the queued e-mails in the background. Nothing waits for it but a stop, which aborts its sessions.
 *
 * Idle → a pass begins at `wake` or when its timer fires → the pass visits every endpoint with a notice or a due
 * e-mail → it sets the timer to the next due time. Any number of instances may do so at once: leases keep them apart.
 *
 * A circuit breaker spares a server that takes nothing: after `FAULTS_TO_PAUSE` e-mails in a row were deferred, each
 * further one pauses all sending for `PAUSE_MS`. One that it accepts or rejects closes it.
 */
import { MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import type { BackgroundRunner } from "../../lib/runtime/background/runner.ts";
import type { Run, Task } from "../../lib/runtime/background/task.ts";
import type { Mailer, MailFault } from "../../lib/runtime/mailer.ts";
import type { Timers } from "../../lib/runtime/ports.ts";
import { ALERT_EXPIRY_MS } from "../../lib/store/ends.ts";
import type { KvKey } from "../../lib/store/key.ts";
import { ALERT_LEASE_MS, alertKeys, isEndpointSubject } from "../../lib/store/rows/alerts.ts";
import { chargeBudgets, refundBudgets } from "./budget.ts";
import { digestUnit, followsDigest } from "./digest/collect.ts";
import { type AlertTarget, updateAddress } from "./lists.ts";
import { planEmails } from "./plan.ts";
import { type Prepared, type PrepareDeps, prepareEmail } from "./prepare.ts";
import { headsOf, type Lease, leaseNext, renewLease, settle, type Settlement } from "./queue.ts";
import { isUnexpired } from "../../lib/runtime/cache.ts";

export interface EmailReport extends AlertTarget {
  /** `deferred`: it is tried again. `failed`: it is given up. `digested`: a digest reports it. */
  result: "sent" | "deferred" | "failed" | "digested";
  kind: string;
  fault: MailFault | null;
}

export interface SenderDeps extends PrepareDeps {
  mailer: Mailer;
  timers: Timers;
  background: BackgroundRunner;
  /** `PM_RETRY_SCALE`. */
  retryScale: number;
  report(report: EmailReport): void;
  failed(error: unknown): void;
}

/** A digest collects alerts for at least this long. */
export const DIGEST_DELAY_MS = 5 * MINUTE_MS;
/** Between the tries of an e-mail. The last one repeats until `ALERT_EXPIRY_MS`. */
const ALERT_RETRY_DELAYS_MS: readonly number[] = [5, 15, 30, 60, 120, 300].map((s) => s * SECOND_MS);
/** SMTP sessions of one instance at a time. */
const MAX_SESSIONS = 4;
const RENEW_MS = ALERT_LEASE_MS / 4;
const SETTLE_RETRY_MS = 500;
const FAULTS_TO_PAUSE = 20;
const PAUSE_MS = 15 * SECOND_MS;
/** A slow mail server may take minutes for one session. */
const STUCK_AFTER_MS = 15 * MINUTE_MS;

/** The key of a queue's task: its scope and its subject, neither of which contains a space. */
const taskKeyOf = ([, scope, subject]: KvKey): string => `${scope as string} ${subject as string}`;

/** Only the recipients that were told of a failure get `recovered`. */
function done(kind: string, { recipients }: Prepared, isTold: boolean): Settlement & { kind: "done" } {
  const ids = recipients.map(({ id }) => id);
  return {
    kind: "done",
    ...kind === "failing" && isTold ? { told: ids } : kind !== "disabled" && { untold: ids },
  };
}

export class AlertSender {
  readonly #scan: Task;
  readonly #visits: Task<string>;
  #stop = new AbortController();
  #faultsInARow = 0;
  #pausedUntil = 0;

  constructor(readonly d: SenderDeps) {
    const { background, failed } = d;
    this.#scan = background.task("alert_scan", () => this.#findWork(), {
      failed,
      expectsWork: () => this.#scan.nextWakeMs() < RENEW_MS,
    });
    this.#visits = background.task<string>("alert_emails", (run, key) => this.#visit(run, key), {
      failed,
      concurrency: MAX_SESSIONS,
      stuckAfterMs: STUCK_AFTER_MS,
    });
    background.onStop(() => this.#stop.abort()); // What is not sent stays due.
  }

  /** Something may be due. Returns at once. */
  wake(): void {
    this.#scan.wake();
  }

  async #findWork(): Promise<void> {
    const { kv, now } = this.d, found = new Set<string>();
    if (isUnexpired(this.#pausedUntil, now(), PAUSE_MS)) return this.#wakeAt(this.#pausedUntil);
    for await (const { key } of kv.list({ prefix: alertKeys.notices() })) found.add(taskKeyOf(key));
    for await (const { key, value } of kv.list({ prefix: alertKeys.queues() })) {
      const due = Math.min(...headsOf(value).map((email) => email.due));
      if (due <= now()) found.add(taskKeyOf(key));
      else this.#wakeAt(due);
    }
    for (const key of found) this.#visits.wake(key);
  }

  /** Sends one e-mail, then lets the other queues have their turn. */
  async #visit(run: Run, key: string): Promise<void> {
    // The queue keeps its turn during a pause, so that queues which always fail cannot starve the others.
    while (!run.checkpoint() && isUnexpired(this.#pausedUntil, this.d.now(), PAUSE_MS)) {
      await run.sleep(Math.min(MINUTE_MS, this.#pausedUntil - this.d.now()));
    }
    if (run.stopping()) return;
    const [scope, subject] = key.split(" "), target = { scope, subject } as AlertTarget;
    if (isEndpointSubject(target.subject)) this.#wakeAt(await planEmails(this.d, target));
    const next = await leaseNext(this.d, target);
    if (typeof next === "number") return this.#wakeAt(next);
    this.#visits.wake(key);
    await this.#send(run, next);
  }

  #wakeAt(due: number): void {
    if (due < Infinity) this.#scan.wakeAfter(Math.min(MINUTE_MS, Math.max(1, due - this.d.now())));
  }

  async #send(run: Run, lease: Lease): Promise<void> {
    const { d } = this,
      { target, email } = lease,
      kind = email.notice?.kind ?? (email.digest ? "digest" : "confirmation");
    const prepared = await prepareEmail(d, lease);
    if (prepared === null) return await this.#settle(run, lease, { kind: "done" });
    const isExpired = d.horizon() - email.created_at > ALERT_EXPIRY_MS;
    if (!isExpired && !await this.#admit(run, lease, prepared)) return;
    const fault: MailFault | null = isExpired
      ? { reason: "timeout" }
      : await this.#whileLeased(lease, (signal) => run.waitFor(d.mailer.send(prepared.email, signal)));
    if (fault?.reason === "aborted") {
      return await this.#settle(run, lease, { kind: "retry", due: d.now(), failures: email.failures });
    }
    if (fault !== null && fault.reason !== "rejected" && !isExpired) {
      if (++this.#faultsInARow >= FAULTS_TO_PAUSE) this.#pausedUntil = d.now() + PAUSE_MS * d.retryScale;
      const delayMs = ALERT_RETRY_DELAYS_MS[email.failures] ?? ALERT_RETRY_DELAYS_MS.at(-1)!;
      const due = d.now() + Math.ceil(delayMs * d.retryScale);
      await refundBudgets(d, prepared.scope, email).catch(d.failed);
      await this.#settle(run, lease, { kind: "retry", due, failures: email.failures + 1, fault });
      return d.report({ ...target, kind, result: "deferred", fault });
    }
    if (!isExpired) this.#faultsInARow = this.#pausedUntil = 0;
    const isSent = fault === null;
    await this.#settle(run, lease, done(kind, prepared, isSent));
    d.report({ ...target, kind, result: isSent ? "sent" : "failed", fault });
    if (isSent && prepared.recipients.every(({ failed_at }) => failed_at === null)) return;
    const failed_at = isSent ? null : d.now();
    await updateAddress(
      d,
      prepared.scope,
      email.to,
      (old) => old.failed_at === failed_at ? null : { failed_at },
    );
  }

  /** Charges the budgets. @returns false if the e-mail has gone into a digest, or waits for room */
  async #admit(run: Run, lease: Lease, prepared: Prepared): Promise<boolean> {
    const { d } = this, { target, email } = lease, { notice, failures } = email;
    const freeAt = notice !== null && await followsDigest(d, lease)
      ? Infinity
      : await chargeBudgets(d, prepared.scope, email);
    if (freeAt === null) return true;
    if (notice !== null) {
      const due = d.now() + Math.ceil(DIGEST_DELAY_MS * d.retryScale);
      await this.#settle(run, lease, {
        ...done(notice.kind, prepared, true),
        intoDigest: () => digestUnit(d, lease, due),
      });
      this.#wakeAt(due);
      d.report({ ...target, kind: notice.kind, result: "digested", fault: null });
    } else await this.#settle(run, lease, { kind: "retry", due: freeAt, failures });
    return false;
  }

  /** Renews the lease while `work` runs. Its signal aborts at a stop, and when the lease is lost. */
  async #whileLeased<T>(lease: Lease, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { timers } = this.d, session = new AbortController(), abort = (): void => session.abort();
    const renew = (): void => {
      timer = timers.after(RENEW_MS, renew);
      renewLease(this.d, lease).then((isHeld) => isHeld || abort(), this.d.failed);
    };
    let timer = timers.after(RENEW_MS, renew);
    if (this.#stop.signal.aborted) abort();
    this.#stop.signal.addEventListener("abort", abort);
    try {
      return await work(session.signal);
    } finally {
      timers.cancel(timer);
      this.#stop.signal.removeEventListener("abort", abort);
    }
  }

  /** Waits for a store that is away: an e-mail whose result is not recorded would be sent again. */
  async #settle(run: Run, lease: Lease, settlement: Settlement): Promise<void> {
    for (let tries = 1;; tries++) {
      try {
        return await settle(this.d, lease, settlement);
      } catch (error) {
        if (this.#stop.signal.aborted) throw error;
        if (tries === 1) this.d.failed(error);
        await run.sleep(SETTLE_RETRY_MS);
      }
    }
  }
}
