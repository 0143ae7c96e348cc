/** Archives, restores and deletes an application's event type, on the type's page. */
import { holds, scopeOf } from "../../../../actors/accounts/reach.ts";
import { type SeenType, typeSeen } from "../../../../actors/outbox/seen_types.ts";
import { invalidRequest, notFound } from "../../../../lib/errors.ts";
import { scopeName, scopeNamed } from "../../../../lib/store/rows/tenants.ts";
import { type Place, placeOf } from "../../reach.ts";
import { type ConsoleContext, type Html, redirect, type View } from "../../table.ts";
import { Card, Note, PostForm } from "../../ui.tsx";
import { newOnce } from "../endpoint_acts.tsx";
import { typePath } from "../types.ts";

/** The API's path of a type, or null when the visitor's key cannot change it. */
function apiPathOf({ visitor: { key, portal } }: ConsoleContext, { whose }: SeenType): string | null {
  if (portal || !holds(key, "events:write")) return null;
  if (scopeNamed(whose).level === "tenant") return "/v1/tenants/{tenant_id}/event-types/{name}";
  return whose === scopeName(scopeOf(key)) ? "/v1/event-types/{name}" : null;
}

export async function changeType(c: ConsoleContext): Promise<View> {
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!);
  const name = decodeURIComponent(c.params.name!), action = c.form.get("action");
  const seen = await typeSeen(c.services.kv, place.scope, name), path = seen && apiPathOf(c, seen);
  // A form that is sent twice must not reach the wider type that the first one has uncovered.
  if (seen === null || path === null || seen.whose !== c.form.get("whose")) throw notFound("event_type");
  const params: Record<string, string> = path.includes("{tenant_id}")
    ? { tenant_id: seen.whose, name }
    : { name };
  if (action === "delete") {
    await c.api.call(`DELETE ${path}`, { params });
    return redirect(`/console/${place.path}/catalogue?done=deleted`);
  }
  if (action !== "archive" && action !== "restore") {
    throw invalidRequest([{ path: "action", message: "must be archive, restore or delete" }]);
  }
  await c.api.call(`PATCH ${path}`, { params, body: { archived: action === "archive" } });
  return redirect(`${typePath(place, name)}${action === "restore" ? "?done=restored" : ""}`);
}

const AUDIENCE = {
  platform: "for all tenants",
  partner: "for all tenants of the partner",
  tenant: "for this tenant",
};

export function TypeActions({ c, place, seen }: { c: ConsoleContext; place: Place; seen: SeenType }): Html {
  if (apiPathOf(c, seen) === null) return null;
  const audience = AUDIENCE[scopeNamed(seen.whose).level];
  const form = (action: string, text: string, button: Html) => (
    <PostForm action={typePath(place, seen.row.name)} csrf={c.csrf} once={newOnce(c)}>
      <input type="hidden" name="whose" value={seen.whose} />
      <input type="hidden" name="action" value={action} />
      <p>{text}</p>
      <div>{button}</div>
    </PostForm>
  );
  return (
    <Card title={seen.row.archived ? "Restore or delete" : "Archive or delete"}>
      <div class="stack">
        {seen.row.archived
          ? form("restore", `Offer this type again, ${audience}.`, <button type="submit">Restore</button>)
          : form(
            "archive",
            `Take this type out of lists and forms, ${audience}. Subscriptions and events go on, and you can restore it.`,
            <button type="submit">Archive</button>,
          )}
        <details>
          <summary>Delete this type …</summary>
          {form(
            "delete",
            `It is deleted ${audience}, and new events of this name are of an unknown type. Stored events are still delivered. This cannot be undone.`,
            <button type="submit" class="danger">Delete for good</button>,
          )}
        </details>
      </div>
    </Card>
  );
}

/** What a reader should know of a type before its schema. */
export function TypeNotes({ c, seen: { row } }: { c: ConsoleContext; seen: SeenType }): Html {
  return (
    <>
      {c.query.get("done") === "restored" && !row.archived
        ? <Note tone="ok" title="The type is restored." />
        : null}
      {row.archived
        ? (
          <Note tone="warn" title="This type is archived.">
            <p>No endpoint can newly subscribe to it. Those that have it still get its events.</p>
          </Note>
        )
        : null}
      {row.deprecated ? <Note tone="warn" title="This type is deprecated." /> : null}
      {row.feature_flags === undefined || c.visitor.portal
        ? null
        : (
          <Note tone="idle" title="Customers see this type only with a feature flag.">
            <p class="wrap">{row.feature_flags.join(", ")}</p>
          </Note>
        )}
    </>
  );
}
