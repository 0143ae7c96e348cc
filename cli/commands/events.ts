/**
 * `pylota-webhooks events …`: lists and searches events over the API, shows one as it is sent, traces its deliveries, and
 * follows new ones.
 */
import { rateWords } from "../../lib/rate_words.ts";
import { isatty } from "node:tty";
import { pause } from "../../lib/runtime/waits.ts";
import { realNow, realTimers } from "../../lib/runtime/ports.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import { type Api, isoOf, type Json, openApi, segment } from "../api.ts";
import type { Command, Line } from "../command.ts";
import { onOneLine, visible } from "../../clients/cli/text.js";
import { eraseCommands } from "./erasure.ts";
import { eventCells, eventListCommands, eventQuery, FILTERS } from "./lists/events.ts";

const POLL_MS = SECOND_MS;
/** An event may show up this long after its time, because its commit was still under way. */
const LATE_MS = 10 * SECOND_MS;

export const eventCommands: Command[] = [
  ...eventListCommands,
  {
    name: "events show",
    kind: "api",
    summary: "print an event's envelope, as an endpoint gets it by default",
    args: ["EVENT_ID"],
    options: {},
    examples: ["pylota-webhooks events show evt_01K… | jq .data"],
    async run(line) {
      const envelope = await openApi(line).text(`/v1/events/${segment(line.args[0]!)}`);
      console.log(isatty(1) ? visible(envelope) : envelope);
    },
  },
  {
    name: "events trace",
    kind: "api",
    summary: "explain an event: who receives it and why not, its attempts, what comes next",
    args: ["EVENT_ID"],
    options: {},
    examples: ["pylota-webhooks events trace evt_01K…"],
    async run(line) {
      const trace = await openApi(line).call("GET", `/v1/events/${segment(line.args[0]!)}/trace`);
      line.answer(trace, traceText(trace));
    },
  },
  {
    name: "events tail",
    kind: "api",
    summary: "print events as they come, until Ctrl-C",
    options: {
      ...FILTERS,
      tenant: { value: "ID", about: "whose events, by your id or ten_… (needed)" },
      since: { value: "TIME", about: "begin here (default now)" },
      count: { value: "N", about: "stop after this many" },
    },
    examples: ["pylota-webhooks events tail --tenant customer_42 --type order.paid --json"],
    run: (line) => tail(line, openApi(line)),
  },
  ...eraseCommands,
];

function traceText({ event, endpoints }: Json): string {
  const lines = [`${event.id} ${event.type}, ${event.occurred_at}${event.erased ? ", payload erased" : ""}`];
  if (event.event_id !== null) lines.push(`its producer calls it ${event.event_id}`);
  if (event.owner_id) lines.push(`its owner: ${event.owner_id}`);
  if (event.channels) lines.push(`its channels: ${event.channels.join(", ")}`);
  for (const endpoint of endpoints) {
    const detail = endpoint.rule === "channels" ? "(the event has none of the endpoint's)" : endpoint.clause;
    const why = endpoint.rule === null ? "" : `: ${endpoint.rule} ${detail ?? ""}`.trimEnd();
    // A retry keeps its state while its endpoint is disabled, but is not sent.
    const state = endpoint.status === "failed" && endpoint.state !== "dead" ? "failed" : endpoint.state;
    lines.push(`${endpoint.webhook_id} (${endpoint.scope}) ${state}${why}`);
    for (const attempt of endpoint.attempts) {
      if (attempt.status === "skipped") {
        lines.push(`  #${attempt.attempt} ${attempt.created_at} skipped by the code: nothing was sent`);
        continue;
      }
      const what = attempt.cause
        ? `${attempt.error} (${attempt.cause})`
        : attempt.error ?? attempt.http_status;
      lines.push(
        `  #${attempt.attempt} ${attempt.created_at} ${attempt.status}: ${what}, ${attempt.duration_ms} ms${
          attempt.early ? ", early" : ""
        }`,
      );
    }
    const explanation = endpoint.attempts.at(-1)?.explanation;
    if (explanation) lines.push(`  ${explanation}`);
    if (endpoint.throttled_until) {
      lines.push(`  waits until ${endpoint.throttled_until}, because the receiver asked (Retry-After)`);
    }
    if (endpoint.rate_limit) {
      lines.push(`  waits for the endpoint's rate limit, ${rateWords(endpoint.rate_limit)}`);
    }
    if (endpoint.holds_up) lines.push("  later events of its owner wait for it");
    if (endpoint.waits_for) {
      const { id, sequence, stopped } = endpoint.waits_for;
      lines.push(
        `  waits for ${id ?? "an earlier event"} (sequence ${sequence})${
          stopped ? ", which has stopped its owner" : ""
        }`,
      );
    } else if (endpoint.next !== null) {
      const { attempt, at, error } = endpoint.next;
      lines.push(
        `  #${attempt} next ${at ?? "at any moment"}${error === null ? "" : `, would end dead: ${error}`}`,
      );
    }
    if (endpoint.status && endpoint.matched) {
      lines.push(`  status: ${endpoint.status} (${endpoint.status_reason})`);
    }
  }
  if (endpoints.length === 0) lines.push("no endpoint that your key can access");
  return lines.join("\n");
}

/** Asks every second for new events. It remembers the ids it has shown. */
async function tail(line: Line, api: Api): Promise<void> {
  const { path, query } = eventQuery(line);
  const count = line.whole("count", 1, 1_000_000) ?? Infinity;
  const begin = line.time("since") ?? realNow();
  const seen = new Map<string, number>();
  let since = begin;
  for (let printed = 0;;) {
    const found = await api.list(
      path,
      { ...query, since: isoOf(Math.max(begin, since - LATE_MS)) },
      Infinity,
    );
    for (const event of found.reverse()) {
      if (seen.has(event.id)) continue;
      const at = Date.parse(event.occurred_at);
      seen.set(event.id, at);
      since = Math.max(since, at);
      line.answer(event, eventCells(event).map((cell) => onOneLine(String(cell))).join("  "));
      if (++printed >= count) return;
    }
    for (const [id, at] of seen) if (at < since - 2 * LATE_MS) seen.delete(id);
    await pause(POLL_MS, realTimers);
  }
}
