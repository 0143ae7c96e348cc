/** `resend`: one event, or an endpoint's undelivered events. */
import {
  isUndelivered,
  SELECTORS,
  type StatusSelector,
} from "../../../actors/delivery/resend/select/selection.ts";
import { parseId } from "../../../lib/ids.ts";
import type { Traced } from "../../../routes/api/events/trace.ts";
import { isoOf, type Json, nullIfRefused, openApi, segment } from "../../api.ts";
import { type Command, CommandLineError, type Line, Refused } from "../../command.ts";
import { endpointPath, IN_SCOPE } from "../webhooks/common.ts";
import { resendSince } from "../../option_warnings.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { realClock } from "../../../lib/runtime/ports.ts";
import { addResponse, attemptLines } from "../trace/attempts.ts";
import { describeWaited, EXIT_CODES, waitForResend } from "./wait.ts";

const DEFAULT_TIMEOUT_S = 120, MAX_TIMEOUT_S = 43_200;

export const resendCommand: Command = {
  name: "resend",
  kind: "api",
  summary: "resend an event where it is undelivered, or an endpoint's undelivered events",
  args: ["[EVENT_ID]"],
  options: {
    endpoint: { value: "ENDPOINT", about: "to this endpoint; with EVENT_ID, even if it was delivered" },
    ...IN_SCOPE,
    since: { value: "TIME", about: "events from this time on, or this age (2h)" },
    until: { value: "TIME", about: "events before this time" },
    types: { value: "A,B", about: "only these event types, such as order.*" },
    status: {
      value: "STATUS",
      about: "which events (default undelivered)",
      choices: Object.keys(SELECTORS),
    },
    "dry-run": { about: "only count, and send nothing" },
    wait: { about: "wait for the attempts; exit 0 if all are delivered, 1 if not, 3 at the timeout" },
    timeout: { value: "SECONDS", about: `how long --wait waits (default ${DEFAULT_TIMEOUT_S})` },
  },
  examples: [
    "pylota-webhooks resend evt_01K… --wait",
    "pylota-webhooks resend --endpoint whk_01K… --since 2h --dry-run",
    "pylota-webhooks resend --endpoint billing --tenant customer_42",
  ],
  async run(line) {
    const [event] = line.args, endpoint = line.text("endpoint");
    if (event !== undefined && parseId("endpoint", event) !== null) {
      throw new CommandLineError(`EVENT_ID is the id of an endpoint; write --endpoint ${event}`);
    }
    const waits = line.has("wait"), timeout = line.whole("timeout", 1, MAX_TIMEOUT_S);
    if (timeout !== undefined && !waits) throw new CommandLineError("--timeout needs --wait");
    if (waits && line.has("dry-run")) throw new CommandLineError("give --wait or --dry-run, not both");
    const body = {
      event_ids: event === undefined ? undefined : [event],
      since: isoOf(resendSince(line)),
      until: isoOf(line.time("until")),
      types: line.list("types"),
      status: line.text("status"),
      dry_run: line.has("dry-run"),
      track: waits || undefined,
    };
    let data: Json[];
    if (endpoint !== undefined) data = [await resendTo(line, await endpointPath(line, endpoint), body)];
    else if (event === undefined) throw new CommandLineError("give EVENT_ID, --endpoint, or both");
    else if (line.text("tenant") !== undefined) throw new CommandLineError("--tenant needs --endpoint");
    else data = await resendEvent(line, event, body);
    const count = data.reduce((sum, one) => sum + one.count, 0), hasErrors = data.some(({ error }) => error);
    if (event !== undefined && count === 0 && !hasErrors) {
      // After a correction the service may deliver the event by itself, even while this command runs.
      if (waits && await isDelivered(line, event, data)) {
        return line.answer(
          { count, dry_run: false, data },
          `${event} is already delivered, so nothing was resent`,
        );
      }
      throw nothingToResend(
        event,
        "it does not match the endpoint or the options, it is too old, or its payload is erased. If it was cancelled, add --status cancelled",
        `See why: pylota-webhooks events trace ${event}`,
      );
    }
    const { dry_run } = body, started = data.map((one) => `${one.webhook_id}: ${describe(one, dry_run)}`);
    if (!waits) {
      line.answer({ count, dry_run, data }, started.join("\n"));
      return hasErrors ? 1 : 0;
    }
    if (!line.json) line.answer(null, started.join("\n"));
    const deadline = realClock() + (timeout ?? DEFAULT_TIMEOUT_S) * SECOND_MS;
    const running = data.filter((one) => one.count > 0 || one.exact === false);
    for (const one of running) one.result = await waitForResend(line, one, body, deadline);
    if (event !== undefined) await addAttempts(line, event, running);
    if (line.json || running.length > 0) {
      line.answer({ count, dry_run, data }, running.flatMap(resultLines).join("\n"));
    }
    const outcomes = running.map(({ result }) => result.outcome);
    if (hasErrors || outcomes.includes("failed")) return EXIT_CODES.failed;
    return outcomes.includes("timeout") ? EXIT_CODES.timeout : EXIT_CODES.delivered;
  },
};

