/** Turns the form of an event type into a request to the API. An edit sends only the fields that were edited. */
import { principalOf } from "../../../../actors/accounts/model/principal.ts";
import { typeSeen } from "../../../../actors/event_types/seen_types.ts";
import { MAX_EXAMPLE_BYTES, MAX_SCHEMA_BYTES } from "../../../../actors/event_types/documented.ts";
import { ApiError, type FieldError, invalidRequest, notFound } from "../../../../lib/errors.ts";
import { MAX_GIVEN_ID_BYTES } from "../../../../lib/ids.ts";
import { JsonText, stringify } from "../../../../lib/json/json.ts";
import { MAX_BODY_BYTES } from "../../../../lib/limits.ts";
import { scopeName } from "../../../../lib/store/rows/tenants.ts";
import { typeNameProblem } from "../../../../lib/events/type_names.ts";
import { fieldErrorsOf } from "../../field_errors.ts";
import { typed } from "../../forms/fields.tsx";
import { type Place, placeOf } from "../../reach.ts";
import type { ConsoleContext } from "../../table.ts";
import { editedText } from "../../forms/edited_fields.tsx";
import { type TypeRoute, typeRouteOf } from "./access.ts";
import { isJsonEdited, jsonOf } from "./json_field.tsx";

export interface SavedType {
  place: Place;
  name: string;
  warnings: FieldError[];
}

const JSON_FIELDS = [["schema", "{}", MAX_SCHEMA_BYTES], ["example", "null", MAX_EXAMPLE_BYTES]] as const;

/** Far longer than any valid text. */
const MAX_TEXT_CHARS = 65_536;

/** Only the JSON fields are processed in pieces, so the others are cut to a length that is quick to handle (L1). */
export function cutLongTexts(form: URLSearchParams): void {
  const shown = [...Object.keys(TEXT_FIELDS), "schema", "example"].map((id) => `shown_${id}`);
  for (const name of ["name", "tenant_id", ...Object.keys(TEXT_FIELDS), ...shown]) {
    const text = form.get(name) ?? "";
    if (text.length > MAX_TEXT_CHARS) form.set(name, text.slice(0, MAX_TEXT_CHARS));
  }
}

const TEXT_FIELDS: Record<string, (text: string) => unknown> = {
  description: (text) => text,
  group: (text) => text || null,
  feature_flags: (text) => text.split(/[\s,]+/).filter((flag) => flag !== ""),
  deprecated: (text) => text === "true",
};

/**
 * @param errors found so far. They are reported together with those of the fields.
 * @throws ApiError 400
 */
async function bodyOf(
  c: ConsoleContext,
  fields: "all" | "edited",
  errors: FieldError[] = [],
): Promise<JsonText> {
  const body: Record<string, unknown> = {};
  for (const [id, valueOf] of Object.entries(TEXT_FIELDS)) {
    if ((c.form.get(id) ?? "").length >= MAX_TEXT_CHARS) {
      errors.push({ path: id, message: "is too long" });
      continue;
    }
    const text = fields === "all" ? typed(c.form, id).replaceAll("\r\n", "\n") : editedText(c.form, id);
    if (text !== undefined) body[id] = valueOf(text);
  }
  for (const [id, empty, maxBytes] of JSON_FIELDS) {
    if (fields === "edited" && !await isJsonEdited(c, id)) continue;
    try {
      const json = body[id] = await jsonOf(c, id, empty);
      // The API names the exact size, but only of a text that fits into a request.
      if (json.text.length > MAX_BODY_BYTES) {
        errors.push({ path: id, message: `must be at most ${maxBytes} bytes of compact JSON` });
      }
    } catch (thrown) {
      if (!(thrown instanceof ApiError) || thrown.code !== "invalid_request") throw thrown;
      errors.push(...fieldErrorsOf(thrown));
    }
  }
  if (errors.length > 0) throw invalidRequest(errors);
  return new JsonText(stringify(body), undefined);
}

async function send(
  c: ConsoleContext,
  method: string,
  route: TypeRoute,
  body: JsonText,
): Promise<FieldError[]> {
  const call = { params: route.params, body };
  return (await c.api.call<{ warnings?: FieldError[] }>(`${method} ${route.path}`, call)).warnings ?? [];
}

/** The place that the form's choice of a tenant names. @throws ApiError 404 */
async function chosenPlace(c: ConsoleContext, place: Place): Promise<Place> {
  const { services, visitor: { key } } = c, named = typed(c.form, "tenant_id");
  if (named === "" || place.tenant !== null) return place;
  const id = named.length > MAX_GIVEN_ID_BYTES
    ? ""
    : await services.tenantNames.idOf(principalOf(key), named);
  if (!id.startsWith("ten_")) throw notFound("tenant");
  return await placeOf({ kv: services.kv, key }, id);
}

/** Unlike the API's PUT, it refuses a name that the scope already has. @throws ApiError */
export async function createType(c: ConsoleContext, from: Place): Promise<SavedType> {
  const place = await chosenPlace(c, from), whose = scopeName(place.scope), name = typed(c.form, "name");
  const problem = typeNameProblem(name) ??
    ((await typeSeen(c.services.kv, place.scope, name))?.whose === whose
      ? "already exists. Choose another name, or edit that type"
      : null);
  const body = await bodyOf(c, "all", problem === null ? [] : [{ path: "name", message: problem }]);
  return { place, name, warnings: await send(c, "PUT", typeRouteOf(c, whose, name)!, body) };
}

/** @throws ApiError */
export async function editType(c: ConsoleContext, place: Place, route: TypeRoute): Promise<SavedType> {
  const body = await bodyOf(c, "edited");
  return {
    place,
    name: route.params.name!,
    warnings: body.text === "{}" ? [] : await send(c, "PATCH", route, body),
  };
}
