/** `pylota-webhooks doctor --deep`: runs the check for dropped deliveries page by page, on the store itself or in the service. */
import { makeDirectory } from "../../actors/delivery/endpoints/directory.ts";
import { Matcher } from "../../actors/delivery/matching/matcher.ts";
import { checkRange, type RangePage, type RangeRequest } from "../../actors/delivery/repair/check_range.ts";
import { emptyReport, type RepairReport, sumOfReports } from "../../actors/delivery/repair/report.ts";
import { DROPPED, droppedFindings } from "../../actors/doctor/dropped.ts";
import { failed, type Finding } from "../../actors/doctor/finding.ts";
import { rfc3339 } from "../../lib/events/envelope.ts";
import { ApiError, OperatorError } from "../../lib/errors.ts";
import { ulidTime } from "../../lib/ids.ts";
import { DAY_MS, REPLAY_WINDOW_MS } from "../../lib/limits.ts";
import { realIds } from "../../lib/runtime/ports.ts";
import { makeCommitter } from "../../lib/store/commit/committer.ts";
import { makeJobs } from "../../lib/store/jobs/jobs.ts";
import { inWords } from "../../lib/store/faults/store_fault.ts";
import { openApi } from "../api.ts";
import { CommandLineError, type Line, Refused } from "../command.ts";
import { openStore, settingsOf } from "../open_store.ts";
import { reportOnly } from "../../lib/store/damage/row_guard.ts";
import { keyText } from "../../lib/store/damage/damaged_row.ts";
import { checkIntegrity, INTEGRITY } from "./integrity.ts";
import { damagedRowsFinding } from "../../actors/doctor/damage.ts";
import { resendSince } from "../option_warnings.ts";
import { MIGRATIONS } from "../../migrations/all.ts";
import { requireMigrated } from "../../migrations/runner.ts";

type ReadPage = (request: RangeRequest) => Promise<RangePage>;

/** Null without `--deep`. @throws CommandLineError */
export function deepRequestOf(line: Line): RangeRequest | null {
  if (!line.has("deep")) {
    const stray = ["since", "until", "dry-run"].find((name) => line.values[name] !== undefined);
    if (stray !== undefined) throw new CommandLineError(`--${stray} needs --deep`);
    return null;
  }
  const since = resendSince(line), until = line.time("until"), now = line.host.now();
  if (since !== undefined && since > now) throw new CommandLineError("--since must not be in the future");
  if (since !== undefined && until !== undefined && until <= since) {
    throw new CommandLineError("--until must be after --since");
  }
  if (until !== undefined && until <= now - REPLAY_WINDOW_MS) {
    const days = REPLAY_WINDOW_MS / DAY_MS;
    throw new CommandLineError(`--until must be within the last ${days} days: older events cannot be sent`);
  }
  return { since, until, dry_run: line.has("dry-run") };
}

/** A check that breaks off keeps the findings of its completed pages, and says where to resume. */
export async function examineDeep(
  line: Line,
  request: RangeRequest,
): Promise<{ report: RepairReport; findings: Finding[] }> {
  let report = emptyReport(), reached: string | null = null;
  const readAll = async (readPage: ReadPage): Promise<void> => {
    // Later pages get a fixed end, or else the check of a busy store would follow new events for ever.
    const until = Math.min(request.until ?? Infinity, line.host.now());
    for (let next = request;;) {
      const page = await readPage(next);
      report = sumOfReports(report, page);
      if (page.next_cursor === null) return;
      next = { ...request, until, cursor: page.next_cursor };
      reached = rfc3339(ulidTime(page.next_cursor));
      if (!line.json) line.notice(`Checked ${report.events} events, up to ${reached}.`);
    }
  };
  const damaged = new Set<string>();
  try {
    if (line.has("api")) {
      await readAll(overApi(line));
      return { report, findings: droppedFindings(report) };
    }
    const integrity = await checkIntegrity(
      line,
      damaged,
      request.since === undefined && request.until === undefined,
    );
    // A repair would write to the damaged file.
    if (integrity.some(({ status }) => status === "failed")) return { report, findings: integrity };
    await onStore(line, damaged, readAll);
    return {
      report,
      findings: [
        ...damaged.size > 0 ? [damagedRowsFinding(INTEGRITY, [...damaged])] : integrity,
        ...droppedFindings(report),
      ],
    };
  } catch (thrown) {
    const error = inWords(thrown), hasFix = error instanceof Refused || error instanceof ApiError;
    if (!hasFix && !(error instanceof OperatorError)) throw error;
    const fix = hasFix ? error.fix : "See above.";
    const findings = reached === null ? [failed(DROPPED, error.message, fix)] : [
      ...droppedFindings(report),
      failed(DROPPED, error.message, `${fix} Resume with --since ${reached}.`),
    ];
    return { report, findings };
  }
}

function overApi(line: Line): ReadPage {
  const api = openApi(line);
  return async (request) => {
    const [since, until] = [request.since, request.until].map((at) =>
      at === undefined ? at : rfc3339(Math.max(0, at))
    );
    return (await api.call("POST", "/v1/platform/doctor", { deep: { ...request, since, until } })).deep;
  };
}

async function onStore(
  line: Line,
  damaged: Set<string>,
  work: (readPage: ReadPage) => Promise<void>,
): Promise<void> {
  const { host } = line, { clock, timers } = host, settings = settingsOf(line);
  const { kv, can, checks, rowGuard, guardedClock: { now, horizon } } = await openStore(host, settings.store);
  try {
    rowGuard.handler = reportOnly((key) => damaged.add(keyText(key)));
    const { ulid } = realIds(now);
    const shards = (await requireMigrated(MIGRATIONS, kv))?.job_shards ?? can.jobShards;
    const deps: Parameters<typeof checkRange>[1] = {
      kv,
      now,
      clock,
      horizon,
      timers,
      committer: makeCommitter(kv, { maxInFlight: can.commitsInFlight, maxChecks: checks }),
      checksPerCommit: checks,
      jobs: makeJobs({ now, ulid, instance: ulid(), shards, doorbell: false }),
      directory: makeDirectory({ kv, now, clock }),
      matcher: new Matcher({ timers, clock, cpu: host.cpu }),
      observer: {
        failed: (_, __, about) =>
          line.notice(`Cannot read the event ${about?.event_key}: its row is damaged.`),
      },
      // No pipeline runs in this process. A service finds the new jobs by its sweep.
      poke() {},
      betweenRecords: (commit) => commit(),
    };
    await work((request) =>
      checkRange(settings.pipeline.deliveries ? request : { ...request, dry_run: true }, deps)
    );
  } finally {
    kv.close();
  }
}
