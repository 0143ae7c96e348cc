/**
 * What is wrong with an endpoint, what that costs, and the actions that fix it: first on its page. Nothing for a
 * healthy endpoint.
 */
import { throttledUntil } from "../../../../actors/delivery/endpoints/throttle.ts";
import type { Waiting } from "../../../../actors/incidents/waiting.ts";
import { diagnose } from "../../../../lib/destinations/diagnosis.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { rateWords } from "../../../../lib/rate_words.ts";
import { type HealthRow, isUnverified } from "../../../../lib/store/rows/endpoints.ts";
import type { AttemptRow } from "../../../../lib/store/rows/attempts.ts";
import type { Exchange } from "../../../../actors/delivery/model/exchange.ts";
import { canRetry, countAge, lastSuccess, scheduleOf, sentences } from "../../backlog/words.ts";
import { disabledText, hasNewUrl } from "../../disabled_words.ts";
import { count, moment, plural, relative, zonedMoment } from "../../format.ts";
import { FAILING_FROM } from "../../status.tsx";
import type { ConsoleContext, Html } from "../../table.ts";
import { isCatchingUp } from "../../../../actors/incidents/trouble.ts";
import { Mark, Moment, type Tone } from "../../ui/kit.ts";
import { Act, baseOf } from "./frame.tsx";
import { chatDiagnosis } from "../../../../lib/destinations/chat/diagnosis.ts";
import { HelpLink } from "../../help/links.tsx";

export interface Standing extends Waiting {
  /** Whether the count was too early to know of this endpoint's backlog. */
  uncounted: boolean;
  /** Deliveries given up in the last 24 hours. */
  dead: number;
  /** The newest failed attempt. */
  last: AttemptRow | null;
  /** What that one sent and got. Null: not kept. */
  exchange: Exchange | null;
  /** Whether a recovery is running or paused: then it says what is under way. */
  recovering: boolean;
}

export function Trouble({ c, s, manage }: { c: ConsoleContext; s: Standing; manage: boolean }) {
  const said = verdict(s, c.now), costs = costsOf(c, s, manage);
  if (said === null && costs.length === 0) return null;
  const base = baseOf(s.row), words = s.exchange?.answer?.body.trim() ?? "", status = s.last?.http_status;
  return (
    <section class={`card trouble ${said?.tone ?? "warn"}`} aria-label="Delivery status">
      {said === null ? null : (
        <div class="verdict">
          <Mark tone={said.tone} size={14} />
          <div>
            <h2>
              {said.what} {said.answer && status && !said.what.includes(String(status))
                ? <span class="tag">{status}</span>
                : null}
            </h2>
            <p>{said.more}</p>
            {said.act?.[0] === "verify" ? <HelpLink topic="challenge" visitor={c.visitor} /> : null}
            {said.answer && words !== "" ? <blockquote>{words.slice(0, MAX_WORDS)}</blockquote> : null}
          </div>
          <div class="actions">
            {said.answer && s.last !== null
              ? <a class="button" href={`${base}/deliveries/${s.last.id}`}>See the attempt</a>
              : null}
            {said.link ? <a class="button primary" href={`${base}/${said.link[0]}`}>{said.link[1]}</a> : null}
            {manage && said.act
              ? <Act c={c} primary action={`${base}/${said.act[0]}`}>{said.act[1]}</Act>
              : null}
          </div>
        </div>
      )}
      {costs.length === 0 ? null : <ul class="costs">{costs}</ul>}
    </section>
  );
}

/** Of the receiver's own words, so many characters are on the first page. The rest is with the attempt. */
const MAX_WORDS = 300;

interface Verdict {
  tone: Tone;
  what: string;
  more: Html;
  /** Path and text of the action that fixes it. */
  act?: [path: string, text: string];
  /** The same of a page. */
  link?: [path: string, text: string];
  /** Whether the last attempt shows why. */
  answer?: true;
}

