/** An endpoint's order begins and ends with a change of the endpoint. Its scope's `orders` row tells appends of it (`lib/store/orders.ts`). */
import { invalidState } from "../../../lib/errors.ts";
import { setRow } from "../../../lib/store/kv.ts";
import { type EndpointRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { orderKeys } from "../../../lib/store/rows/order.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { scopeName } from "../../../lib/store/rows/tenants.ts";
import { orderOf } from "../../../lib/store/orders.ts";
import type { Commit } from "./settings/setting.ts";

/** The row with the number of its order. @throws ApiError 409 beside a recovery */
export async function withOrder(
  row: EndpointRow,
  { d, old, checks, writes }: Pick<Commit, "d" | "old" | "checks" | "writes">,
): Promise<EndpointRow> {
  if (row.ordering && !old?.ordering) {
    if (
      (await Array.fromAsync(d.kv.list({ prefix: recoveryKeys.runningOf(row.id) }, { limit: 1 }))).length > 0
    ) {
      throw invalidState(
        "Cannot turn on ordering now: a resend (recovery) runs at this endpoint, and new events would overtake it.",
        "Pause the resend, and resume it once ordering is on.",
      );
    }
    row = { ...row, order: (row.order ?? 0) + 1 };
  }
  const order = orderOf(row);
  if (order === (old ? orderOf(old) : null)) return row;
  const { key, value, versionstamp } = await d.kv.get(
    orderKeys.orders(scopeName(scopeOfEndpoint(row))),
  );
  const { [row.id]: _, ...others } = value ?? {};
  checks.push({ key, versionstamp });
  writes.push(
    setRow(key, order === null ? others : { ...others, [row.id]: order }),
    setRow(orderKeys.ordering(), true),
  );
  return row;
}
