/** The forms that create and edit an event type. */
import { type SeenType, typeSeen } from "../../../../actors/event_types/seen_types.ts";
import { notFound } from "../../../../lib/errors.ts";
import { scopeName } from "../../../../lib/store/rows/tenants.ts";
import { ChoiceField, choicesOf, TextField } from "../../forms/fields.tsx";
import { type Refusal, RefusalNote, refusalOf } from "../../forms/refusal.tsx";
import { type Place, placeOf } from "../../reach.ts";
import { type ConsoleContext, type Html, page, redirect, type View } from "../../table.ts";
import { Card, Form, Head, Note } from "../../ui/kit.ts";
import { EditedField } from "../../forms/edited_fields.tsx";
import { typePath } from "../types.ts";
import { audienceOf, mayCreateType, newTypePath, typeActionPath, typeRouteOf, typesPath } from "./access.ts";
import { jsonField } from "./json_field.tsx";
import { createType, cutLongTexts, editType, type SavedType } from "./save.ts";

const LABELS = {
  name: "Name",
  tenant_id: "Tenant",
  description: "Description",
  schema: "Schema",
  example: "Example",
  group: "Group",
  feature_flags: "Feature flags",
  deprecated: "Status",
};

const HINTS = {
  name: "Such as order.paid: letters, digits and . _ - : /. It cannot be changed later.",
  tenant_id: "Optional. Only this tenant gets the type.",
  description: "Optional. Customers see it when they choose event types.",
  schema: "Optional. A JSON Schema of the event's data. Events that do not match it are rejected.",
  example: "Optional. JSON that matches the schema. Test events send it.",
  group: "Optional. Shown on the type's page: letters, digits and . _ -",
  feature_flags: "Optional, separated by commas. Only customers with one of them see the type.",
  deprecated: "A deprecated type is marked in lists. Its events are still accepted and delivered.",
};

export async function createTypePage(c: ConsoleContext): Promise<View> {
  cutLongTexts(c.form);
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!);
  if (!mayCreateType(c, place)) throw notFound("route");
  return await submit(c, place, null, () => createType(c, place));
}

export async function editTypePage(c: ConsoleContext): Promise<View> {
  cutLongTexts(c.form);
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!);
  const name = decodeURIComponent(c.params.name!), seen = await typeSeen(c.services.kv, place.scope, name);
  if (c.form.size > 0 && seen?.whose !== c.form.get("whose") && mayCreateType(c, place)) {
    c.form.set("name", name);
    const title =
      "Not saved: this type was deleted or replaced while you edited it. You can create it again.";
    return await formPage(c, place, null, { title, errors: new Map() });
  }
  const route = seen && typeRouteOf(c, seen.whose, name);
  if (seen === null || route === null || c.form.size > 0 && seen.whose !== c.form.get("whose")) {
    throw notFound("event_type");
  }
  return await submit(c, place, seen, () => editType(c, place, route));
}

async function submit(
  c: ConsoleContext,
  place: Place,
  seen: SeenType | null,
  save: () => Promise<SavedType>,
): Promise<View> {
  if (c.form.size === 0) return await formPage(c, place, seen, null);
  try {
    return savedView(await save());
  } catch (thrown) {
    return await formPage(c, place, seen, refusalOf(thrown, LABELS));
  }
}

function savedView({ place, name, warnings }: SavedType): View {
  if (warnings.length === 0) return redirect(`${typePath(place, name)}?done=saved`);
  return page(
    "Event type saved",
    <>
      <Head title="Event type saved" lead={name}>
        <a class="button primary" href={typePath(place, name)}>View the type</a>
        <a class="button" href={typeActionPath(place, "edit", name)}>Edit</a>
      </Head>
      <Note tone="warn" title="Parts of the schema are ignored.">
        <ul class="break">{warnings.map(({ path, message }) => <li>{path}: {message}</li>)}</ul>
      </Note>
    </>,
    { place, nav: "event-types" },
  );
}

/** @param seen the type that is edited; null for a new one */
async function formPage(
  c: ConsoleContext,
  place: Place,
  seen: SeenType | null,
  refusal: Refusal | null,
): Promise<View> {
  const { form } = c, row = seen?.row, list = typesPath(place);
  const title = row ? "Edit event type" : "Add event type";
  const field = (id: keyof typeof LABELS) => ({ form, refusal, id, label: LABELS[id], hint: HINTS[id] });
  const edited = (id: keyof typeof LABELS, stored: string | undefined, more = {}): Html => (
    <EditedField {...field(id)} name={id} stored={stored ?? ""} error={refusal?.errors.get(id)} {...more} />
  );
  const tenants = row || place.tenant !== null ? [] : await choicesOf(c, "tenants");
  const schema = await jsonField(c, field("schema"), row?.schemaText.replace(/^\{\}$/, "") ?? "");
  const example = await jsonField(c, field("example"), row?.exampleText.replace(/^null$/, "") ?? "");
  const lead = seen
    ? `${seen.row.name}, ${audienceOf(seen.whose)}.`
    : place.tenant === null
    ? `It is created ${audienceOf(scopeName(place.scope))}${
      tenants?.length === 0 ? "" : ", unless you choose one"
    }.`
    : `It is created for ${place.name} only, where it overrides a shared type of the same name.`;
  return page(
    title,
    <div class="stack narrow">
      <Head title={title} lead={<span class="break">{lead}</span>} back={[list, "Event types"]} />
      <RefusalNote refusal={refusal} labels={LABELS} />
      <Card>
        <Form c={c} action={row ? typeActionPath(place, "edit", row.name) : newTypePath(place)} label={title}>
          {seen
            ? <input type="hidden" name="whose" value={seen.whose} />
            : <TextField {...field("name")} required />}
          {tenants?.length === 0
            ? null
            : <ChoiceField {...field("tenant_id")} choices={tenants} none="All tenants" />}
          {edited("description", row?.description, { multiline: true })}
          {schema}
          {example}
          {edited("group", row?.group)}
          {edited("feature_flags", row?.feature_flags?.join(", "))}
          {edited("deprecated", String(row?.deprecated ?? false), {
            choices: { false: "Current", true: "Deprecated" },
          })}
          <div class="row">
            <button type="submit" class="button primary">
              {row ? "Save" : "Add event type"}
            </button>
            <a class="button" href={row ? typePath(place, row.name) : list}>Cancel</a>
          </div>
        </Form>
      </Card>
    </div>,
    { place, nav: "event-types", ...refusal && { status: 400 } },
  );
}
