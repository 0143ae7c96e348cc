/** Archives, restores and deletes an application's event type, on the type's page. */
import { type SeenType, typeSeen } from "../../../../actors/event_types/seen_types.ts";
import { invalidRequest, notFound } from "../../../../lib/errors.ts";
import { type Place, placeOf } from "../../reach.ts";
import { type ConsoleContext, type Html, redirect, type View } from "../../table.ts";
import { Card, Note, PostForm } from "../../ui/kit.ts";
import { newOnce } from "../endpoint/acts.tsx";
import { typePath } from "../types.ts";
import { audienceOf, typeActionPath, typeRouteOf } from "./access.ts";

export async function changeType(c: ConsoleContext): Promise<View> {
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!);
  const name = decodeURIComponent(c.params.name!), action = c.form.get("action");
  const seen = await typeSeen(c.services.kv, place.scope, name),
    route = seen && typeRouteOf(c, seen.whose, name);
  // A form that is sent twice must not reach the wider type that the first one has uncovered.
  if (seen === null || route === null || seen.whose !== c.form.get("whose")) throw notFound("event_type");
  const { path, params } = route;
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

export function TypeActions({ c, place, seen }: { c: ConsoleContext; place: Place; seen: SeenType }): Html {
  if (typeRouteOf(c, seen.whose, seen.row.name) === null) return null;
  const audience = audienceOf(seen.whose);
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
          ? form(
            "restore",
            `Show this type in lists and forms again, ${audience}.`,
            <button type="submit">Restore</button>,
          )
          : form(
            "archive",
            `Hide this type from lists and forms, ${audience}. Subscriptions and deliveries continue, and you can restore it.`,
            <button type="submit">Archive</button>,
          )}
        <div>
          <a class="button" href={typeActionPath(place, "delete", seen.row.name)}>Delete this type …</a>
        </div>
      </div>
    </Card>
  );
}

/** What a reader should know of a type before its schema. */
export function TypeNotes({ c, seen: { row } }: { c: ConsoleContext; seen: SeenType }): Html {
  return (
    <>
      {c.query.get("done") === "saved" ? <Note tone="ok" title="The type is saved." /> : null}
      {c.query.get("done") === "restored" && !row.archived
        ? <Note tone="ok" title="The type is restored." />
        : null}
      {row.archived
        ? (
          <Note tone="warn" title="This type is archived.">
            <p>It accepts no new subscriptions. Subscribed endpoints still receive its events.</p>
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
