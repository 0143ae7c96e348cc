/** The confirmation before an event type is deleted. It lists the endpoints that subscribe to the type. */
import { holds } from "../../../../actors/accounts/reach.ts";
import { typeSeen } from "../../../../actors/event_types/seen_types.ts";
import { notFound } from "../../../../lib/errors.ts";
import { takes } from "../../../../lib/events/match.ts";
import { pause } from "../../../../lib/runtime/waits.ts";
import { getAll } from "../../../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { type Scope, scopeNamed } from "../../../../lib/store/rows/tenants.ts";
import { count, plural } from "../../format.ts";
import { nameOf } from "../../incident_words.ts";
import { listedIn } from "../../listing.ts";
import { placeOf, placeOfScope, tenantNames } from "../../reach.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../table.ts";
import { Card, Empty, Head, PostForm, Table, Th } from "../../ui/kit.ts";
import { newOnce } from "../endpoint/acts.tsx";
import { typePath } from "../types.ts";
import { audienceOf, typeRouteOf } from "./access.ts";
import { AudienceMark } from "../../parts/audience.tsx";

const MAX_SHOWN = 50;
/** A row can name a thousand types, so few are read between two turns of the event loop (L1). */
const ENDPOINTS_PER_READ = 100;

interface Subscribers {
  /** The first `MAX_SHOWN`. */
  rows: EndpointRow[];
  total: number;
  /** False: the scope has too many endpoints to check them all. */
  complete: boolean;
}

/** The endpoints in and below a scope whose subscription includes the type, disabled ones too. */
async function subscribersOf(c: ConsoleContext, scope: Scope, name: string): Promise<Subscribers> {
  const { kv, timers } = c.services, reach = { kv, key: c.visitor.key };
  const { endpoints, complete } = await listedIn(c.services, reach, await placeOfScope(reach, scope));
  const found: Subscribers = { rows: [], total: 0, complete };
  for (let at = 0; at < endpoints.length; at += ENDPOINTS_PER_READ) {
    if (at > 0) await pause(0, timers);
    const keys = endpoints.slice(at, at + ENDPOINTS_PER_READ).map(({ id }) => endpointKeys.endpoint(id));
    for (const { value: row } of await getAll(kv, keys)) {
      if (row === null || row.deleted_at !== null || !takes(row.events, name)) continue;
      if (found.total++ < MAX_SHOWN) found.rows.push(row);
    }
  }
  return found;
}

async function subscriberCard(c: ConsoleContext, scope: Scope, name: string): Promise<Html> {
  if (!holds(c.visitor.key, "webhooks:read")) {
    return <Card title="Subscribed endpoints">Your key needs webhooks:read to list them.</Card>;
  }
  const { rows, total, complete } = await subscribersOf(c, scope, name);
  const tenants = await tenantNames(
    { kv: c.services.kv, key: c.visitor.key },
    rows.map(({ tenant_id }) => tenant_id),
  );
  const hint = `${complete ? "" : "At least "}${plural(total, "endpoint")}` +
    (total > rows.length ? `, of which ${count(rows.length)} are shown` : "");
  return (
    <Card title="Subscribed endpoints" hint={hint} flush>
      {total === 0
        ? (
          <Empty
            title={complete ? "No endpoint subscribes to this type" : "None among the newest endpoints"}
          />
        )
        : (
          <Table
            label="Endpoints"
            head={["Endpoint", "Tenant", "Subscription"].map((text) => <Th>{text}</Th>)}
          >
            {rows.map((row) => (
              <tr>
                <th scope="row" class="wrap">
                  <a href={`/console/endpoints/${row.id}`}>{nameOf(row)}</a>
                  <AudienceMark row={row} />
                  {row.enabled ? null : <span class="sub">Disabled</span>}
                </th>
                <td class="wrap">{row.tenant_id === null ? "All tenants" : tenants.get(row.tenant_id)}</td>
                <td>
                  {row.events.includes(name)
                    ? "By name"
                    : row.events[0] === "*"
                    ? "All types"
                    : "By wildcard"}
                </td>
              </tr>
            ))}
          </Table>
        )}
    </Card>
  );
}

export async function deleteTypePage(c: ConsoleContext): Promise<PageView> {
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!);
  const name = decodeURIComponent(c.params.name!), seen = await typeSeen(c.services.kv, place.scope, name);
  if (seen === null || typeRouteOf(c, seen.whose, name) === null) throw notFound("event_type");
  const subscribers = await subscriberCard(c, scopeNamed(seen.whose), name);
  return page(
    "Delete event type",
    <>
      <Head
        title="Delete event type"
        lead={<span class="mono wrap">{name}</span>}
        crumbs={[[`/console/${place.path}/catalogue`, "Event types"]]}
      />
      <div class="stack">
        {subscribers}
        <Card title="Confirm">
          <PostForm action={typePath(place, name)} csrf={c.csrf} once={newOnce(c)} label="Delete event type">
            <input type="hidden" name="whose" value={seen.whose} />
            <input type="hidden" name="action" value="delete" />
            <p>
              The type is deleted{" "}
              {audienceOf(seen.whose)}. New events with this name are treated as an unknown type, unless
              another scope defines it. Stored events are still delivered. This cannot be undone.
            </p>
            <div class="actions">
              <button type="submit" class="danger">Delete permanently</button>
              <a class="button" href={typePath(place, name)}>Cancel</a>
            </div>
          </PostForm>
        </Card>
      </div>
    </>,
    { place, nav: "event-types" },
  );
}
