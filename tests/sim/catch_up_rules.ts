/**
 * Rules of early retries.
 *
 * - C1: an early attempt uses no scheduled one. If it fails, the delivery is due as before.
 * - C1: a scheduled attempt is counted as an early one only to make up for one that was refused.
 * - C2: each early attempt of a catch-up has a cause of its own: a success after failures, or a person who asked.
 *   The failures of one bad event are a cause only with a test. With catch-up switched off no success is one.
 * - A change of the endpoint is the cause of one probe. Nothing else is brought forward while the endpoint's catch-up is stopped.
 * - C3: any other early attempt needs several waiting events, and catch-up switched on.
 * - C3: unless a person acts, the handler's work is repeated early at most three times between scheduled attempts, and 20 in all.
 *
 * `drill.ts` checks that a catch-up stops in time, and that it brings everything forward in the end.
 */
import type { KvKey } from "../../lib/store/key.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";
import { catchUpKeys, type CatchUpRow, type ProbeRow } from "../../lib/store/rows/catch_up.ts";
import type { Job } from "../../lib/store/rows/jobs.ts";
import { type Rollback, saveCopies } from "./checkpoint.ts";
import { type Changes, type Facts, FAMILY } from "./facts.ts";

const CATCH_UP = catchUpKeys.all()[0];
/** Statuses with which a receiver may mean the event. Fewer events than `BAD_EVENTS` that get them are no outage. */
const OF_THE_EVENT = new Set<number | null>([400, 409, 413, 422, 500, 599]), BAD_EVENTS = 2;

interface Endpoint {
  /** Successes after a failure, and requests of a person. */
  causes: number;
  asked: boolean;
  /** A test has succeeded, or a probe was sent. */
  tested: boolean;
  /** Since the last success. */
  hasFailed: boolean;
  failedEvents: number;
  wasDown: boolean;
  state?: CatchUpRow["state"] | undefined;
}

/** Of one run of a delivery. */
interface Run {
  earlyAttempts: number;
  /** Early attempts that needed a cause: all but those after a 429. */
  caused: number;
  /** Early attempts that may have repeated the handler's work: in all, and since the last scheduled attempt. */
  afterWork: number;
  afterWorkInRow: number;
  /** Its scheduled attempts that were refused and have not been made up. */
  owed: number;
  /** When its next scheduled attempt is due. */
  due: number | null;
}

export class CatchUpRules {
  readonly #endpoints = new Map<string, Endpoint>();
  readonly #runs = new Map<string, Run>();
  /** The names of all runs. A failover does not undo them, because an instance remembers the refusals that it has seen. */
  readonly #seenRuns = new Set<string>();
  /** The attempts that a probe, a refusal or a repeat has brought forward. */
  readonly #unprompted = new Set<string>();
  /** When each endpoint's latest failure in the current commit began. A commit's rows do not come in the order of their attempts. */
  readonly #failedInCommit = new Map<string, number>();

  constructor(readonly facts: Facts) {}

