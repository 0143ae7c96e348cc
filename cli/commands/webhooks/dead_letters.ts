/** `pylota-webhooks dlq …`: jobs that the service failed to process. */
import { openApi, segment } from "../../api.ts";
import { type Command, table } from "../../command.ts";
import { LIMIT, limitOf } from "./common.ts";

export const deadLetterCommands: Command[] = [
  {
    name: "dlq list",
    kind: "api",
    summary: "list jobs that our side failed to process again and again",
    options: { limit: LIMIT },
    examples: ["pylota-webhooks dlq list"],
    async run(line) {
      const data = await openApi(line).list("/v1/platform/dlq", {}, limitOf(line));
      const rows = data.map((
        item,
      ) => [item.id, item.kind, item.webhook_id, item.events, item.error, item.created_at]);
      line.answer({ data }, table(rows, ["ID", "KIND", "WEBHOOK", "EVENTS", "ERROR", "SINCE"]));
    },
  },
  {
    name: "dlq redrive",
    kind: "api",
    summary: "put a dead letter's job back in line",
    args: ["DEAD_LETTER_ID"],
    options: {},
    examples: ["pylota-webhooks dlq redrive dlq_01K…"],
    async run(line) {
      const item = await openApi(line).call("POST", `/v1/platform/dlq/${segment(line.args[0]!)}/redrive`);
      line.answer(item, `${item.id} is in line again`);
    },
  },
];
