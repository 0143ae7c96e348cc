/** The ways to an erasure from an event's page and from lists of events, for keys that may erase. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { isErasable } from "../../../api/events/erasure.ts";
import { eventNamed } from "../../../api/events/event_named.ts";
import type { ConsoleContext, Html, Visitor } from "../../table.ts";
import { Menu } from "../../ui/kit.ts";
import type { Results } from "../events/results.ts";

const mayErase = ({ key, portal }: Visitor): boolean => !portal && holds(key, "erasure:manage");

const ownerPath = (tenant: string, owner_id: string): string =>
  `/console/${tenant}/erase?${new URLSearchParams({ owner_id })}`;

export async function eraseMenu(c: ConsoleContext, id: string): Promise<Html> {
  if (!mayErase(c.visitor)) return null;
  const { event } = await eventNamed(c.services.kv, id, c.visitor.key);
  const hasOwner = event.kind === "custom" && event.owner !== "";
  if (!isErasable(event) || event.body === null && !hasOwner) return null;
  return (
    <Menu id="erase">
      {event.body !== null && (
        <a href={`/console/events/${event.id}/erase`} data-dialog>Erase this payload…</a>
      )}
      {hasOwner && (
        <a href={ownerPath(event.tenant!, event.owner)} data-dialog>Erase all payloads of its owner…</a>
      )}
    </Menu>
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
    ? <a class="button" href={ownerPath(first.tenant_id!, first.owner_id)} data-dialog>Erase payloads…</a>
    : null;
}
