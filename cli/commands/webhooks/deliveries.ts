/** `pylota-webhooks endpoints test`, `retry`, `replay` and `skip`: deliveries to one endpoint. */
import { realNow } from "../../../lib/runtime/ports.ts";
import { isoOf, type Json, nullIfRefused, openApi } from "../../api.ts";
import { type Command, CommandLineError, type Line } from "../../command.ts";
import { endpointPath, IN_SCOPE } from "./common.ts";
import { resendSince } from "../../option_warnings.ts";
import { bodyWithData, readData } from "../../files/event_data.ts";
import { resultLine } from "../trace/attempts.ts";
import { UNSIGNED_TEST } from "../../../lib/sources/handler_advice.ts";
import { ATTEMPT_STATUSES } from "../../../lib/events/statuses.ts";

/** A successful test says nothing about other types. */
function noteFailingTypes(line: Line, webhook: Json, tested: string | undefined): void {
  const types = webhook?.failing_types?.flatMap(({ type }: Json) => type === tested ? [] : type) ?? [];
  if (types.length > 0) {
    line.notice(
      `warning: events of ${types.join(", ")} fail at this endpoint. Test with --type ${types[0]}.`,
    );
  } else if (tested === undefined && webhook?.consecutive_failures > 0) {
    line.notice("warning: the latest real event failed at this endpoint. Test its type with --type.");
  }
}

export const deliveryCommands: Command[] = [
  {
    name: "endpoints test",
    kind: "api",
    summary: "send one test event now; exit 1 when it does not succeed",
    args: ["ENDPOINT"],
    options: {
      ...IN_SCOPE,
      type: {
        value: "TYPE",
        about: "an event of this type, with its example as data (default webhook.test)",
      },
      data: { value: "DATA", about: "this data instead: JSON, @FILE, or - for standard input" },
      file: { value: "FILE", about: "read DATA from this file" },
      "payload-version": { value: "NAME", about: "in this payload version (default: the endpoint's)" },
    },
    examples: [
      "pylota-webhooks endpoints test whk_01K…",
      `pylota-webhooks endpoints test whk_01K… --type invoice.paid --data '{"invoice_id":"1001"}'`,
    ],
    async run(line) {
      const type = line.text("type"),
        data = await readData(line, line.text("data")),
        path = await endpointPath(line);
      const fields = { type, payload_version: line.text("payload-version") };
      const body = data === undefined ? fields : bodyWithData(fields, data);
      const attempt = await openApi(line).call("POST", `${path}/test`, body);
      if (attempt.status === "skipped") {
        line.answer(attempt, `skipped by the code: nothing was sent (${attempt.event_id})`);
        return 0;
      }
      const what = attempt.cause
        ? `${attempt.error} (${attempt.cause})`
        : attempt.error ?? `status ${attempt.http_status}`;
      line.answer(
        attempt,
        `${attempt.status}: ${what} after ${attempt.duration_ms} ms (${attempt.event_id})` +
          (attempt.explanation ? `\n${attempt.explanation}` : "") +
          (attempt.throttled_until
            ? `\nOnly tests are sent until ${attempt.throttled_until}, because the receiver asked to wait.`
            : "") +
          (attempt.answer ? `\n${attempt.answer}` : ""),
      );
      if (!line.json) {
        line.notice(resultLine(attempt.http_status, attempt.url));
        const webhook = await openApi(line).call("GET", path).catch(nullIfRefused);
        if (webhook?.source) {
          if (!attempt.explanation?.includes(UNSIGNED_TEST)) line.notice(UNSIGNED_TEST);
          line.notice("To try the handler, resend a real event.");
        } else if (attempt.status === "succeeded") noteFailingTypes(line, webhook, type);
      }
      return attempt.status === "succeeded" ? 0 : 1;
    },
  },
  {
    name: "endpoints verify",
    kind: "api",
    summary: "send a verification challenge now; exit 1 when the receiver does not pass",
    args: ["ENDPOINT"],
    options: IN_SCOPE,
    examples: ["pylota-webhooks endpoints verify whk_01K…"],
    async run(line) {
      const result = await openApi(line).call("POST", `${await endpointPath(line)}/verify`),
        { passed, failure } = result;
      line.answer(result, passed ? "passed" : `failed: ${failure.error}\n${failure.explanation}`);
      return passed ? 0 : 1;
    },
  },
  {
    name: "endpoints retry",
    kind: "api",
    summary: "retry everything that waits in backoff now, using no scheduled attempt; resend does this too",
    note:
      "You rarely need this command. resend also sends the events that have failed, and can wait for the result:\n" +
      "  pylota-webhooks resend --endpoint whk_01K… --wait",
    args: ["ENDPOINT"],
    options: IN_SCOPE,
    examples: ["pylota-webhooks endpoints retry whk_01K…"],
    async run(line) {
      const answer = await openApi(line).call("POST", `${await endpointPath(line)}/retry-now`);
      line.answer(
        answer,
        `retrying ${answer.count} (counted at ${answer.counted_at}); pylota-webhooks endpoints show ${answer.webhook_id} shows the progress`,
      );
    },
  },
  {
    name: "endpoints replay",
    kind: "api",
    summary: "deliver events again, by ids or by a window of their time; resend does this too",
    note:
      "You rarely need this command. resend also sends delivered events again, and can count first or wait:\n" +
      "  pylota-webhooks resend evt_01K… --endpoint whk_01K… --wait\n" +
      "  pylota-webhooks resend --endpoint whk_01K… --since 2h --status all --dry-run",
    args: ["ENDPOINT"],
    options: {
      ...IN_SCOPE,
      event: { value: "ID", about: "the event of this id, on the wire or its producer's", many: true },
      since: { value: "TIME", about: "from this time on, or this age (2h)" },
      until: { value: "TIME", about: "before this time (default now)" },
      status: { value: "STATUS", about: "only those in this state", choices: ATTEMPT_STATUSES },
    },
    examples: [
      "pylota-webhooks endpoints replay whk_01K… --event evt_01K…",
      "pylota-webhooks endpoints replay whk_01K… --since 2h --status dead",
    ],
    async run(line) {
      const event_ids = line.all("event"), since = resendSince(line);
      if (event_ids.length > 0 === (since !== undefined)) {
        throw new CommandLineError("give --event or --since, one of them");
      }
      const selector = ["until", "status"].find((name) => name in line.values);
      if (event_ids.length > 0 && selector) throw new CommandLineError(`--${selector} needs --since`);
      const body = event_ids.length > 0 ? { event_ids } : {
        since: isoOf(since),
        until: isoOf(line.time("until") ?? realNow()),
        status: line.text("status"),
      };
      const answer = await openApi(line).call("POST", `${await endpointPath(line)}/replay`, body);
      line.warn(answer.warnings);
      line.answer(answer, `${answer.queued} queued`);
    },
  },
  {
    name: "endpoints skip",
    kind: "api",
    summary: "skip one event at an ordered endpoint, which unblocks its owner",
    args: ["ENDPOINT", "EVENT_ID"],
    options: IN_SCOPE,
    examples: ["pylota-webhooks endpoints skip whk_01K… evt_01K…"],
    async run(line) {
      const event = await openApi(line).call("POST", `${await endpointPath(line)}/skip`, {
        event_id: line.args[1],
      });
      line.answer(
        event,
        event.skipped
          ? `${event.id} is skipped; a replay can still send it`
          : `${event.id} holds up nothing there`,
      );
    },
  },
];
