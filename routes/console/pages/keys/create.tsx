/** The form that creates an API key. It offers only what the visitor may grant. */
import { Check, Dialog } from "../../ui/kit.ts";
import { ApiError } from "../../../../lib/errors.ts";
import { type KeyLevel, keyLevel } from "../../../../lib/store/rows/control.ts";
import { ChoiceField, type Choices, choicesOf, TextField, typed } from "../../forms/fields.tsx";
import { type Refusal, refusalAt, RefusalNote, refusalOf } from "../../forms/refusal.tsx";
import { type Place, placeOf } from "../../reach.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../table.ts";
import { TimeField } from "../../ui/kit.ts";
import { expiriesFor, expiryOf, heldBy, PERMISSION_HINTS, presetsFor } from "./choices.ts";
import { type KeyShown, keysPath, newKeyPage, placePathOf } from "./shared.tsx";

const LABELS = {
  name: "Name",
  level: "Scope",
  tenant_id: "Tenant",
  partner_id: "Partner",
  permissions: "Permissions",
  expires_at: "Expiry date",
};

/** The levels of the keys that can be created in a place, with their labels. The first is the default. */
function levelsAt({ visitor: { key } }: ConsoleContext, place: Place): [KeyLevel, string][] {
  if (key.level === "identity") return [["identity", "Your identity"]];
  if (place.tenant !== null) return [["tenant", `Only ${place.name}`]];
  if (place.partner !== null) return [["partner", `All tenants of ${place.name}`], ["tenant", "One tenant"]];
  return [["platform", "Platform: all tenants"], ["partner", "One partner's tenants"], [
    "tenant",
    "One tenant",
  ]];
}

async function create(c: ConsoleContext, place: Place): Promise<KeyShown | Refusal> {
  const { form, visitor: { key } } = c, level = form.get("level"), preset = form.get("preset") ?? "custom";
  const presets = presetsFor(key, keyLevel.safeParse(level).data ?? key.level);
  const permissions = presets.get(preset)?.permissions ?? form.getAll("permissions");
  if (permissions.length === 0) return refusalAt("permissions", "choose at least one");
  const body = {
    name: typed(form, "name"),
    level,
    ...level === "tenant" && { tenant_id: place.tenant?.id ?? (typed(form, "tenant_id") || undefined) },
    ...level === "partner" && { partner_id: place.partner?.id ?? (typed(form, "partner_id") || undefined) },
    permissions,
    expires_at: expiryOf(form, key),
  };
  try {
    return await c.api.call<KeyShown>("POST /v1/keys", { body, once: form.get("once") });
  } catch (thrown) {
    const latest = thrown instanceof ApiError && thrown.code === "key_scope_exceeded" &&
      thrown.details?.expires_at;
    if (latest) return refusalAt("expires_at", `must not be after your own key's expiry, ${latest}`);
    return refusalOf(thrown, LABELS);
  }
}

export async function createKeyPage(c: ConsoleContext): Promise<PageView> {
  const { form, visitor: { key } } = c, reach = { kv: c.services.kv, key };
  const place = await placeOf(reach, c.params.scope!);
  const result = form.size === 0 ? null : await create(c, place);
  if (result !== null && "id" in result) {
    return newKeyPage(c, result, await placeOf(reach, placePathOf(result)));
  }
  const state = { form, refusal: result }, levels = levelsAt(c, place);
  const level = form.get("level") ?? levels[0]![0], dateError = result?.errors.get("expires_at");
  const [tenants, partners] = await Promise.all([
    place.tenant === null ? choicesOf(c, "tenants") : null,
    place.scope.level === "platform" ? choicesOf(c, "partners") : null,
  ]);
  const add = <button type="submit" class="button primary" data-busy="Adding…">Add key</button>;
  const choice = (of: "partner" | "tenant", choices: Choices): Html => (
    <div data-for={of}>
      <ChoiceField
        {...state}
        id={`${of}_id`}
        label={LABELS[`${of}_id`]}
        choices={choices}
        none={`Choose a ${of}`}
      />
    </div>
  );
  return page(
    "Add API key",
    <Dialog c={c} title="Add API key" action={`${keysPath(place)}/new`} back={keysPath(place)} buttons={add}>
      <RefusalNote refusal={result} labels={LABELS} />
      <input type="hidden" name="opened_at" value={c.now} />
      <TextField {...state} id="name" label="Name" hint="The audit log shows this name." required />
      <fieldset id="level" class="reveals">
        <legend class="label">Scope</legend>
        {levels.filter(([value]) => value !== "partner" || partners?.length !== 0).map(([value, text]) => (
          <Check type="radio" name="level" value={value} checked={value === level}>{text}</Check>
        ))}
        {place.scope.level === "platform" && choice("partner", partners)}
        {place.tenant === null && choice("tenant", tenants)}
      </fieldset>
      <Permissions c={c} level={levels[0]![0]} error={result?.errors.get("permissions")} />
      <div class="field reveals">
        <label class="label" for="expiry">Expires</label>
        <select class="input" id="expiry" name="expiry">
          {expiriesFor(key, c.now).map(([value, text]) => (
            <option value={value} selected={value === form.get("expiry")}>{text}</option>
          ))}
        </select>
        <div data-for="date">
          <TimeField
            id="expires_at"
            label="Expiry date"
            value={typed(form, "expires_at")}
            error={dateError}
          />
        </div>
      </div>
    </Dialog>,
    { place, nav: "settings", ...result && { status: 400 } },
  );
}

function Permissions(
  { c: { form, visitor: { key } }, level, error }: {
    c: ConsoleContext;
    level: KeyLevel;
    error: string | undefined;
  },
): Html {
  const offered = presetsFor(key, level);
  if (offered.has("admin")) offered.delete("all");
  const presets = [...offered], chosen = form.get("preset") ?? presets[0]![0];
  const ticked = form.getAll("permissions");
  return (
    <fieldset id="permissions" class="reveals field">
      <legend class="label">Permissions</legend>
      {presets.map(([value, { label, hint }]) => (
        <Check type="radio" name="preset" value={value} checked={value === chosen}>
          {label} <small>{hint}</small>
        </Check>
      ))}
      <Check type="radio" name="preset" value="custom" checked={chosen === "custom"}>Custom</Check>
      <div data-for="custom">
        {heldBy(key).map((one) => (
          <Check name="permissions" value={one} checked={ticked.includes(one)} hint={PERMISSION_HINTS[one]}>
            <code>{one}</code>
          </Check>
        ))}
      </div>
      {error ? <div class="error">{error}</div> : null}
    </fieldset>
  );
}
