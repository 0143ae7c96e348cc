/** `cancel`: ends the waiting deliveries of named events, or those of an endpoint. It selects them as `resend` does. */
import { parseId } from "../../../lib/ids.ts";
import type { Traced } from "../../../routes/api/events/trace.ts";
import { isoOf, type Json, openApi, segment } from "../../api.ts";
import { type Command, CommandLineError, type Line, Refused } from "../../command.ts";
import { confirmLoss } from "../../service_target.ts";
import { endpointPath, IN_SCOPE } from "../webhooks/common.ts";

export const cancelCommand: Command = {
  name: "cancel",
  kind: "api",
  summary: "cancel the waiting deliveries of events, or of an endpoint",
  args: ["[EVENT_ID]..."],
  options: {
    endpoint: { value: "ENDPOINT", about: "at this endpoint (default: wherever EVENT_ID waits)" },
    ...IN_SCOPE,
    since: { value: "TIME", about: "events from this time on, or this age (2h)" },
    until: { value: "TIME", about: "events before this time" },
    types: { value: "A,B", about: "only these event types, such as order.*" },
    "dry-run": { about: "only count, and cancel nothing" },
    "count-limit": { value: "N", about: "how many deliveries --dry-run examines (default all)" },
  },
  examples: [
    "pylota-webhooks cancel evt_01K…",
    "pylota-webhooks cancel --endpoint whk_01K… --types order.imported --since 2h --dry-run",
  ],
  async run(line: Line): Promise<number> {
    const dry_run = line.has("dry-run"), count_limit = line.whole("count-limit", 1, 999_999_999);
    if (count_limit !== undefined && !dry_run) throw new CommandLineError("--count-limit needs --dry-run");
    const since = isoOf(line.time("since")), until = isoOf(line.time("until"));
    const body = { since, until, types: line.list("types"), dry_run, count_limit }, data: Json[] = [];
    const targets = await targetsOf(line), isNamed = line.args.length > 0;
    if (!isNamed && !dry_run) {
      await confirmLoss(
        line,
        "every waiting delivery that matches is cancelled (--dry-run counts them)",
        line.text("endpoint"),
      );
    }
    for (const [path, event_ids] of targets) {
      const result = await openApi(line).call("POST", `${path}/cancellations`, { ...body, event_ids });
      line.warn(result.warnings);
      data.push({ webhook_id: path.split("/").at(-1), ...result });
    }
    const sumOf = (field: string): number => data.reduce((sum, one) => sum + one[field], 0);
    const count = sumOf("count"), under_way = sumOf("under_way");
    if (isNamed && count + under_way === 0 && data.every(({ exact }) => exact !== false)) {
      throw new Refused(
        "nothing_to_cancel",
        `Cannot cancel ${line.args.join(", ")}: no waiting delivery matches.`,
        `See why: pylota-webhooks events trace ${line.args[0]}`,
      );
    }
    line.answer({ count, under_way, dry_run, data }, data.map((one) => describe(one, dry_run)).join("\n"));
    return isNamed && under_way > 0 && !dry_run ? 1 : 0;
  },
};

/** By the path of each endpoint, the events to cancel there. Undefined: all that the options select. */
async function targetsOf(line: Line): Promise<Map<string, readonly string[] | undefined>> {
  const { args } = line, endpoint = line.text("endpoint"), targets = new Map<string, string[]>();
  const mistaken = args.find((id) => parseId("endpoint", id) !== null);
  if (mistaken) throw new CommandLineError(`EVENT_ID is the id of an endpoint; write --endpoint ${mistaken}`);
  if (endpoint !== undefined) {
    return new Map([[await endpointPath(line, endpoint), args.length > 0 ? args : undefined]]);
  }
  if (args.length === 0) throw new CommandLineError("give EVENT_ID, --endpoint, or both");
  if (line.text("tenant") !== undefined) throw new CommandLineError("--tenant needs --endpoint");
  for (const id of args) {
    const { event, endpoints }: Traced = await openApi(line).call("GET", `/v1/events/${segment(id)}/trace`);
    for (const { webhook_id, rule, next, status } of endpoints) {
      if (rule === "deleted" || next === null && status !== "waiting" && status !== "retrying") continue;
      const path = `/v1/webhooks/${webhook_id}`;
      targets.set(path, [...targets.get(path) ?? [], event.id]);
    }
  }
  return targets;
}

function describe({ webhook_id, count, under_way, exact }: Json, isDryRun: boolean): string {
  const verb = `${isDryRun ? "would cancel" : "cancelled"}${exact === false ? " at least" : ""}`;
  return `${webhook_id}: ${verb} ${count} ${count === 1 ? "delivery" : "deliveries"}` +
    (under_way > 0 ? `; ${under_way} under way may still arrive, but will not be retried` : "");
}