  checkpoint(): Rollback {
    const rollBackRuns = saveCopies(this.#runs), before = structuredClone(this.#endpoints);
    return () => {
      rollBackRuns();
      for (const [id, endpoint] of this.#endpoints) {
        endpoint.state = before.get(id)?.state;
        endpoint.hasFailed ||= before.get(id)?.hasFailed ?? false;
      }
    };
  }

  /** Somebody is about to ask for "retry now". */
  asked(id: string): void {
    Object.assign(this.#endpoint(id), { causes: this.#endpoint(id).causes + 1, asked: true });
  }

  /** How many attempts of the row's run were early, by the model's own count. */
  earlyAttempts(delivery: string, row: AttemptRow): number {
    return this.#run(delivery, row).earlyAttempts;
  }

  landed(changes: Changes): void {
    const { tally } = this.facts.d;
    this.#failedInCommit.clear();
    const waited = new Set(changes.flatMap(({ key, before }) => attemptsIn(key, before, false)));
    const probed = new Set<string>();
    const unprompted = new Set(changes.flatMap(({ key, after }) => attemptsIn(key, after, true, true)));
    for (const attempt of unprompted) this.#unprompted.add(attempt);
    for (const { key, before, after } of changes) {
      if (key[0] !== CATCH_UP || key[2] !== "probe" || !(after as ProbeRow | null)?.sent) continue;
      if (before === null || (before as ProbeRow).sent) continue;
      const endpoint = this.#endpoint(key[1] as string);
      Object.assign(endpoint, { causes: endpoint.causes + 1, tested: true });
      probed.add(key[1] as string);
    }
    for (const attempt of changes.flatMap(({ key, after }) => attemptsIn(key, after, true))) {
      const id = attempt.split(" ")[0]!, { state = "over" } = this.#endpoint(id);
      if (waited.has(attempt) && !unprompted.has(attempt) && state !== "running" && !probed.delete(id)) {
        this.facts.violated("C2", `${attempt} was brought forward by a catch-up that is ${state}`);
      }
    }
    for (const { key, after } of changes) {
      if (key[0] === FAMILY.endpoint && (after as { enabled: boolean } | null)?.enabled === false) {
        this.#endpoint(key[1] as string).hasFailed = true;
      }
      if (key[0] !== CATCH_UP || key[2] !== "run") continue;
      const endpoint = this.#endpoint(key[1] as string), row = after as CatchUpRow | null;
      if (row?.state === "stopped") tally.count("catch_up_stopped");
      if (row?.state === "running" && endpoint.state === "stopped") tally.count("catch_up_resumed");
      if (row?.state === "running") tally.count(`catch_up_by_${row.cause}`);
      endpoint.state = row?.state;
    }
  }

  /** Checks an attempt that is recorded. */
  recorded(delivery: string, row: AttemptRow): void {
    const id = delivery.split(" ")[0]!, endpoint = this.#endpoint(id), run = this.#run(delivery, row);
    const isTest = row.event_type === "webhook.test", { discord } = this.facts.d;
    const isScheduled = row.created_at >= (run.due ?? 0);
    if (isScheduled && (row.http_status === 429 || row.http_status === 503 || row.error === "connect")) {
      run.owed++;
    }
    if (row.early && isScheduled && run.owed > 0) this.#madeUp(row, run);
    else if (row.early) {
      const isUnprompted = this.#unprompted.has(`${delivery} ${row.first_attempt} ${row.attempt}`);
      if (isUnprompted) this.#checkProbe(delivery, row);
      else this.#checkCause(delivery, row, run);
      this.#checkBudget(delivery, row, run);
      this.#checkEarly(delivery, row, run);
    } else if (row.http_status !== null && row.created_at + discord() < (run.due ?? 0)) {
      this.facts.violated("C1", `${delivery} used a scheduled attempt before its time`);
    } else Object.assign(run, { due: row.next_attempt_at, afterWorkInRow: 0 });
    if ((row.early_attempts ?? 0) !== run.earlyAttempts) {
      this.facts.violated(
        "C1",
        `${delivery} counts ${row.early_attempts} early attempts of ${run.earlyAttempts}`,
      );
    }
    if (row.status === "succeeded") {
      if (endpoint.hasFailed || isTest) endpoint.causes++;
      endpoint.hasFailed &&= isTest || (this.#failedInCommit.get(id) ?? 0) > row.created_at;
      endpoint.tested ||= isTest;
    } else if (!isTest && row.status !== "skipped") {
      endpoint.hasFailed = true;
      this.#failedInCommit.set(id, Math.max(this.#failedInCommit.get(id) ?? 0, row.created_at));
      endpoint.wasDown ||= !OF_THE_EVENT.has(row.http_status);
      if (row.attempt === row.first_attempt) endpoint.failedEvents++;
    }
  }

  #madeUp({ next_attempt_at }: AttemptRow, run: Run): void {
    this.facts.d.tally.count("attempt_made_up");
    run.owed--;
    run.earlyAttempts++;
    Object.assign(run, { due: next_attempt_at, afterWorkInRow: 0 });
  }

  #wasOn(id: string): boolean {
    return this.facts.endpoints.get(id)!.during(this.facts.staleSince(120_000), this.facts.d.mono())
      .some(({ catch_up }) => catch_up !== false);
  }

  #checkProbe(delivery: string, row: AttemptRow): void {
    const id = delivery.split(" ")[0]!, { asked, tested } = this.#endpoint(id), { facts } = this;
    facts.d.tally.count(`probe_${row.status}`);
    if (!asked && !this.#wasOn(id)) facts.violated("C3", `${delivery} came early with catch-up off`);
    const hasOthers =
      this.#seenRuns.keys().some((name) => name.startsWith(id) && !name.startsWith(delivery)) ||
      facts.endpoints.get(id)!.during(0, facts.d.mono()).some(({ order }) => order !== undefined);
    if (!hasOthers && !asked && !tested) {
      facts.violated("C3", `${delivery} came early although it fails alone`);
    }
  }

  #checkBudget(delivery: string, row: AttemptRow, run: Run): void {
    const { asked, tested } = this.#endpoint(delivery.split(" ")[0]!);
    const { http_status: status, error, cause } = this.facts.attempts.get(`${delivery} ${row.attempt - 1}`) ??
      {};
    const mayFollowWork = status === null ? error === "timeout" && !cause : status !== 429;
    if (!mayFollowWork || asked || tested) return;
    run.afterWork++;
    run.afterWorkInRow++;
    if (run.afterWork > 20 || run.afterWorkInRow > 3) {
      this.facts.violated(
        "C3",
        `${delivery} came early too often after failures that may follow side effects`,
      );
    }
  }

