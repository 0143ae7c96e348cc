/** One endpoint: first what is wrong and what that costs, then how it does. */
import { longestAttemptMs } from "../../../../actors/delivery/attempts/attempt_rules.ts";
import { backlogMs, withCurrentRun } from "../../../../actors/incidents/waiting.ts";
import { quantile } from "../../../../lib/histogram.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import { readsAnswers } from "../../../../actors/accounts/reach.ts";
import { NOTHING } from "../../../../actors/delivery/operator/backlog.ts";
import { readHours, STATS_FLUSH_MS, totalOf } from "../../../../actors/delivery/operator/stats.ts";
import { lastFailure } from "../../../../actors/incidents/last_failure.ts";
import { catchUpKeys } from "../../../../lib/store/rows/catch_up.ts";
import { RetryNote } from "../../backlog/retry_now.tsx";
import { isAged, isUncounted, NOT_COUNTED, totalText } from "../../backlog/words.ts";
import { chartsOfEndpoint } from "../../charts/card.tsx";
import { count, plural, share, span } from "../../format.ts";
import { nameOf } from "../../incident_words.ts";
import { OwnFaultNotes } from "../../own_faults.tsx";
import { endpointOf } from "../../reach.ts";
import type { ConsoleContext, PageView } from "../../table.ts";
import { Note } from "../../ui/kit.ts";
import { mayManage } from "./acts.tsx";
import { endpointFrame } from "./frame.tsx";
import { waitingOwners } from "./order.tsx";
import { isUnderWay, Recovery } from "./recovery.tsx";
import { type Standing, Trouble } from "./trouble.tsx";
import { Figure } from "../overview.tsx";

/** In the past tense, because they stay while the page refreshes. */
const DONE: Record<string, string> = {
  enabled: "Enabled. New events are delivered again.",
  disabled: "Disabled. Nothing is delivered until it is enabled.",
  paused: "Paused. Events are kept until it is resumed.",
  resumed: "Resumed. Waiting events are sent as they become due.",
  verified: "Verified. The receiver passed the challenge.",
  unthrottled: "Sending resumed. Another Retry-After throttles the endpoint again.",
  chat: "Added. Send a test to see a message in the channel.",
  saved: "Saved. The next attempt already uses the new settings.",
  skip: "Skipped. It no longer blocks its owner, and a replay can still send it.",
  ended: "Nothing to skip: that event was no longer waiting.",
  replay: "Queued to be sent again. Its owner's later events follow once it is delivered.",
  recover: "Recovery started. It does not need this page to stay open.",
};

export async function endpointPage(c: ConsoleContext): Promise<PageView> {
  const { kv, backlog, directory, exchanges, recoveries } = c.services;
  const found = await endpointOf({ kv, key: c.visitor.key }, c.params.webhook_id!);
  const { row, health } = found, manage = mayManage(c.visitor, found);
  const [hours, counted, { last }, exchange, [recovery], owners, target, run] = await Promise.all([
    readHours(kv, row.id, c.now),
    backlog.read(row.id),
    lastFailure(kv, row.id),
    readsAnswers(c.visitor.key) ? exchanges.latest(row.id) : null,
    c.visitor.key.level === "identity" ? [] : recoveries.of(row.id),
    waitingOwners(c, row, manage),
    directory.endpoint(row.id),
    kv.get(catchUpKeys.run(row.id)),
  ]);
  const total = totalOf(hours), attempts = total.succeeded + total.failed;
  const own = counted.endpoints.get(row.id) ?? NOTHING;
  const standing: Standing = {
    ...withCurrentRun(own, run.value),
    row,
    health,
    suspended: target?.suspended ?? false,
    etaMs: backlogMs(c.services, own, row, health),
    countedAt: counted.at,
    uncounted: isUncounted(counted, found),
    dead: total.dead,
    last,
    exchange,
    recovering: recovery !== undefined && isUnderWay(recovery),
  };
  const delivered = totalText(total.succeeded, health?.last_success_at, hours[0]!.hour);
  const failed = totalText(total.failed, health?.last_failure_at, hours[0]!.hour);
  // The statistics are written a few seconds after the attempts.
  const lastAttemptAt = Math.max(health?.last_success_at ?? 0, health?.last_failure_at ?? 0);
  const done = doneText(c);
  const renewed = standing.recovering || own.waiting > 0 || owners !== null || standing.uncounted ||
    isAged(counted.at, c.now) || c.now - lastAttemptAt < 2 * STATS_FLUSH_MS;
  return endpointFrame(
    c,
    found,
    "",
    nameOf(row),
    <>
      <RetryNote query={c.query} />
      <div class="stack">
        {done === undefined ? null : <Note tone="ok" title={done} />}
        <div class="stack" id="standing" {...(renewed ? { "data-live": "2000" } : {})}>
          <OwnFaultNotes c={c} faults={c.services.guard.ownFaults.of([row.id]).map((fault) => ({ fault }))} />
          <Trouble c={c} s={standing} manage={manage} />
          {owners}
          {recovery !== undefined && c.now - recovery.updated_at < DAY_MS
            ? <Recovery c={c} row={recovery} manage={manage} />
            : null}
        </div>
        <dl class="figures" id="figures" data-with="standing">
          <Figure
            name="Delivered in 24 h"
            value={delivered}
            sub={(delivered === NOT_COUNTED || failed === NOT_COUNTED
              ? "not fully counted yet"
              : attempts === 0
              ? "no attempts in 24 hours"
              : `${share(total.succeeded, attempts)} of attempts`) +
              (total.skipped ? `, ${count(total.skipped)} skipped by the code` : "")}
          />
          <Figure
            name="Failed attempts"
            value={failed}
            sub={failed === NOT_COUNTED ? "not counted yet" : `${count(total.dead)} dead`}
          />
          <Figure
            name="Latency p95"
            value={shown(quantile(total.latency, 0.95))}
            sub={`p50 ${shown(quantile(total.latency, 0.5))}, retries included`}
          />
          <Figure
            name="Response time p95"
            value={shown(quantile(total.took, 0.95, longestAttemptMs(row)))}
            sub={`p50 ${shown(quantile(total.took, 0.5, longestAttemptMs(row)))}`}
          />
        </dl>
        {await chartsOfEndpoint(c, row, { hours, usual: "day" })}
      </div>
    </>,
  );
}

const shown = (ms: number | null): string => ms === null ? "–" : span(ms);

function doneText({ query }: ConsoleContext): string | undefined {
  const done = query.get("done") ?? "", events = Number(query.get("events"));
  if (done === "cancel" && Number.isInteger(events)) return `${plural(events, "event")} cancelled.`;
  return Object.hasOwn(DONE, done) ? DONE[done] : undefined;
}
