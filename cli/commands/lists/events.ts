/** `pylota-webhooks events list` and `pylota-webhooks events search`. */
import { isatty } from "node:tty";
import { STATUS_FILTERS } from "../../../lib/events/statuses.ts";
import { adviceFor } from "../../../lib/search/search_advice.ts";
import type { FoundEvent, SearchPage } from "../../../routes/api/search/schemas.ts";
import { LIST_LIMIT_MAX } from "../../../lib/limits.ts";
import { type Json, openApi, searchOf, segment } from "../../api.ts";
import { type Command, CommandLineError, type Line, type Option, table } from "../../command.ts";
import {
  DEFAULT_LIMIT,
  formatOf,
  limitOf,
  LIST_OPTIONS,
  type Query,
  rangeOf,
  writeExport,
} from "./export.ts";

const SEARCH_FILTERS: Record<string, Option> = {
  tenant: { value: "ID", about: "whose events, by your id or ten_… (default: all that your key reaches)" },
  type: { value: "TYPE", about: "of this type" },
  channel: { value: "NAME", about: "with this channel" },
  owner: { value: "ID", about: "of this owner" },
  identity: { value: "IDN", about: "of this identity" },
};
export const FILTERS: Record<string, Option> = {
  ...SEARCH_FILTERS,
  "event-id": { value: "ID", about: "with this id, its producer's or the one on the wire (needs --tenant)" },
};
const BY_STATUS: Record<string, Option> = {
  "delivery-status": { value: "STATUS", about: "with this delivery status", choices: STATUS_FILTERS },
};
const PAYLOAD: Option = { about: "with --format: add each event's envelope" };

const filtersOf = (line: Line): Query => ({
  type: line.text("type"),
  channel: line.text("channel"),
  owner_id: line.text("owner"),
  identity_id: line.id("identity", "identity"),
  delivery_status: line.text("delivery-status"),
});

/** For the list of one tenant. Only that filters by `event_id`. */
export const eventQuery = (line: Line): { path: string; query: Query } => ({
  path: `/v1/tenants/${segment(line.need("tenant"))}/events`,
  query: { ...filtersOf(line), event_id: line.text("event-id") },
});

export const eventCells = (event: Json, withChannels = Boolean(event.channels)): unknown[] => [
  event.occurred_at,
  event.id,
  event.type,
  event.owner_id,
  event.sequence,
  event.event_id,
  ...withChannels ? [event.channels?.join(",")] : [],
];

function matchText({ matched }: FoundEvent): string {
  const { field, snippet } = matched!;
  return snippet === null ? field : `${field}: ${snippet.before}${snippet.match}${snippet.after}`;
}

function eventTable(line: Line, events: FoundEvent[], withDelivery = true): string {
  const more = Object.entries({
    TENANT: line.text("tenant") === undefined && ((event: FoundEvent) => event.tenant_id),
    DELIVERY: withDelivery && events.some((event) => event.delivery) &&
      ((event: FoundEvent) => event.delivery.status),
    CHANNELS: events.some((event) => event.channels) && ((event: FoundEvent) => event.channels?.join(",")),
    MATCH: events.some((event) => event.matched) && matchText,
  }).flatMap(([name, cell]) => cell === false ? [] : { name, cell });
  const head = ["OCCURRED", "ID", "TYPE", "OWNER", "SEQ", "EVENT_ID"];
  return table(
    events.map((event) => [...eventCells(event, false), ...more.map(({ cell }) => cell(event))]),
    [...head, ...more.map(({ name }) => name)],
  );
}

/** False: no `--format` was given. */
async function exported(line: Line, query: Query): Promise<boolean> {
  const format = formatOf(line), payload = line.has("payload") ? "true" : undefined;
  if (format === undefined && payload !== undefined) throw new CommandLineError("--payload needs --format");
  if (format !== undefined) await writeExport(line, "/v1/export/events", { ...query, payload }, format);
  return format !== undefined;
}