  #checkCause(delivery: string, row: AttemptRow, run: Run): void {
    const id = delivery.split(" ")[0]!, { causes, asked, tested, wasDown, failedEvents } = this.#endpoint(id);
    const wasOn = this.#wasOn(id);
    if (!asked && !(wasOn && (tested || wasDown || failedEvents >= BAD_EVENTS))) {
      this.facts.violated("C2", `${delivery} came early without an outage, or with catch-up off`);
    }
    const previous = this.facts.attempts.get(`${delivery} ${row.attempt - 1}`);
    if (!(previous?.early && previous.http_status === 429) && ++run.caused > causes) {
      this.facts.violated("C2", `${delivery} came early ${run.caused} times for ${causes} causes`);
    }
  }

  #checkEarly(delivery: string, row: AttemptRow, run: Run): void {
    const { d } = this.facts, { next_attempt_at: next, http_status: status } = row;
    run.earlyAttempts++;
    d.tally.count(`early_attempt_${row.status}`);
    if (run.due === null || row.created_at >= run.due) {
      return this.facts.violated("C1", `attempt ${row.attempt} of ${delivery} is called early and is not`);
    }
    if (row.status === "succeeded" || next === run.due) return;
    // It comes sooner only to obey a 429, and later only for a `Retry-After` or because its time has passed.
    const isAllowed = next !== null &&
      (next < run.due ? status === 429 : status === 429 || status === 503 || next <= d.now() + d.discord());
    if (!isAllowed) {
      return this.facts.violated("C1", `${delivery} was due at ${run.due}, and now is at ${next}`);
    }
    run.due = Math.max(run.due, next);
  }

  #endpoint(id: string): Endpoint {
    const found = this.#endpoints.get(id) ??
      { causes: 0, asked: false, tested: false, hasFailed: false, failedEvents: 0, wasDown: false };
    this.#endpoints.set(id, found);
    return found;
  }

  #run(delivery: string, { first_attempt }: AttemptRow): Run {
    const name = `${delivery} ${first_attempt}`;
    const found = this.#runs.get(name) ??
      { earlyAttempts: 0, caused: 0, afterWork: 0, afterWorkInRow: 0, owed: 0, due: null };
    this.#runs.set(name, found);
    this.#seenRuns.add(name);
    return found;
  }
}

/**
 * The attempts that a job row holds as brought forward, or the others.
 * @param unprompted only those that no catch-up has brought forward
 */
function attemptsIn(key: KvKey, value: unknown, forward: boolean, unprompted = false): string[] {
  const job = value as Job | null;
  if (key[0] !== FAMILY.job || job?.kind !== "deliver") return [];
  return job.items.filter((item) => (item.forward !== undefined) === forward)
    .filter(({ backoff }) => !unprompted || backoff?.is_probe || backoff?.repeats)
    .map(({ event, first, attempt }) => `${job.endpoint} ${event} ${first} ${attempt}`);
}
