/** Says that a scope has as many endpoints as it may have, before anybody fills in a form. */
import { endpointUsage } from "../../../../../actors/accounts/endpoints/limit.ts";
import { count, plural } from "../../../format.ts";
import type { Place } from "../../../reach.ts";
import type { ConsoleContext, Html } from "../../../table.ts";
import { Note } from "../../../ui/kit.ts";

/** Null while there is room for another endpoint. */
export async function limitNote({ services, visitor }: ConsoleContext, place: Place): Promise<Html | null> {
  const { used, limit } = await endpointUsage(services, place.scope), excess = used - limit;
  if (excess < 0) return null;
  return (
    <Note tone="warn" title={`The limit of ${plural(limit, "endpoint")} is reached.`}>
      <p>
        To add another, delete {excess === 0 ? "one" : count(excess + 1)}{" "}
        first. One endpoint can receive many event types. {visitor.portal
          ? "If you need more endpoints, ask support."
          : place.tenant && "A platform key can raise the limit in the tenant's settings."}
      </p>
    </Note>
  );
}
