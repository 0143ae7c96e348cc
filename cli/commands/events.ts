/**
 * `pylota-webhooks events …`: lists and searches events over the API, shows one as it is sent, traces its deliveries, and
 * follows new ones.
 */
import { isatty } from "node:tty";
import { pause } from "../../lib/runtime/waits.ts";
import { realNow, realTimers } from "../../lib/runtime/ports.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import { type Api, isoOf, openApi, segment } from "../api.ts";
import type { Command, Line } from "../command.ts";
import { onOneLine, visible } from "../../clients/cli/text.js";
import { eraseCommands } from "./erasure.ts";
import { eventCells, eventListCommands, eventQuery, FILTERS } from "./lists/events.ts";
import { traceCommand } from "./trace/command.ts";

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
    options: {
      "payload-version": { value: "NAME", about: "as an endpoint on this payload version gets it" },
    },
    examples: ["pylota-webhooks events show evt_01K… | jq .data"],
    async run(line) {
      const version = line.text("payload-version"), path = `/v1/events/${segment(line.args[0]!)}`;
      const envelope = await openApi(line).text(
        version === undefined ? path : `${path}/versions/${segment(version)}`,
      );
      console.log(isatty(1) ? visible(envelope) : envelope);
    },
  },
  traceCommand,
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
