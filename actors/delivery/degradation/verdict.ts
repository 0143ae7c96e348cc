/** Decides from an endpoint's evidence whether an incident opens, goes on or ends. Pure. */
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import {
  type EvidenceRow,
  type FailingType,
  type IncidentRow,
  SILENCE_MS,
  type TypeEvidence,
  type TypeStreak,
} from "../../../lib/store/rows/incidents.ts";
import { failingShare } from "./share.ts";
import { EVENTS_OF_INCIDENT, eventsOf, failsAlone, SEVERAL } from "./type_streaks.ts";

/** Types that an incident names. */
export const MAX_FAILING_TYPES = 20;
/** With little traffic, fewer events are enough once their type has failed for so long. One event never is. */
const LASTING = [{ events: SEVERAL, ms: 5 * MINUTE_MS }, { events: 2, ms: HOUR_MS }];
/** A type that has succeeded stays in its incident until no new event of it has failed for so long. */
const CALM_MS = 4 * SECOND_MS;

export interface Situation {
  open: IncidentRow | null;
  evidence: EvidenceRow;
  /** The endpoint is shown as failing. */
  allFail: boolean;
  /** Whether an incident may open or gain a type now. */
  mayGrow: boolean;
  /** No later look follows, so nothing waits for one. */
  isFinal: boolean;
  now: number;
}

export interface Verdict {
  incident: IncidentRow | null;
  /** It would have grown with `mayGrow`. */
  isSuspect: boolean;
  /** A later look may end a part of it without another result. */
  isEnding: boolean;
}

/** Whether a streak that lasts until then is large enough for an incident. */
export const isEnough = (streak: TypeStreak, until: number): boolean =>
  eventsOf(streak) >= EVENTS_OF_INCIDENT ||
  LASTING.some(({ events, ms }) => streak.first_attempts >= events && until - streak.since >= ms);

function keepsFailing(types: readonly TypeEvidence[], entry: TypeEvidence): boolean {
  const { streak } = entry;
  return streak !== null && isEnough(streak, streak.last_at) && failsAlone(types, entry);
}

function failingTypeOf({ type, streak }: TypeEvidence): FailingType {
  const { since, last_at, event, error, http_status } = streak!;
  return { type, since, events: eventsOf(streak), last_at, event, error, http_status };
}

export function judgeIncident({ open, evidence, allFail, mayGrow, isFinal, now }: Situation): Verdict {
  const types: FailingType[] = [];
  let isEnding = false;
  for (const named of open?.types ?? []) {
    const entry = evidence.types.find(({ type }) => type === named.type);
    if (entry?.streak) {
      types.push({
        ...failingTypeOf(entry),
        since: named.since,
        events: Math.max(named.events, eventsOf(entry.streak)),
      });
    } else if (entry === undefined || entry.succeeded_at <= named.since) {
      if (now - named.last_at < SILENCE_MS) types.push(named);
    } else if (
      !isFinal && Math.abs(now - Math.min(entry.failed_at, evidence.failure?.last_at ?? 0)) < CALM_MS
    ) {
      types.push(named);
      isEnding = true;
    }
  }
  const further = evidence.types
    .filter((entry) => !types.some(({ type }) => type === entry.type) && keepsFailing(evidence.types, entry))
    .slice(0, MAX_FAILING_TYPES - types.length);
  if (mayGrow) types.push(...further.map(failingTypeOf));
  const hadShare = Boolean(open?.share),
    mayHaveShare = types.length === 0 && (hadShare || open === null && !allFail);
  const found = mayHaveShare ? failingShare(evidence, hadShare, now) : null;
  const share = hadShare || mayGrow ? found : null;
  const starts = share === null
    ? types.map(({ since }) => since)
    : evidence.minutes.flatMap(({ at, failed }) => failed > 0 ? at : []);
  return {
    incident: types.length > 0 || share !== null
      ? { since: open?.since ?? Math.min(...starts), types, share }
      : null,
    isSuspect: !mayGrow && (further.length > 0 || found !== share),
    isEnding,
  };
}