async function list(line: Line): Promise<void> {
  const range = rangeOf(line), eventId = line.text("event-id");
  if (eventId !== undefined && formatOf(line) !== undefined) {
    throw new CommandLineError("--event-id has no export; use events search ID --match id with --format");
  }
  const all = { ...filtersOf(line), ...range, tenant_id: line.text("tenant") };
  if (await exported(line, all)) return;
  const { path, query } = eventId === undefined ? { path: "/v1/events", query: all } : eventQuery(line);
  const data = await openApi(line).list(path, { ...query, ...range }, limitOf(line) ?? DEFAULT_LIMIT);
  // Scripts read one tenant's list by position, from either end, so it keeps its columns in a pipe.
  const withDelivery = line.text("tenant") === undefined || isatty(1);
  line.answer({ data }, eventTable(line, data, withDelivery));
}

const PAYLOADS_NOT_SEARCHED = "Looked up as an id. Payloads were not searched; --match text does that.";

function extentOf({ method, complete, scanned, searched_back_to: reached }: SearchPage["search"]): string {
  if (method === "id") return PAYLOADS_NOT_SEARCHED;
  const end = reached ?? "the oldest stored event";
  return `Searched ${scanned} events, back to ${end}${complete ? "." : "; older ones are not searched yet."}`;
}

async function search(line: Line): Promise<void> {
  const q = line.args.join(" "), api = openApi(line), limit = limitOf(line) ?? DEFAULT_LIMIT;
  if (q.trim() === "") throw new CommandLineError("QUERY is empty");
  const query: Query = {
    ...{ q, match: line.text("match"), tenant_id: line.text("tenant") },
    ...filtersOf(line),
    ...rangeOf(line),
  };
  const readPage = async (limit: number, cursor?: string): Promise<SearchPage> =>
    await api.call("GET", `/v1/events?${searchOf({ ...query, limit: String(limit), cursor })}`);
  if (formatOf(line) !== undefined && query.match !== "text") {
    // A file has no place to say how it was searched.
    const { search } = await readPage(1);
    if (search.method === "id") line.notice(PAYLOADS_NOT_SEARCHED);
  }
  if (await exported(line, query)) return;
  const data: FoundEvent[] = [];
  let page: SearchPage | undefined;
  do {
    if (page !== undefined && !line.json) line.notice(`${data.length} found. ${extentOf(page.search)}`);
    page = await readPage(Math.min(LIST_LIMIT_MAX, limit - data.length), page?.next_cursor ?? undefined);
    line.warn(page.warnings);
    data.push(...page.data);
  } while (page.next_cursor !== null && data.length < limit);
  line.answer({ data, search: page.search, warnings: page.warnings }, eventTable(line, data));
  if (!line.json) line.notice(extentOf(page.search));
  if (!page.search.complete) line.notice(`Only the first ${limit} are shown. Use --limit for more.`);
  const advice = data.length === 0 && page.search.method === "text" ? adviceFor(q, line.text("match")) : null;
  if (advice === null || line.json) return;
  const { reason, retry } = advice;
  line.notice(reason);
  if (retry === null) return;
  line.notice(`${retry.label}: events search ${retry.q}${retry.match === "text" ? " --match text" : ""}`);
}

export const eventListCommands: Command[] = [
  {
    name: "events list",
    kind: "api",
    summary: "list or export events with their delivery status, newest first",
    options: { ...FILTERS, ...BY_STATUS, ...LIST_OPTIONS, payload: PAYLOAD },
    examples: [
      "pylota-webhooks events list --tenant customer_42 --type order.paid --since 1h",
      "pylota-webhooks events list --since 7d --format csv > events.csv",
    ],
    run: list,
  },
  {
    name: "events search",
    kind: "api",
    summary: "find events by owner, event id, tenant id, type or payload text",
    args: ["QUERY..."],
    options: {
      ...SEARCH_FILTERS,
      ...BY_STATUS,
      match: {
        value: "HOW",
        about: "use QUERY as an id, as text, or try both",
        choices: ["auto", "id", "text"],
      },
      ...LIST_OPTIONS,
      payload: PAYLOAD,
    },
    examples: [
      "pylota-webhooks events search order-1001",
      'pylota-webhooks events search "ada@example.com" --tenant customer_42 --since 7d --format jsonl',
    ],
    run: search,
  },
];
