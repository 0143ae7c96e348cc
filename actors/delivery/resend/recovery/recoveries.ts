/**
 * A recovery is a resend that runs in the background, however many events it has. `step.ts` is one step of it.
 *
 *   start ─▶ running ─▶ done
 *            │  ▲  └──▶ stopped by itself: the endpoint fails again, or is disabled
 *      pause ▼  │ resume (also a stopped one)
 *            paused ──▶ cancelled (from each of the three)
 *
 * The instance that starts one goes on with it. The sweep looks for those that nobody goes on with: after a crash, and when an endpoint
 * was paused.
 */
import { ApiError, invalidState, notFound } from "../../../../lib/errors.ts";
import type { EndpointId, Id } from "../../../../lib/ids.ts";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import type { BackgroundRunner } from "../../../../lib/runtime/background/runner.ts";
import type { Run, Task } from "../../../../lib/runtime/background/task.ts";
import { change } from "../../../../lib/store/commit/change.ts";
import type { Unit } from "../../../../lib/store/commit/committer.ts";
import type { Write } from "../../../../lib/store/kv.ts";
import { type Listing, listRows } from "../../../../lib/store/listing.ts";
import { recoveryKeys, type RecoveryRow, type RecoveryState } from "../../../../lib/store/rows/recoveries.ts";
import { orderOf } from "../../../../lib/store/orders.ts";
import type { LogContext } from "../../model/log_context.ts";
import type { Target } from "../../model/target.ts";
import { withHold } from "../../order/holds.ts";
import { KEPT_MS, MAX_RUNNING } from "../limits.ts";
import { beginOf } from "../select/candidates.ts";
import { countRuns } from "./next_runs.ts";
import { newRecovery, type RecoveryRequest, recoveryWrites, withResults } from "./row.ts";
import { type Outcome, step, type StepDeps } from "./step.ts";
import { FIRST_LOOK_MS, LAST_LOOK_MS } from "./window.ts";

export interface RecoveriesDeps extends StepDeps {
  background: BackgroundRunner;
  /** @throws ApiError 409 with deliveries off */
  demandDeliveries(action: string): void;
  failed(what: string, error: unknown, about?: LogContext): void;
}

/** What becomes of a recovery, and of which ones. */
const CHANGES = {
  pause: { from: ["running"], to: "paused" },
  resume: { from: ["paused", "stopped"], to: "running" },
  cancel: { from: ["running", "paused", "stopped"], to: "cancelled" },
} as const satisfies Record<string, { from: RecoveryState[]; to: RecoveryState }>;
export type RecoveryChange = keyof typeof CHANGES;

/** The changes that a recovery allows now. */
export function changesOf({ state, pages }: RecoveryRow): RecoveryChange[] {
  if (state === "running" && pages !== undefined) return [];
  return (Object.keys(CHANGES) as RecoveryChange[]).filter((what) =>
    CHANGES[what].from.some((from) => from === state)
  );
}

/** If nothing has happened for so long, the sweep looks again. */
const PATIENCE_MS = MINUTE_MS;
/** Shown of an endpoint. */
const MAX_SHOWN = 100;

type Ref = Pick<RecoveryRow, "endpoint" | "id">;
type TaskKey = `${EndpointId} ${Id<"recovery">}`;

function refOf(key: TaskKey): Ref {
  const [endpoint, id] = key.split(" ");
  return { endpoint, id } as Ref;
}

/** The endpoint as it is now. @throws ApiError 404 */
export async function targetOf(endpoint: EndpointId, { directory }: StepDeps): Promise<Target> {
  await directory.refresh();
  const target = await directory.endpoint(endpoint);
  if (target === null || target.row.deleted_at !== null) throw notFound("webhook");
  return target;
}

export class Recoveries {
  readonly #task: Task<TaskKey>;

