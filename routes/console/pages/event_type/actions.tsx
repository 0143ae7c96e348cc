/** Archives, restores and deletes an application's event type, on the type's page. */
import { type SeenType, typeSeen } from "../../../../actors/event_types/seen_types.ts";
import { invalidRequest, notFound } from "../../../../lib/errors.ts";
import { type Place, placeOf } from "../../reach.ts";
import { type ConsoleContext, type Html, redirect, type View } from "../../table.ts";
import { Facts, Form, Menu, Note } from "../../ui/kit.ts";
import { typePath } from "../types.ts";
import { audienceOf, typeActionPath, typeRouteOf, typesPath } from "./access.ts";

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
    return redirect(`${typesPath(place)}?done=deleted`);
  }
  if (action !== "archive" && action !== "restore") {
    throw invalidRequest([{ path: "action", message: "must be archive, restore or delete" }]);
  }
  await c.api.call(`PATCH ${path}`, { params, body: { archived: action === "archive" } });
  return redirect(`${typePath(place, name)}${action === "restore" ? "?done=restored" : ""}`);
}

export function TypeActions({ c, place, seen }: { c: ConsoleContext; place: Place; seen: SeenType }): Html {
  if (typeRouteOf(c, seen.whose, seen.row.name) === null) return null;
  const { name, archived } = seen.row,
    values = { whose: seen.whose, action: archived ? "restore" : "archive" };
  return (
    <>
      <a class="button" href={typeActionPath(place, "edit", name)}>Edit</a>
      <Menu id="type-menu">
        <Form c={c} inline action={typePath(place, name)} values={values}>
          <button type="submit">{archived ? "Restore" : "Archive"} {audienceOf(seen.whose)}</button>
        </Form>
        <a href={typeActionPath(place, "delete", name)} data-dialog>Delete…</a>
      </Menu>
    </>
  );
}

/** What a reader should know of a type before its schema. */
export function TypeNotes({ c, seen: { row } }: { c: ConsoleContext; seen: SeenType }): Html {
  const done = c.query.get("done"), flags = c.visitor.portal ? undefined : row.feature_flags?.join(", ");
  return (
    <>
      {(done === "saved" || done === "restored" && !row.archived) && (
        <Note tone="ok" title={`The type is ${done}.`} />
      )}
      {row.archived && (
        <Note tone="warn" title="This type is archived.">
          It accepts no new subscriptions. Subscribed endpoints still receive its events.
        </Note>
      )}
      {(row.group ?? flags) && (
        <Facts of={{ Group: row.group, "Only for customers with a feature flag": flags }} />
      )}
    </>
  );
}