/** Null: the key may not read it. */
const traceOf = (line: Line, event: string): Promise<Traced | null> =>
  openApi(line).call("GET", `/v1/events/${segment(event)}/trace`).catch(nullIfRefused);

async function isDelivered(line: Line, event: string, resent: Json[]): Promise<boolean> {
  const delivered = (await traceOf(line, event))?.endpoints.filter(({ status }) => status === "succeeded");
  return resent.every(({ webhook_id }) => delivered?.some((one) => one.webhook_id === webhook_id));
}

/** Adds the attempt that each finished resend of one event has made. */
async function addAttempts(line: Line, event: string, resent: Json[]): Promise<void> {
  const finished = resent.filter(({ result }) => result.waiting === 0);
  const trace = finished.length === 0 ? null : await traceOf(line, event);
  for (const { webhook_id, result } of finished) {
    result.attempt = trace?.endpoints.find((one) => one.webhook_id === webhook_id)?.attempts.at(-1);
    if (result.attempt?.error) await addResponse(openApi(line), result.attempt);
  }
}

function resultLines({ webhook_id, exact, result }: Json): string[] {
  const { attempt, outcome } = result, lines = [`${webhook_id}: ${describeWaited(result, exact)}`];
  if (attempt) {
    lines.push(...attemptLines(attempt), ...attempt.explanation ? [`  ${attempt.explanation}`] : []);
  } else if (outcome !== "delivered") lines.push(`  See why: pylota-webhooks endpoints show ${webhook_id}`);
  return lines;
}

const nothingToResend = (event: string, why: string, fix: string): Refused =>
  new Refused("nothing_to_resend", `Cannot resend ${event}: ${why}.`, fix);

async function resendTo(line: Line, path: string, body: object): Promise<Json> {
  const result = await openApi(line).call("POST", `${path}/resend`, body);
  line.warn(result.warnings);
  return { webhook_id: path.split("/").at(-1), ...result };
}

/** One result for each endpoint. An endpoint that refuses, such as a disabled one, does not stop the others. */
async function resendEvent(line: Line, id: string, body: object): Promise<Json[]> {
  const status = (line.text("status") ?? "undelivered") as StatusSelector;
  const { event, endpoints }: Traced = await openApi(line).call("GET", `/v1/events/${segment(id)}/trace`);
  const matched = endpoints.filter((one) => one.matched && one.rule !== "deleted");
  if (matched.length === 0) {
    throw nothingToResend(id, "no endpoint receives it", `See why: pylota-webhooks events trace ${event.id}`);
  }
  const targets = matched.filter(({ state }) => state !== "succeeded" || !isUndelivered(SELECTORS[status]));
  if (targets.length === 0 && !line.has("wait")) {
    throw nothingToResend(
      id,
      "every endpoint has received it",
      "To send it again, add --status all or --endpoint ID.",
    );
  }
  const results: Json[] = [];
  for (const { webhook_id } of targets) {
    try {
      results.push(
        await resendTo(line, `/v1/webhooks/${webhook_id}`, { ...body, status, event_ids: [event.id] }),
      );
    } catch (error) {
      if (!(error instanceof Refused) || targets.length === 1) throw error;
      results.push({
        webhook_id,
        count: 0,
        error: { code: error.code, message: error.message, fix: error.fix },
      });
    }
  }
  return results;
}

function describe({ error, count, by_status, exact, held }: Json, isDryRun: boolean): string {
  if (error) return `${error.message} ${error.fix}`;
  if (count === 0 && exact) return "nothing to resend";
  const parts = Object.entries<number>(by_status).flatMap(([status, n]) => n > 0 ? `${n} ${status}` : []);
  const events = `${exact ? "" : "at least "}${count} ${count === 1 ? "event" : "events"}`;
  return `${isDryRun ? "would resend" : "resending"} ${events}${
    parts.length > 0 ? ` (${parts.join(", ")})` : ""
  }` +
    (held ? ". Nothing is sent while the endpoint is paused or its partner is suspended." : "");
}