function verdict(s: Standing, now: number): Verdict | null {
  const { row, health, last } = s, failures = health?.consecutive_failures ?? 0;
  if (row.deleted_at !== null) {
    return {
      tone: "idle",
      what: "This endpoint is deleted.",
      more: "Its delivery log stays readable for the retention period.",
    };
  }
  if (!row.enabled) {
    const act: Verdict["act"] = ["enable", "Enable"];
    if (row.disabled_reason === null || row.disabled_reason === "manual") {
      const more =
        "It was disabled manually. Events that it misses are recorded, and can be delivered later.";
      return { tone: "idle", what: "This endpoint is disabled.", more, act };
    }
    const more = disabledText({ row, health }, row.disabled_reason);
    return {
      tone: "bad",
      what: "This endpoint was disabled automatically.",
      more,
      act,
      // A request to disable may have come with a success.
      ...!hasNewUrl({ row, health }) && row.disabled_reason !== "requested" && { answer: true },
    };
  }
  if (isUnverified(row)) {
    const failure = row.verification?.failure;
    return {
      tone: failure ? "bad" : "warn",
      what: failure ? `Verification failed ${relative(failure.at, now)}.` : "This URL is not verified yet.",
      more: sentences(
        failure?.explanation ??
          "The receiver has to respond to a challenge, which shows that it holds this endpoint's key.",
        "Events are kept, and delivered after it passes.",
      ),
      act: ["verify", failure ? "Verify again" : "Verify"],
    };
  }
  if (row.paused_at) {
    return {
      tone: "warn",
      what: `Paused since ${moment(row.paused_at, now)}.`,
      more: "Only tests are sent. Events are kept, and delivered after it is resumed.",
      act: ["resume", "Resume"],
    };
  }
  const until = throttledUntil(row, now);
  if (until !== null) {
    const failing = failures >= FAILING_FROM;
    return {
      tone: failing ? "bad" : "warn",
      what: `Throttled until ${zonedMoment(until, now)} by the receiver.`,
      more:
        `It responded with Retry-After. Sending resumes ${
          relative(until, now)
        }, starting with one request. ` +
        `Waiting does not use up attempts.${failing ? ` ${since(health!, now)}` : ""}`,
      act: ["send-now", "Send now"],
      answer: true,
    };
  }
  // One event that waits for the code must not hide a receiver that is down.
  if (s.for_code !== undefined && failures < FAILING_FROM) {
    return {
      tone: "bad",
      what: `Its transformation has failed on ${plural(s.for_code, "event")}.`,
      more: "No attempts are used up. These events are sent with the next version of the code.",
      link: ["transformation", "See the error"],
    };
  }
  if (failures < FAILING_FROM && !s.suspended && isCatchingUp(s)) {
    const how = s.catch_up === "manual"
      ? "A retry was requested, so events in backoff are sent ahead of their schedule."
      : "The endpoint has succeeded again, so the events from its outage are being sent.";
    return { tone: "ok", what: "Catching up.", more: `${how} ${lastSuccess(health, now)}` };
  }
  if (failures === 0) return null;
  const found = last === null ? null : chatDiagnosis(row, last) ?? diagnose(last);
  if (found === null) return { tone: "bad", what: "The latest attempt failed.", more: since(health!, now) };
  return {
    tone: "bad",
    what: found.what,
    more: (
      <>
        {found.help} <span class="muted">{since(health!, now)}</span>
      </>
    ),
    answer: true,
  };
}

function since(health: HealthRow, now: number): string {
  const { consecutive_failures: failures, failing_since } = health;
  return sentences(
    failing_since !== null && failures > 1 &&
      `${count(failures)} consecutive attempts have failed since ${moment(failing_since, now)}.`,
    lastSuccess(health, now),
  );
}

/** An event that has waited for less is on its way. */
export const LATE_MS = 10 * SECOND_MS;

/** The line of the waiting events. Null: there are none but those on their way, by a current count. */
function waitingLine(c: ConsoleContext, s: Standing, manage: boolean): Html {
  const { row, waiting } = s, base = baseOf(row);
  if (row.deleted_at !== null) return null;
  const retry = (applies: boolean) =>
    manage && applies ? <Act c={c} action={`${base}/retry-now`}>Retry now</Act> : null;
  if (s.uncounted) {
    return (
      <Cost events="Waiting events" more="are not counted yet.">
        {retry(canRetry({ ...s, next_attempt_at: c.now }))}
      </Cost>
    );
  }
  if (waiting === 0) {
    if (c.now - s.countedAt < LATE_MS) return null;
    return (
      <Cost events="No events" more={`were waiting at the last count, ${relative(s.countedAt, c.now)}.`} />
    );
  }
  const held = (s.health?.consecutive_failures ?? 0) > 0 || throttledUntil(row, c.now) !== null ||
    row.paused_at || s.suspended || s.for_code || s.in_backoff > 0 || s.catch_up !== null;
  if (!held && s.oldest_waiting_at! >= c.now - LATE_MS) return null;
  return (
    <Cost
      events={plural(waiting, "event")}
      more={
        <>
          {waiting === 1 ? "is waiting; it" : "are waiting; the oldest"} occurred at{" "}
          <Moment at={s.oldest_waiting_at!} now={c.now} />. {sentences(
            scheduleOf(s, c.now),
            row.enabled && Boolean(row.max_per_second) &&
              `The endpoint is limited to ${rateWords(row.max_per_second!)}.`,
            countAge(s.countedAt, c.now),
          )}
        </>
      }
    >
      {retry(canRetry(s))}
      {manage ? <a class="button quiet" href={`${base}/cancel`}>Cancel some</a> : null}
    </Cost>
  );
}

/** One line for each number of events that have not arrived, with the action that delivers them. */
function costsOf(c: ConsoleContext, s: Standing, manage: boolean): Html[] {
  const { row, dead, recovering } = s, base = baseOf(row), waiting = waitingLine(c, s, manage);
  const lines: Html[] = waiting === null ? [] : [waiting], waits = waiting !== null && s.waiting > 0;
  const open = manage && row.enabled && (!row.paused_at || row.ordering) && !recovering;
  if (s.missed > 0 && row.deleted_at === null) {
    lines.push(
      <Cost
        events={plural(s.missed, waits ? "other event" : "event")}
        more={
          <>
            missed since <Moment at={s.missed_since!} now={c.now} />.{" "}
            {waits ? "" : countAge(s.countedAt, c.now)}
          </>
        }
      >
        {open
          ? <Act c={c} primary action={`${base}/recover`} fields={{ what: "missed" }}>Deliver them</Act>
          : manage && !row.enabled
          ? <span class="muted">Enable it to deliver them.</span>
          : null}
      </Cost>,
    );
  }
  if (dead > 0 && row.deleted_at === null) {
    lines.push(
      <Cost events={plural(dead, "dead delivery", "dead deliveries")} more="in the last 24 hours.">
        {open ? <a class="button" href={`${base}/recover?what=dead`}>Deliver again …</a> : null}
      </Cost>,
    );
  }
  return lines;
}

function Cost({ events, more, children }: { events: string; more: Html; children?: Html }) {
  return (
    <li>
      <span>
        <b>{events}</b> {more}
      </span>
      <span class="actions">{children}</span>
    </li>
  );
}
