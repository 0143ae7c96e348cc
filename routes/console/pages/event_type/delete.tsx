/** The confirmation before an event type is deleted. It lists the subscribers in and below the type's scope. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { typeSeen } from "../../../../actors/event_types/seen_types.ts";
import { findSubscribers } from "../../../../actors/event_types/subscribers.ts";
import { notFound } from "../../../../lib/errors.ts";
import { listedIn } from "../../listing.ts";
import { placeOf, placeOfScope, readEndpoints, tenantNames } from "../../reach.ts";
import { type Scope, scopeNamed } from "../../../../lib/store/rows/tenants.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../table.ts";
import { Dialog } from "../../ui/kit.ts";
import { typePath } from "../types.ts";
import { audienceOf, typeRouteOf } from "./access.ts";
import { Subscribers } from "./subscribers.tsx";

async function subscribersCard(c: ConsoleContext, scope: Scope, type: string): Promise<Html> {
  const reach = { kv: c.services.kv, key: c.visitor.key };
  if (!holds(reach.key, "webhooks:read")) {
    return <small>Your key needs webhooks:read to list its subscribers.</small>;
  }
  const listed = await listedIn(c.services, reach, await placeOfScope(reach, scope));
  const { ids, complete } = await findSubscribers(c.services, listed.endpoints, type);
  const endpoints = await readEndpoints(reach.kv, ids),
    total = `${ids.length}${complete && listed.complete ? "" : "+"}`;
  const tenants = await tenantNames(reach, endpoints.map(({ row }) => row.tenant_id));
  return <Subscribers {...{ type, endpoints, total, tenants }} now={c.now} />;
}

export async function deleteTypePage(c: ConsoleContext): Promise<PageView> {
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!);
  const name = decodeURIComponent(c.params.name!), seen = await typeSeen(c.services.kv, place.scope, name);
  if (seen === null || typeRouteOf(c, seen.whose, name) === null) throw notFound("event_type");
  const title = "Delete event type", back = typePath(place, name);
  return page(
    title,
    <Dialog
      {...{ c, title, back, action: back, values: { whose: seen.whose, action: "delete" } }}
      lead={<code>{name}</code>}
      buttons={<button type="submit" class="button danger">Delete permanently</button>}
    >
      <p>
        The type is deleted{" "}
        {audienceOf(seen.whose)}. New events with this name are treated as an unknown type, unless another
        scope defines it. Stored events are still delivered.
      </p>
      {await subscribersCard(c, scopeNamed(seen.whose), name)}
    </Dialog>,
    { place, nav: "event-types" },
  );
}
