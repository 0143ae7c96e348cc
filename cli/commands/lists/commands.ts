/** `pylota-webhooks endpoints deliveries`, `endpoints failures` and `audit list`: lists that can be exported. */
import { actorText } from "../../../actors/audit/actor_text.ts";
import type { FieldChange } from "../../../lib/store/rows/audit.ts";
import { cleanLine } from "../../../lib/text/text.ts";
import { type Json, openApi } from "../../api.ts";
import { type Command, type Line, table } from "../../command.ts";
import { endpointToRead, IN_TENANT, TENANT } from "../webhooks/common.ts";
import {
  DEFAULT_LIMIT,
  formatOf,
  limitOf,
  LIST_OPTIONS,
  type Query,
  rangeOf,
  writeExport,
} from "./export.ts";
import { ATTEMPT_STATUSES } from "../../../lib/events/statuses.ts";

const ATTEMPT_OPTIONS = {
  type: { value: "TYPE", about: "of events of this type" },
  "event-id": { value: "ID", about: "of this event, by its producer's id or its webhook-id" },
  ...LIST_OPTIONS,
};

const attemptQuery = (line: Line): Query => ({
  event_type: line.text("type"),
  event_id: line.text("event-id"),
  ...rangeOf(line, "after", "before"),
});

const attemptCells = (attempt: Json): unknown[] => [
  attempt.created_at,
  attempt.event_id,
  attempt.event_type,
  attempt.owner_id,
  attempt.attempt,
  attempt.status,
  attempt.http_status ?? attempt.cause ?? attempt.error,
];

/** `--json` has the rest. */
const MAX_CHANGES_CHARS = 240;

/** `paused: false → true` */
function changeText({ field, old, new: next }: FieldChange): string {
  const [from, to] = [old, next].map((value) => JSON.stringify(value));
  return `${field}: ${from === to ? "changed" : old === null ? to : `${from} → ${to}`}`;
}

export const listCommands: Command[] = [
  {
    name: "endpoints deliveries",
    kind: "api",
    summary: "list or export an endpoint's attempts, newest first",
    args: ["ENDPOINT"],
    options: {
      ...IN_TENANT,
      status: { value: "STATUS", about: "only those with this status", choices: ATTEMPT_STATUSES },
      ...ATTEMPT_OPTIONS,
    },
    examples: [
      "pylota-webhooks endpoints deliveries whk_01K… --status failed --since 2h",
      "pylota-webhooks endpoints deliveries whk_01K… --format csv > deliveries.csv",
    ],
    async run(line) {
      const format = formatOf(line), query = { ...attemptQuery(line), status: line.text("status") };
      const path = `${await endpointToRead(line)}/deliveries`;
      if (format !== undefined) return await writeExport(line, `${path}/export`, query, format);
      const data = await openApi(line).list(path, query, limitOf(line) ?? DEFAULT_LIMIT);
      const head = ["TIME", "EVENT", "TYPE", "OWNER", "ATTEMPT", "STATUS", "RESPONSE"];
      line.answer({ data }, table(data.map(attemptCells), head));
    },
  },
  {
    name: "endpoints failures",
    kind: "api",
    summary: "export the failed attempts of all endpoints, as CSV by default",
    options: {
      tenant: TENANT,
      ...ATTEMPT_OPTIONS,
      limit: { value: "N", about: "at most this many (default all)" },
    },
    examples: ["pylota-webhooks endpoints failures --tenant customer_42 --since 1d > failures.csv"],
    run(line) {
      const query = { ...attemptQuery(line), tenant_id: line.text("tenant") };
      const format = formatOf(line) ?? (line.json ? "jsonl" : "csv");
      return writeExport(line, "/v1/export/failed-attempts", query, format);
    },
  },
  {
    name: "audit list",
    kind: "api",
    summary: "list or export the audit log, newest first",
    options: {
      tenant: TENANT,
      action: { value: "ACTION", about: "only this action, such as webhook.created" },
      actor: { value: "WHO", about: "only this person, key or portal user: an id, address or name" },
      endpoint: { value: "ID", about: "only this endpoint" },
      ...LIST_OPTIONS,
    },
    examples: [
      "pylota-webhooks audit list --since 7d",
      "pylota-webhooks audit list --format csv > audit.csv",
    ],
    async run(line) {
      const format = formatOf(line);
      const query = {
        tenant_id: line.text("tenant"),
        action: line.text("action"),
        actor: line.text("actor"),
        webhook_id: line.text("endpoint"),
        ...rangeOf(line),
      };
      if (format !== undefined) return await writeExport(line, "/v1/export/audit-events", query, format);
      const data = await openApi(line).list("/v1/audit-events", query, limitOf(line) ?? DEFAULT_LIMIT);
      const rows = data.map((
        entry,
      ) => [
        entry.at,
        entry.action,
        entry.subject,
        entry.key_id,
        entry.tenant_id,
        actorText(entry.actor),
        cleanLine(entry.changes.map(changeText).join(", "), MAX_CHANGES_CHARS),
      ]);
      line.answer({ data }, table(rows, ["TIME", "ACTION", "SUBJECT", "KEY", "TENANT", "ACTOR", "CHANGED"]));
    },
  },
];
