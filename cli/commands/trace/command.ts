/** `events trace`: what became of an event at each endpoint, with the receivers' responses. */
import { onOneLine } from "../../../clients/cli/text.js";
import { rateWords } from "../../../lib/text/rate_words.ts";
import { type Api, type Json, openApi, segment } from "../../api.ts";
import { type Command, Refused } from "../../command.ts";
import { findRejections, rejectionLine } from "../rejections.ts";
import { addResponse, attemptLines } from "./attempts.ts";

export const traceCommand: Command = {
  name: "events trace",
  kind: "api",
  summary: "explain an event: who receives it and why not, its attempts, what comes next",
  args: ["EVENT_ID"],
  options: {
    "all-responses": {
      about: "print every attempt's response (default: the latest, and the latest failure's)",
    },
  },
  examples: ["pylota-webhooks events trace evt_01K…"],
  async run(line) {
    const api = openApi(line), trace = await readTrace(api, line.args[0]!);
    for (const { attempts } of trace.endpoints as { attempts: Json[] }[]) {
      const failure = attempts.findLast(({ error, http_status }) => error !== null && http_status !== null);
      const wanted = new Set(line.has("all-responses") ? attempts : [attempts.at(-1), failure]);
      for (const attempt of wanted) {
        if (attempt === undefined) continue;
        await addResponse(api, attempt);
        wanted.add(attempts.find(({ id }) => id === attempt.response_missing?.stored?.id));
      }
    }
    line.answer(trace, traceText(trace));
  },
};

/** @throws Refused, with the cause if the event is missing because it was rejected */
async function readTrace(api: Api, id: string): Promise<Json> {
  try {
    return await api.call("GET", `/v1/events/${segment(id)}/trace`);
  } catch (error) {
    if (!(error instanceof Refused) || error.code !== "event_not_found") throw error;
    const rejection = (await findRejections(api, id)).find(({ event_id }) => event_id === id);
    if (rejection === undefined) throw error;
    const message = `Cannot find this event: it was rejected at ${rejectionLine(rejection)}`;
    throw new Refused(error.code, message, "Correct that cause, and have the event sent again.");
  }
}

function traceText({ event, endpoints }: Json): string {
  const lines = [`${event.id} ${event.type}, ${event.occurred_at}${event.erased ? ", payload erased" : ""}`];
  if (event.event_id !== null) lines.push(`its producer calls it ${event.event_id}`);
  if (event.owner_id) lines.push(`its owner: ${event.owner_id}`);
  if (event.channels) lines.push(`its channels: ${event.channels.join(", ")}`);
  if (event.priority === "low") lines.push("its priority: low");
  for (const [name, value] of Object.entries(event.headers ?? {})) lines.push(`its header ${name}: ${value}`);
  if (event.versions) lines.push(`its older forms: ${event.versions.join(", ")}`);
  for (const endpoint of endpoints) {
    const detail = endpoint.rule === "channels" ? "(the event has none of the endpoint's)" : endpoint.clause;
    const why = endpoint.rule === null ? "" : `: ${endpoint.rule} ${detail ?? ""}`.trimEnd();
    // A retry keeps its state while its endpoint is disabled, but is not sent.
    const state = endpoint.status === "failed" && endpoint.state !== "dead" ? "failed" : endpoint.state;
    lines.push(`${endpoint.webhook_id} (${endpoint.scope}) ${state}${why}`);
    if (endpoint.payload_version) lines.push(`  payload version: ${endpoint.payload_version}`);
    const { missing_form: missing } = endpoint;
    if (missing) {
      lines.push(`  the sender's fault: no form for ${missing.version}, and ${onOneLine(missing.error)}`);
    }
    lines.push(...endpoint.attempts.flatMap(attemptLines));
    const explanation = endpoint.attempts.at(-1)?.explanation;
    if (explanation) lines.push(`  ${explanation}`);
    if (endpoint.code_error) lines.push(`  its transformation fails: ${onOneLine(endpoint.code_error)}`);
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
