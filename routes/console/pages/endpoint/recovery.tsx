/** How far a recovery is, and how to pause or end it. */
import { STOP_REASONS } from "../../../../lib/failures/stop_reasons.ts";
import type { RecoveryRow, RecoveryState } from "../../../../lib/store/rows/recoveries.ts";
import { count, plural } from "../../format.ts";
import type { ConsoleContext } from "../../table.ts";
import { Time } from "../../ui/kit.ts";
import { Act } from "./frame.tsx";

const WORDS: Record<RecoveryState, string> = {
  running: "Recovering undelivered events",
  paused: "Recovery paused",
  done: "Recovery finished",
  cancelled: "Recovery cancelled",
  stopped: "Recovery stopped",
};

/** The states that a person can change it to, by its current state. */
const ACTS: Partial<Record<RecoveryState, [to: RecoveryState, text: string][]>> = {
  running: [["paused", "Pause recovery"], ["cancelled", "Cancel recovery"]],
  paused: [["running", "Resume recovery"], ["cancelled", "Cancel recovery"]],
  stopped: [["running", "Resume recovery"], ["cancelled", "Cancel recovery"]],
};

export const isUnderWay = ({ state }: RecoveryRow): boolean => state === "running" || state === "paused";

/** The newest recovery, with its progress. It refreshes while it runs. */
export function Recovery({ c, row, manage }: { c: ConsoleContext; row: RecoveryRow; manage: boolean }) {
  const tried = row.delivered + row.failed + row.gone,
    base = `/console/endpoints/${row.endpoint}/recoveries/${row.id}`;
  const rest = [
    row.failed > 0 ? `${count(row.failed)} failed` : "",
    row.gone > 0 ? `${count(row.gone)} could no longer be sent` : "",
  ].filter((text) => text !== "");
  return (
    <section class="card recovery" aria-label="Recovery">
      <div>
        <h2>{WORDS[row.state]}</h2>
        <p>
          <b>{count(row.delivered)}</b> of {plural(row.count, "event")} delivered
          {rest.length === 0 ? "" : `; ${rest.join("; ")}`}
          <span class="muted">
            {" · "}
            <Time at={row.updated_at} now={c.now} />
          </span>
        </p>
        {row.stopped_by === null ? null : <p>{STOP_REASONS[row.stopped_by]}</p>}
      </div>
      {manage && !(row.state === "running" && row.pages !== undefined)
        ? (
          <div class="actions">
            {(ACTS[row.state] ?? []).map(([state, text]) => (
              <Act c={c} action={base} fields={{ state }}>{text}</Act>
            ))}
          </div>
        )
        : null}
      <progress
        max={Math.max(1, row.count)}
        value={Math.min(tried, row.count)}
        aria-label="Events attempted"
      />
    </section>
  );
}
