/** What the buttons on an endpoint's page do: each runs the API's own row and leads to the next page. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import type { Endpoint } from "../../reach.ts";
import { type ConsoleContext, redirect, type View, type Visitor } from "../../table.ts";

/** Whether resending, testing, pausing and enabling are offered. The API's rows check again what the key may do. */
export const mayOperate = ({ key }: Visitor, { row }: Pick<Endpoint, "row">): boolean =>
  holds(key, "webhooks:operate") && key.level !== "identity" && row.deleted_at === null;

/** Only a platform key may change an endpoint with a source, even to pause or enable it. */
export const mayChange = (visitor: Visitor, { row }: Pick<Endpoint, "row">): boolean =>
  mayOperate(visitor, { row }) && (!row.source || visitor.key.level === "platform");

/** Whether the endpoint's other forms are offered too. */
export const mayManage = (visitor: Visitor, endpoint: Pick<Endpoint, "row">): boolean =>
  mayChange(visitor, endpoint) && holds(visitor.key, "webhooks:manage");

export async function setState(
  c: ConsoleContext,
  body: { enabled: boolean } | { paused: boolean },
): Promise<View> {
  await c.api.call("PATCH /v1/webhooks/{webhook_id}", { params: c.params, body });
  return redirect(`/console/endpoints/${c.params.webhook_id}`);
}

/** The endpoint's page says why a challenge failed. */
export async function verifyEndpoint(c: ConsoleContext): Promise<View> {
  const { passed } = await c.api.call<{ passed: boolean }>(
    "POST /v1/webhooks/{webhook_id}/verify",
    { params: c.params, once: c.form.get("once") },
  );
  return redirect(`/console/endpoints/${c.params.webhook_id}${passed ? "?done=verified" : ""}`);
}
