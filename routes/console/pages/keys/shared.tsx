/** What the pages of API keys share: a key as the API returns it, its scope and state, and the page of a new secret. */
import { type Role, ROLE_LABELS } from "../../../../actors/accounts/keys/roles.ts";
import type { ActorShown } from "../../../../actors/audit/actor.ts";
import { actorText } from "../../../../actors/audit/actor_text.ts";
import type { KeyLevel, Permission } from "../../../../lib/store/rows/control.ts";
import type { Place } from "../../reach.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../table.ts";
import { Card, Facts, Head, Moment, Note, Pill, Secret, Tabs } from "../../ui/kit.ts";
import { permittedTabs } from "../tenant/head.tsx";

export interface KeyShown {
  id: string;
  name: string;
  level: KeyLevel;
  partner_id: string | null;
  tenant_id: string | null;
  identity_id: string | null;
  permissions: Permission[];
  role: Role | null;
  expires_at: string | null;
  revoked_at: string | null;
  created_by: ActorShown | null;
  created_at: string;
  /** Only in the first response to the request that created it. */
  secret?: string;
}

export const LEVEL_NAMES: Record<KeyLevel, string> = {
  platform: "Platform",
  partner: "Partner",
  tenant: "Tenant",
  identity: "Identity",
};

/** The `{scope}` of the key's place. */
export const placePathOf = (key: KeyShown): string => key.tenant_id ?? key.partner_id ?? "platform";

export const keysPath = (place: Place): string => `/console/${place.path}/keys`;

export const isActive = ({ revoked_at, expires_at }: KeyShown, now: number): boolean =>
  revoked_at === null && (expires_at === null || Date.parse(expires_at) > now);

export const KeyState = ({ shown, now }: { shown: KeyShown; now: number }): Html =>
  isActive(shown, now)
    ? <Pill tone="ok">Active</Pill>
    : <Pill tone="idle">{shown.revoked_at === null ? "Expired" : "Revoked"}</Pill>;

export const permissionsText = ({ role, permissions }: KeyShown): string =>
  role ? ROLE_LABELS[role] : permissions.join(", ");

export const KeyFacts = ({ shown, place, now }: { shown: KeyShown; place: Place; now: number }): Html => (
  <Facts
    of={{
      Name: shown.name,
      Scope: `${LEVEL_NAMES[shown.level]}: ${
        shown.level === "platform" ? "all tenants" : shown.identity_id ?? place.name
      }`,
      Expires: shown.expires_at === null ? "Never" : <Moment at={Date.parse(shown.expires_at)} now={now} />,
      Permissions: permissionsText(shown),
      "Added by": shown.created_by && actorText(shown.created_by),
      ID: <code>{shown.id}</code>,
    }}
  />
);

/** The heading and the tabs of Settings. */
export const SettingsHead = (p: { c: ConsoleContext; place: Place; children?: Html }): Html => (
  <div>
    <Head title="Settings">{p.children}</Head>
    <Tabs
      label="Settings"
      tabs={permittedTabs(p.c, p.place, [
        ["keys", "API keys", "keys:manage"],
        ["team", "Team", "keys:manage"],
        ["audit", "Audit log", "audit:read"],
      ]).filter(({ text }) => text !== "Team" || p.place.scope.level === "platform")}
    />
  </div>
);

/** The response to the form that created a key. A repeat of that form gets the key without its secret. */
export function newKeyPage(c: ConsoleContext, shown: KeyShown, place: Place, more: Html = null): PageView {
  return page(
    "API key added",
    <div class="stack narrow">
      <Head title="API key added" back={[keysPath(place), "API keys"]} />
      {shown.secret
        ? <Note tone="ok" title="Copy the key now. It is not shown again." />
        : (
          <Note tone="warn" title="This form was already submitted. No second key was created.">
            If you did not copy the key, <a href={`/console/keys/${shown.id}/rotate`}>rotate it</a>.
          </Note>
        )}
      {more}
      <Card>
        {shown.secret && <Secret id="secret" text={shown.secret} />}
        <KeyFacts shown={shown} place={place} now={c.now} />
      </Card>
    </div>,
    { place, nav: "settings", status: shown.secret === undefined ? 200 : 201 },
  );
}
