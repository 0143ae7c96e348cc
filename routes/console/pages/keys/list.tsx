/** The API keys of a tenant or partner. The platform's list has those of all scopes. */
import { readPartners } from "../../../../actors/accounts/tenants/lists.ts";
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { actorText } from "../../../../actors/audit/actor_text.ts";
import type { PartnerId, TenantId } from "../../../../lib/ids.ts";
import { nameFor, placeOf, type Reach, tenantNames } from "../../reach.ts";
import type { List } from "../../shapes.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../table.ts";
import { Card, Empty, Icon, Note, pager, Table, Th, Time } from "../../ui/kit.ts";
import {
  isActive,
  type KeyShown,
  keysPath,
  KeyState,
  LEVEL_NAMES,
  permissionsText,
  placePathOf,
  SettingsHead,
} from "./shared.tsx";

/** The names of the keys' tenants and partners, by id. */
async function scopeNames(reach: Reach, keys: KeyShown[]): Promise<Map<string, string>> {
  const [tenants, partners] = await Promise.all([
    tenantNames(reach, keys.map(({ tenant_id }) => tenant_id as TenantId | null)),
    readPartners(reach.kv, keys.map(({ partner_id }) => partner_id as PartnerId | null)),
  ]);
  return new Map<string, string>([
    ...tenants,
    ...partners.map((row) => [row.id, nameFor(reach.key, row)] as const),
  ]);
}

export async function keyListPage(c: ConsoleContext): Promise<PageView> {
  const reach = { kv: c.services.kv, key: c.visitor.key }, place = await placeOf(reach, c.params.scope!);
  const list = await c.api.call<List<KeyShown>>("GET /v1/keys", {
    query: {
      tenant_id: place.tenant?.id,
      partner_id: place.partner?.id,
      all_scopes: place.scope.level === "platform" ? "true" : undefined,
      cursor: c.query.get("cursor") ?? undefined,
    },
  });
  const names = await scopeNames(reach, list.data);
  const head = ["Key", "Status", "Scope", "Access", "Added", "Expires", null].map((text) => <Th>{text}</Th>);
  const rows = list.data.map((shown) => keyRow(c, shown, names.get(placePathOf(shown))));
  return page(
    "API keys",
    <>
      <SettingsHead c={c} place={place}>
        <a class="button primary" href={`${keysPath(place)}/new`}>
          <Icon name="plus" />Add API key
        </a>
      </SettingsHead>
      {c.query.get("done") === "revoked" && <Note tone="ok" title="The key is revoked." />}
      <Card flush footer={pager(c.url, list.next_cursor)}>
        {rows.length > 0
          ? <Table label="API keys" head={head}>{rows}</Table>
          : <Empty icon="keyRound" title="No API keys yet">Add one for each application or person.</Empty>}
      </Card>
    </>,
    { place, nav: "settings" },
  );
}

function keyRow(c: ConsoleContext, shown: KeyShown, scope: string | undefined): Html {
  const { key } = c.visitor, { id, name, permissions, expires_at, created_by } = shown;
  const mayChange = isActive(shown, c.now) && permissions.every((one) => holds(key, one));
  const action = (verb: string): Html => (
    <a
      class="button small"
      href={`/console/keys/${id}/${verb.toLowerCase()}`}
      aria-label={`${verb} ${name}`}
      data-dialog
    >
      {verb}
    </a>
  );
  return (
    <tr>
      <th scope="row">
        <b class="break">{name}</b> {id === key.id && <span class="tag">This session</span>}
        <small class="mono">{id}</small>
      </th>
      <td>
        <KeyState shown={shown} now={c.now} />
      </td>
      <td>
        {LEVEL_NAMES[shown.level]}
        {scope && (
          <small class="clip">
            <a href={`/console/${placePathOf(shown)}/keys`}>{scope}</a>
          </small>
        )}
      </td>
      <td>{permissionsText(shown)}</td>
      <td>
        <Time at={Date.parse(shown.created_at)} now={c.now} />
        {created_by && (
          <small class="clip" title={created_by.email ?? undefined}>by {actorText(created_by)}</small>
        )}
      </td>
      <td>{expires_at === null ? "Never" : <Time at={Date.parse(expires_at)} now={c.now} />}</td>
      <td>
        {mayChange && (
          <div class="row">
            <span class="push" />
            {["Rotate", "Revoke"].map(action)}
          </div>
        )}
      </td>
    </tr>
  );
}