  constructor(readonly d: RecoveriesDeps) {
    this.#task = d.background.task<TaskKey>("recovery", (run, key) => this.#steps(run, refOf(key)), {
      failed: (error, key) => d.failed("recovery", error, { endpoint_id: refOf(key).endpoint }),
    });
  }

  /**
   * @param extra audit rows, which join its commit
   * @param count its events, if the caller has counted them
   * @throws ApiError 404; 409 for a disabled endpoint, with too many others, or with deliveries off
   */
  async start(
    endpoint: EndpointId,
    request: RecoveryRequest,
    extra: Write[] = [],
    count?: number,
  ): Promise<RecoveryRow> {
    this.d.demandDeliveries("start a recovery");
    const target = await targetOf(endpoint, this.d);
    if (!target.row.enabled) {
      throw invalidState("Cannot deliver what it missed: the endpoint is disabled.", "Enable it first.");
    }
    await this.#demandRoom(endpoint);
    const row = newRecovery(this.d, endpoint, request);
    row.count = count ?? await this.#count(target, row);
    await change(
      this.d.committer,
      row.id,
      async () => ({ unit: await this.#unit(target, row, { checks: [], writes: extra }), result: null }),
    );
    if (row.pages !== undefined) this.d.directory.invalidate();
    this.#drive(row);
    return row;
  }

  /** How many events it would deliver now. Changes nothing. Also for a disabled endpoint. @throws ApiError 404 */
  async preview(endpoint: EndpointId, request: RecoveryRequest): Promise<{ count: number }> {
    const target = await targetOf(endpoint, this.d);
    return { count: await this.#count(target, newRecovery(this.d, endpoint, request)) };
  }

  /** @throws ApiError 404; 409 when its state does not allow it. */
  async change(
    endpoint: EndpointId,
    id: Id<"recovery">,
    what: RecoveryChange,
    extra: Write[] = [],
  ): Promise<RecoveryRow> {
    const target = await targetOf(endpoint, this.d), { from, to } = CHANGES[what];
    if (to === "running") this.d.demandDeliveries("resume this resend");
    const row = await change(this.d.committer, id, async () => {
      const { key, value: old, versionstamp } = await this.d.kv.get(recoveryKeys.recovery(endpoint, id));
      if (old === null) throw notFound("recovery");
      if (old.state === to) return { unit: null, result: old };
      if (!(from as readonly RecoveryState[]).includes(old.state)) {
        throw invalidState(`Cannot ${what} this resend: it is ${old.state}.`, "Start another one.");
      }
      if (old.state === "running" && old.pages !== undefined) {
        throw invalidState(
          `Cannot ${what} this resend: at an ordered endpoint all its events are queued at once.`,
          "Pause the endpoint, or cancel what waits for it.",
        );
      }
      const row: RecoveryRow = { ...await withResults(old, this.d.kv), state: to, updated_at: this.d.now() };
      if (to === "running") {
        await this.#demandRoom(endpoint);
        // From the start: what it had queued may have been missed again.
        Object.assign(row, { stopped_by: null, failures: 0, from: beginOf(old) });
        row.count = old.queued + old.gone + await this.#count(target, row);
      }
      return {
        unit: await this.#unit(target, row, { checks: [{ key, versionstamp }], writes: extra }),
        result: row,
      };
    });
    if (row.pages !== undefined) this.d.directory.invalidate();
    this.#drive(row);
    return row;
  }

  /** Cancels the recoveries of earlier resends whose events this one also sends. */
  async cancelReplacedBy(row: RecoveryRow): Promise<void> {
    for (const old of await this.of(row.endpoint)) {
      const isCovered = old.what.every((loss) => row.what.includes(loss)) &&
        (old.stored === undefined || old.stored.status === row.stored?.status) &&
        (row.types === null || row.types.join() === old.types?.join()) &&
        (row.since ?? 0) <= (old.since ?? 0) && row.until >= old.until;
      if (!old.resend || old.id >= row.id || !isCovered || !changesOf(old).includes("cancel")) continue;
      await this.change(row.endpoint, old.id, "cancel").catch((error) => {
        if (!(error instanceof ApiError && error.status === 409)) throw error; // 409: it has just finished
      });
    }
  }

  /** Newest first. */
  async of(endpoint: EndpointId): Promise<RecoveryRow[]> {
    const rows = this.d.kv.list({ prefix: recoveryKeys.recoveriesOf(endpoint) }, {
      reverse: true,
      limit: MAX_SHOWN,
    });
    return await Array.fromAsync(rows, ({ value }) => value);
  }

  list(endpoint: EndpointId): Listing<RecoveryRow> {
    return listRows(this.d.kv, recoveryKeys.recoveriesOf(endpoint));
  }

  /** @throws ApiError 404 */
  async read(endpoint: EndpointId, id: Id<"recovery">): Promise<RecoveryRow> {
    const { value } = await this.d.kv.get(recoveryKeys.recovery(endpoint, id));
    if (value === null) throw notFound("recovery");
    return value;
  }

  /** Goes on with all that are running. */
  async goOn(): Promise<void> {
    for await (const { key } of this.d.kv.list({ prefix: recoveryKeys.allRunning() })) {
      this.#drive({ endpoint: key[1] as EndpointId, id: key[2] as Id<"recovery"> });
    }
  }

  /** Goes on with those of one endpoint, after a delay. */
  async goOnAt(endpoint: EndpointId, afterMs: number): Promise<void> {
    for await (const { key } of this.d.kv.list({ prefix: recoveryKeys.runningOf(endpoint) })) {
      this.#task.wakeAfter(afterMs, `${endpoint} ${key[2] as Id<"recovery">}`);
    }
  }

  /** The unit with the recovery's rows. One that begins to run at an ordered endpoint gets its `pages`, and holds the lines. */
  async #unit(target: Target, row: RecoveryRow, { checks, writes }: Unit): Promise<Unit> {
    const holds = row.state === "running" && orderOf(target.row) !== null;
    if (holds) row.pages ??= { written: 0, read: 0 };
    const unit = { checks, writes: [...recoveryWrites(row), ...writes] };
    return holds ? await withHold(unit, row.endpoint, row.id, this.d.now() + KEPT_MS, this.d) : unit;
  }

  #drive({ endpoint, id }: Ref): void {
    this.#task.wake(`${endpoint} ${id}`);
  }

  async #steps(run: Run, ref: Ref): Promise<void> {
    let outcome: Outcome = "moved", lookMs = FIRST_LOOK_MS, waitedMs = 0;
    while (outcome !== "over" && !run.checkpoint() && waitedMs < PATIENCE_MS) {
      outcome = await step(ref, outcome === "conflict", this.d);
      if (outcome === "waits") {
        await run.sleep(lookMs);
        waitedMs += lookMs;
        lookMs = Math.min(2 * lookMs, LAST_LOOK_MS);
        continue;
      }
      waitedMs = 0;
      lookMs = typeof outcome === "number" ? Math.max(FIRST_LOOK_MS, Math.round(outcome / 2)) : FIRST_LOOK_MS;
      if (typeof outcome === "number") await run.sleep(outcome);
    }
  }

  /** @throws ApiError 409. Of some that are started in the same moment a few more may run. */
  async #demandRoom(endpoint: EndpointId): Promise<void> {
    const running = this.d.kv.list({ prefix: recoveryKeys.runningOf(endpoint) }, { limit: MAX_RUNNING });
    if ((await Array.fromAsync(running)).length < MAX_RUNNING) return;
    throw invalidState(
      `Cannot start it: ${MAX_RUNNING} recoveries run at this endpoint.`,
      "Wait until one is done, or cancel one.",
    );
  }

  /** The events that are still to be queued. Delivered ones may be too many to count again. */
  async #count(target: Target, row: RecoveryRow): Promise<number> {
    if (row.stored) return Math.max(0, row.stored.count - row.queued - row.gone);
    return await countRuns(target, row, this.d);
  }
}
