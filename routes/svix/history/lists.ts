/** The query of a list of messages or attempts, and its pages in Svix's form. */
import * as z from "zod";
import type { EventFilter } from "../../../actors/delivery/history/list_events.ts";
import type { Page as ScannedPage, PageRequest } from "../../../actors/delivery/history/page.ts";
import { PREFIX } from "../../../lib/ids.ts";
import { svixIdOf, ulidOfSvixId } from "../../../lib/svix/ids.ts";
import { instant } from "../../server/schemas.ts";
import { unsupported } from "../dialect/inputs.ts";
import { type Page, pageQuery, unknownIterator } from "../dialect/pages.ts";
import { queryFlag, queryList } from "../dialect/schemas.ts";
import { channelFilter } from "./channel_filter.ts";

const oneOf = (numbers: readonly number[]): z.ZodType<number | undefined, string | undefined> =>
  z.string()
    .refine((text) => numbers.map(String).includes(text), `must be one of: ${numbers.join(", ")}`)
    .transform(Number).optional();

export const historyQuery = {
  limit: pageQuery.limit,
  iterator: pageQuery.iterator,
  channel: channelFilter.optional(),
  tag: unsupported("tags are not stored, so filter by channel or event_types"),
  event_types: queryList,
  before: instant.optional(),
  after: instant.optional(),
  with_content: queryFlag(true),
};
export type HistoryQuery = z.output<z.ZodObject<typeof historyQuery>>;

export const statusQuery = { status: oneOf([0, 1, 2, 3, 4]), expanded_statuses: queryFlag(false) };
export const statusCodeClass = oneOf([0, 100, 200, 300, 400, 500]);

export const filterOf = ({ event_types, channel, after, before }: HistoryQuery): EventFilter => ({
  types: event_types?.length ? new Set(event_types) : undefined,
  channel,
  since: after,
  until: before,
});

/** What the engine's position has in front of its ULID, and what our own id has. */
const KINDS = {
  msg: { position: "", own: `${PREFIX.event}_` },
  atmpt: { position: `${PREFIX.delivery}_`, own: `${PREFIX.delivery}_` },
} as const;
type Kind = keyof typeof KINDS;

/** An event's key or an attempt's id, from an id in either form. Null for any other text. */
export function positionOf(kind: Kind, id: string): string | null {
  const { position, own } = KINDS[kind];
  const ulid = ulidOfSvixId(kind, id.startsWith(own) ? `${kind}_0${id.slice(own.length)}` : id);
  return ulid === null ? null : position + ulid;
}

export interface ListRequest extends PageRequest {
  /**
   * The list began next to `after`, so the rest is newer. `iterator` then leads there, and a loop until `done` misses
   * nothing. That iterator is an id with `_1` in place of `_0`, which keeps the form that SDKs check.
   */
  beganAtAfter?: boolean;
}

/** @throws ApiError 400 for an iterator of another form */
export function requestOf(kind: Kind, { limit, iterator, before, after }: HistoryQuery): ListRequest {
  const beganAtAfter = iterator?.startsWith(`${kind}_1`) ?? (after !== undefined && before === undefined);
  if (iterator === undefined) return { limit, reverse: !beganAtAfter, beganAtAfter };
  const start = positionOf(kind, beganAtAfter ? iterator.replace("_1", "_0") : iterator.replace(/^-/, ""));
  if (start === null) throw unknownIterator();
  return { limit, start, reverse: !beganAtAfter && !iterator.startsWith("-"), beganAtAfter };
}

/**
 * The page, newest first. An empty one that is not done has the iterators of the place where the scan stopped.
 * @param shown the page's first items, in its order. If they are fewer than it has, the list goes on behind them.
 */
export function showPage<Item, Shown>(
  kind: Kind,
  { reverse, start, beganAtAfter }: ListRequest,
  page: ScannedPage<Item>,
  positionOfItem: (item: Item) => string,
  shown: Shown[],
): Page<Shown> {
  const positions = page.items.slice(0, shown.length).map(positionOfItem);
  const done = page.done && shown.length === page.items.length;
  if (!done && positions.length === 0) positions.push(page.scannedTo!);
  const [first, last] = reverse ? [positions[0], positions.at(-1)] : [positions.at(-1), positions[0]];
  const leadsToNewer = beganAtAfter && (!done || start !== undefined);
  return {
    data: reverse ? shown : shown.toReversed(),
    iterator: last === undefined
      ? null
      : leadsToNewer
      ? svixIdOf(kind, first!).replace("_0", "_1")
      : svixIdOf(kind, last),
    prevIterator: first === undefined ? null : `-${svixIdOf(kind, first)}`,
    done,
  };
}
