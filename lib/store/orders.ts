/**
 * What appends and deliveries share of ordered endpoints: which there are, and how an owner's line at one begins.
 *
 *   ["ordering"]                    true                          some endpoint was given an order at some time
 *   ["orders", "ten_1"]             { whk_1: 1 }                  the ordered endpoints of a scope, each with its order
 *   ["line", "whk_1", 1, "3q2…"]    { from: 8, seen: 7, turn: 0 }  a new line: the owner's events from 8 on are in order
 *
 * A line begins in a commit that writes the owner's counter. Sequences have no holes, except those that a row records. So whoever
 * fans out n + 1 knows from the line that n exists, though another instance has appended it (Q1).
 */
import { hash } from "node:crypto";
import type { EndpointId } from "../ids.ts";
import { makeLru } from "../lru.ts";
import { getAll, type Kv, setRow, type Write } from "./kv.ts";
import type { EndpointRow } from "./rows/endpoints.ts";
import { type LineRef, orderKeys, type OrdersRow } from "./rows/order.ts";
import type { OwnerRef } from "./rows/owners.ts";
import type { TenantRow } from "./rows/tenants.ts";

/** The number of the order that an endpoint keeps now. Null: none. */
export const orderOf = (row: EndpointRow): number | null =>
  row.ordering && row.deleted_at === null ? row.order! : null;

/** 132 bits. */
const NAME_CHARS = 22;
const MAX_NAMES = 10_000;
/** The last ones that were made. A hash for each event would be 3 % of its cost. */
const names = makeLru<string, string>(MAX_NAMES);

/** What lines call an owner. Its own key may be long, and job rows hold no text of an application (P1). */
export function ownerName({ kind, tenant, id }: OwnerRef): string {
  const owner = `${kind} ${tenant} ${id}`;
  let name = names.get(owner);
  if (name === undefined) {
    names.set(owner, name = hash("sha256", owner, "base64url").slice(0, NAME_CHARS));
  }
  return name;
}

/** The ordered endpoints that see a tenant: its own, its partner's and the platform's. Null: none. */
export async function ordersOf(kv: Kv, { id, partner_id }: TenantRow): Promise<OrdersRow | null> {
  const scopes = [id, "platform" as const, ...partner_id === null ? [] : [partner_id]];
  const rows = await getAll(kv, scopes.map(orderKeys.orders));
  const orders: OrdersRow = Object.assign({}, ...rows.map(({ value }) => value));
  return Object.keys(orders).length === 0 ? null : orders;
}

/** A line that begins behind the owner's event `seq`. */
export function newLine(line: LineRef, seq: number): Write {
  return setRow(orderKeys.line(line), { from: seq + 1, seen: seq, turn: 0 });
}

/**
 * The lines that an owner lacks, for its next commit. That needs no check of them.
 * @param meta its counter, which was read before and which the commit checks
 */
export async function newLines(
  kv: Kv,
  orders: OrdersRow,
  of: OwnerRef,
  meta: { seq: number; versionstamp: string | null },
): Promise<Write[]> {
  const owner = ownerName(of);
  const lines = Object.entries(orders).map(([id, order]) => ({ endpoint: id as EndpointId, order, owner }));
  const found = meta.versionstamp === null ? [] : await getAll(kv, lines.map(orderKeys.line));
  return lines.filter((_, i) => !found[i]?.value).map((line) => newLine(line, meta.seq));
}
