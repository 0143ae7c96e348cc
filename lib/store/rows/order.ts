/** Ordered delivery: which endpoints keep an order, and how far each owner's events have come at each of them. */
import * as z from "zod";
import type { EndpointId } from "../../ids.ts";
import { REPLAY_WINDOW_MS } from "../../limits.ts";
import type { Key, Prefix } from "../key.ts";
import { id, ms } from "./columns.ts";
import { deliverItem, type InLine } from "./jobs.ts";
import type { ScopeName } from "./tenants.ts";

/** The ordered endpoints of a scope, each with its `order`. */
export const ordersRow = z.record(id<EndpointId>(), z.int().positive());
export type OrdersRow = z.infer<typeof ordersRow>;

export interface LineRef extends Pick<InLine, "order" | "owner"> {
  endpoint: EndpointId;
}

/** A delivery that later ones of its line wait for. */
export const placeRow = z.object({
  /** `waits`: for those before it. `out`: a job row has it. `stopped`: it is dead or missed, and a person has to decide. */
  state: z.enum(["waits", "out", "stopped"]),
  item: deliverItem,
  /** A replay keeps off a first attempt until then. */
  not_before: ms.optional(),
});
export type PlaceRow = z.infer<typeof placeRow>;

export const lineRow = z.object({
  /** The first sequence that is in order. */
  from: z.int().positive(),
  /** The highest sequence that has left its Fanout job, and the ranges before it that have not. */
  seen: z.int().nonnegative(),
  gaps: z.array(z.tuple([z.int(), z.int()])).min(1).optional(),
  /** Its first place once more, and a sequence behind which it has none. */
  head: placeRow.optional(),
  last: z.int().positive().optional(),
  /** Counts its commits. */
  turn: z.int().nonnegative(),
  /** Its order has ended. */
  ended: z.literal(true).optional(),
});
export type LineRow = z.infer<typeof lineRow>;

/** A line needs a hole until it has seen the event after it. */
export const HOLE_KEPT_MS = REPLAY_WINDOW_MS;

export const orderKeys = {
  /** Some endpoint was given an order at some time. Until then no append asks for `orders`. */
  ordering: (): Key<true> => ["ordering"],
  orders: (whose: ScopeName): Key<OrdersRow> => ["orders", whose],
  line: (l: LineRef): Key<LineRow> => ["line", l.endpoint, l.order, l.owner],
  linesRevision: (): Key<true> => ["lines_revision"],
  linesOf: (endpoint: EndpointId): Prefix<LineRow> => ["line", endpoint],
  place: (l: LineRef, seq: number): Key<PlaceRow> => ["place", l.endpoint, l.order, l.owner, seq],
  placesOfLine: (l: LineRef): Prefix<PlaceRow> => ["place", l.endpoint, l.order, l.owner],
  placesOf: (endpoint: EndpointId): Prefix<PlaceRow> => ["place", endpoint],
  places: (): Prefix<PlaceRow> => ["place"],
  /** An owner has skipped the sequences from the value up to `last` (`live/sequence_floor.ts`). */
  hole: (owner: LineRef["owner"], last: number): Key<number> => ["sequence_hole", owner, last],
};
