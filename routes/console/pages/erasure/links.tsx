/** The ways to an erasure from an event's page and from lists of events, for keys that may erase. */
import { holds } from "../../../../actors/accounts/reach.ts";
import { isErasable } from "../../../api/events/erasure.ts";
import { eventNamed } from "../../../api/events/event_named.ts";
import type { ConsoleContext, Html, Visitor } from "../../table.ts";
import { Card } from "../../ui/kit.ts";
import type { Results } from "../search/results.ts";

const mayErase = ({ key, portal }: Visitor): boolean => !portal && holds(key, "erasure:manage");

const ownerPath = (tenant: string, owner_id: string): string =>
  `/console/${tenant}/erase?${new URLSearchParams({ owner_id })}`;

export async function eraseCard(c: ConsoleContext, id: string): Promise<Html> {
  if (!mayErase(c.visitor)) return null;
  const { event } = await eventNamed(c.services.kv, id, c.visitor.key);
  const hasOwner = event.kind === "custom" && event.owner !== "";
  if (!isErasable(event) || event.body === null && !hasOwner) return null;
  return (
    <Card title="Erase">
      <div class="actions">
        {event.body === null
          ? null
          : <a class="button" href={`/console/events/${event.id}/erase`}>Erase this payload …</a>}
        {hasOwner
          ? (
            <a class="button" href={ownerPath(event.tenant!, event.owner)}>
              Erase all payloads of its owner …
            </a>
          )
          : null}
      </div>
    </Card>
  );
}

/** Shown when a list was asked for an owner, and all of its events are of that owner in one tenant. */
export function EraseOwnerLink({ c, results: { page, query } }: { c: ConsoleContext; results: Results }) {
  const first = page?.data[0];
  if (!mayErase(c.visitor) || first?.owner_kind !== "custom" || first.owner_id === null) return null;
  const isOneOwner = (query.has("owner_id") || first.matched?.field === "owner_id") &&
    page!.data.every(({ tenant_id, owner_id }) =>
      tenant_id === first.tenant_id && owner_id === first.owner_id
    );
  return isOneOwner
    ? <a class="button" href={ownerPath(first.tenant_id!, first.owner_id)}>Erase payloads …</a>
    : null;
}
