/** What the pages of API keys share: a key as the API returns it, its scope and state, and the page of a new secret. */
import type { KeyLevel, Permission } from "../../../../lib/store/rows/control.ts";
import type { Place } from "../../reach.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../table.ts";
import { Card, Head, Note, Pill, Secret, Time } from "../../ui/kit.ts";

export interface KeyShown {
  id: string;
  name: string;
  level: KeyLevel;
  partner_id: string | null;
  tenant_id: string | null;
  identity_id: string | null;
  permissions: Permission[];
  expires_at: string | null;
  revoked_at: string | null;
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

export function KeyFacts({ shown, place, now }: { shown: KeyShown; place: Place; now: number }): Html {
  return (
    <dl class="facts wide">
      <dt>Name</dt>
      <dd class="wrap">{shown.name}</dd>
      <dt>Id</dt>
      <dd class="mono wrap">{shown.id}</dd>
      <dt>Scope</dt>
      <dd class="wrap">
        {LEVEL_NAMES[shown.level]}
        {shown.level === "platform" ? ": all tenants" : `: ${shown.identity_id ?? place.name}`}
      </dd>
      <dt>Permissions</dt>
      <dd class="mono">{shown.permissions.join(", ")}</dd>
      <dt>Expires</dt>
      <dd>
        {shown.expires_at === null ? "Never" : <Time full at={Date.parse(shown.expires_at)} now={now} />}
      </dd>
      <dt>State</dt>
      <dd>
        <KeyState shown={shown} now={now} />
      </dd>
    </dl>
  );
}

/** The response to the form that created a key. A repeat of that form gets the key without its secret. */
export function newKeyPage(c: ConsoleContext, shown: KeyShown, place: Place, more: Html = null): PageView {
  return page(
    "API key created",
    <>
      <Head title="API key created" crumbs={[[keysPath(place), "API keys"]]} />
      <div class="stack">
        {shown.secret === undefined
          ? (
            <Note tone="warn" title="This form was already submitted. No second key was created.">
              <p>
                The key was shown then. If you did not copy it,{" "}
                <a href={`/console/keys/${shown.id}/rotate`}>rotate it</a>.
              </p>
            </Note>
          )
          : (
            <>
              <Note tone="ok" title="Copy the key now. It is not shown again." />
              <Secret id="secret" text={shown.secret} />
            </>
          )}
        {more}
        <Card title="Key" footer={<a href={keysPath(place)}>Back to the API keys</a>}>
          <KeyFacts shown={shown} place={place} now={c.now} />
        </Card>
      </div>
    </>,
    { place, nav: "settings", status: shown.secret === undefined ? 200 : 201 },
  );
}
