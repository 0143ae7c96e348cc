/** The forms in which the platform or a partner sets its portal's branding and options. */
import { brandingOf } from "../../../../actors/accounts/portal/branding.ts";
import { PORTAL_FEATURES } from "../../../../lib/portal_features.ts";
import { portalOptionsOf } from "../../../../actors/accounts/endpoints/portal_rules/options.ts";
import { DESTINATION_KINDS } from "../../../../lib/destinations/kinds.ts";
import { TextField, typed } from "../../forms/fields.tsx";
import { type Refusal, RefusalNote } from "../../forms/refusal.tsx";
import type { ConsoleContext, Html } from "../../table.ts";
import { Card, Check, Form, Note } from "../../ui/kit.ts";
import { MAX_EMBED_ORIGINS } from "../../../../actors/accounts/portal/embed_origins.ts";

const FIELDS = {
  name: ["Name"],
  embed_origins: [
    "Allowed origins",
    "Pages that may embed it, separated by spaces: https://app.example.com https://*.example.com",
  ],
  color: ["Colour", "Such as #0f766e. It is adjusted for contrast."],
  back_url: ["Return URL"],
  support: ["Support", "An e-mail address or an https URL."],
  logo: ["Logo", "PNG, WebP or SVG of up to 29 kB, as a file or a data URL."],
};
export const LABELS = Object.fromEntries(Object.entries(FIELDS).map(([id, [label]]) => [id, label!]));

export function saveBranding({ api, form }: ConsoleContext): Promise<void> {
  const texts = Object.fromEntries(Object.keys(FIELDS).map((id) => [id, typed(form, id) || null]));
  const embed_origins = texts.embed_origins?.split(/[\s,]+/, 2 * MAX_EMBED_ORIGINS).filter(Boolean) ?? null;
  return api.call("PUT /v1/branding", { body: { ...texts, name: texts.name ?? "", embed_origins } });
}

export function saveOptions({ api, form }: ConsoleContext): Promise<void> {
  const unticked = (all: object): string[] => Object.keys(all).filter((name) => !form.has(name));
  const body = { disabled_features: unticked(PORTAL_FEATURES), disabled_kinds: unticked(DESTINATION_KINDS) };
  return api.call("PUT /v1/portal-options", { body });
}

type Props = { c: ConsoleContext; refusal: Refusal | null };
type SectionProps = Props & { id: string; title: string; setBy: string | null | undefined; children?: Html };

const Section = ({ c, refusal, id, title, setBy, children }: SectionProps): Html => (
  <Card title={title} id={id} hint={setBy && setBy !== c.visitor.key.level && "Inherited from the platform"}>
    <Form c={c} action={`/console/${c.params.scope}/${id}`} into={id} label={title}>
      {children}
      <button type="submit" class="button">Save {title.toLowerCase()}</button>
      <RefusalNote refusal={refusal} labels={LABELS} />
      {c.query.get("saved") === id ? <Note tone="ok" title="Saved." /> : null}
    </Form>
  </Card>
);

export async function BrandingCard({ c, refusal }: Props): Promise<Html> {
  const found = await brandingOf(c.services.kv, c.visitor.key.partner_id);
  const saved = Object.entries(found?.row ?? {}).map(([id, value]) => [id, [value].flat().join(" ")]);
  const form = refusal ? c.form : new URLSearchParams(saved), accept = "image/png,image/webp,image/svg+xml";
  return (
    <Section c={c} refusal={refusal} id="branding" title="Branding" setBy={found?.whose}>
      {Object.entries(FIELDS).map(([id, [label, hint]]) => (
        <TextField
          form={form}
          refusal={refusal}
          id={id}
          label={label!}
          hint={hint}
          required={id === "name"}
        />
      ))}
      <input type="file" class="with-script" accept={accept} aria-label="Logo file" data-file-for="logo" />
    </Section>
  );
}

export async function OptionsCard({ c, refusal }: Props): Promise<Html> {
  const options = await portalOptionsOf(c.services.kv, c.visitor.key.partner_id);
  const disabled = [...options.disabled_features, ...options.disabled_kinds];
  const isTicked = (name: string): boolean => refusal ? c.form.has(name) : !disabled.includes(name);
  return (
    <Section c={c} refusal={refusal} id="portal-options" title="Options" setBy={options.set_by}>
      <fieldset class="stack tight">
        <legend class="label">Features that customers get</legend>
        {Object.entries(PORTAL_FEATURES).map(([name, { label, hint }]) => (
          <Check name={name} checked={isTicked(name)} hint={hint}>{label}</Check>
        ))}
      </fieldset>
      <fieldset>
        <legend class="label">Destinations that they can add</legend>
        {Object.entries(DESTINATION_KINDS).map(([name, kind]) => (
          <Check name={name} checked={isTicked(name)}>{kind.title}</Check>
        ))}
      </fieldset>
    </Section>
  );
}
