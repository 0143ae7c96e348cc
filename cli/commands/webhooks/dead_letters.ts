/** `pylota-webhooks dlq …`: jobs that the service failed to process. */
import { openApi, segment } from "../../api.ts";
import { type Command, table } from "../../command.ts";
import { confirmLoss } from "../../service_target.ts";
import { LIMIT, limitOf } from "./common.ts";
import { onOneLine } from "../../../clients/cli/text.js";

export const deadLetterCommands: Command[] = [
  {
    name: "dlq list",
    kind: "api",
    summary: "list jobs that our side failed to process again and again, and damaged rows",
    options: { limit: LIMIT },
    examples: ["pylota-webhooks dlq list"],
    async run(line) {
      const data = await openApi(line).list("/v1/platform/dlq", {}, limitOf(line));
      const jobs = data.filter(({ row }) => !row), damaged = data.filter(({ row }) => row);
      const rows = jobs.map((
        item,
      ) => [item.id, item.kind, item.webhook_id, item.events, item.error, item.created_at]);
      const parts = damaged.map(({ id, error, row, created_at }) =>
        `${id}  ${error}  ${created_at}\n  ${onOneLine(row.key)}\n  ${row.advice}`
      );
      if (parts.length > 0) {
        parts.push(
          "dlq redrive ID clears a report. dlq discard ID also deletes or rebuilds a row that is still damaged.",
        );
      }
      if (jobs.length > 0 || parts.length === 0) {
        parts.unshift(table(rows, ["ID", "KIND", "WEBHOOK", "EVENTS", "ERROR", "SINCE"]));
      }
      line.answer({ data }, parts.join("\n\n"));
    },
  },
  {
    name: "dlq redrive",
    kind: "api",
    summary: "queue a dead letter's job again, or clear a damaged row's report; for an endpoint, see resend",
    note:
      "If dlq list names an endpoint, resend queues all its dead letters again, with its other undelivered events:\n" +
      "  pylota-webhooks resend --endpoint whk_01K…\n" +
      "You need this command for a dead letter without an endpoint, and for a damaged row.",
    args: ["DEAD_LETTER_ID"],
    options: {},
    examples: ["pylota-webhooks dlq redrive dlq_01K…"],
    async run(line) {
      const item = await openApi(line).call("POST", `/v1/platform/dlq/${segment(line.args[0]!)}/redrive`);
      line.answer(item, `${item.id} is ${item.row ? "cleared" : "in line again"}`);
    },
  },
  {
    name: "dlq discard",
    kind: "api",
    summary: "delete or rebuild a damaged row, and clear its report",
    args: ["DEAD_LETTER_ID"],
    options: {},
    examples: ["pylota-webhooks dlq discard dlq_000… --yes"],
    async run(line) {
      await confirmLoss(line, "the content of a discarded row cannot be restored");
      const item = await openApi(line).call("POST", `/v1/platform/dlq/${segment(line.args[0]!)}/discard`);
      line.answer(item, `${item.id} is discarded`);
    },
  },
];
