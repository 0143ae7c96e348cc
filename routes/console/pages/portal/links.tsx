/** The form that creates a tenant's portal link. */
import type { PortalMode } from "../../../../actors/accounts/portal/portal.ts";
import { PORTAL_MODES } from "../../../../actors/accounts/portal/link_limits.ts";
import { holds } from "../../../../actors/accounts/model/reach.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { Card, Check, Field, Form, Note, Secret, Time } from "../../ui/kit.ts";

/** A repeated request gets no `url`. */
export type Link = { url?: string; mode?: PortalMode; expires_at: string };

const ACCESS: Record<PortalMode, string> = {
  read: "Read only",
  operate: "Resend, test and pause",
  manage: "Manage endpoints",
};

const LIFETIMES = { "15": "15 minutes", "60": "1 hour", "1440": "1 day", "10080": "7 days" };

export const createLink = (c: ConsoleContext): Promise<Link> =>
  c.api.call("POST /v1/tenants/{tenant_id}/portal-links", {
    params: { tenant_id: c.params.scope! },
    body: { mode: c.form.get("mode"), expires_in_minutes: Number(c.form.get("minutes")) },
    once: c.form.get("once"),
  });

export const ChooseTenantCard = (): Html => (
  <Card title="Portal link">
    <p>
      <a href="/console/tenants">Choose a tenant</a>, then open Portal to get a link.
    </p>
  </Card>
);

export function LinkCard({ c, link }: { c: ConsoleContext; link: Link | undefined }): Html {
  const chosen = link?.mode ?? c.form.get("mode") ?? "read", minutes = c.form.get("minutes") ?? "60";
  return (
    <Card title="Portal link" id="links">
      <Form c={c} action={`/console/${c.params.scope}/access`} into="links" label="Portal link">
        <fieldset>
          <legend class="label">Access</legend>
          {PORTAL_MODES.filter((mode) => holds(c.visitor.key, `webhooks:${mode}`)).map((mode) => (
            <Check type="radio" name="mode" value={mode} checked={mode === chosen}>{ACCESS[mode]}</Check>
          ))}
        </fieldset>
        <Field id="minutes" label="Expires if unused after">
          <select id="minutes" name="minutes" class="input">
            {Object.entries(LIFETIMES).map(([n, text]) => (
              <option value={n} selected={n === minutes}>{text}</option>
            ))}
          </select>
        </Field>
        <button type="submit" class="button primary">Get link</button>
      </Form>
      {link && (
        <Note tone="info" title={link.url ? "Shown only once." : "Already sent: the link was shown then."}>
          {link.mode && `${ACCESS[link.mode]}. `}Valid for one sign-in, until{" "}
          <Time full at={Date.parse(link.expires_at)} now={c.now} />.
        </Note>
      )}
      {link?.url && <Secret id="link" text={link.url} />}
      {link?.url && <a class="button" href={link.url} target="_blank" rel="noopener">Open it yourself</a>}
    </Card>
  );
}
