/** The API keys of a tenant or partner. The platform's list has those of all scopes. */
import { holds } from "../../../../actors/accounts/reach.ts";
import type { PartnerId, TenantId } from "../../../../lib/ids.ts";
import { getAll } from "../../../../lib/store/kv.ts";
import { permission } from "../../../../lib/store/rows/control.ts";
import { tenantKeys } from "../../../../lib/store/rows/tenants.ts";
import { nameFor, placeOf, tenantNames } from "../../reach.ts";
import type { List } from "../../shapes.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../table.ts";
import { Card, Empty, Head, Note, pager, Table, Th, Time } from "../../ui/kit.ts";
import { isActive, type KeyShown, keysPath, KeyState, LEVEL_NAMES, placePathOf } from "./shared.tsx";

const LEADS = {
  platform: "Keys of the platform, its partners and its tenants.",
  partner: "Keys of this partner. Each tenant's keys are on that tenant's page.",
  tenant: "Keys that can access only this tenant.",
};

/** The names of the keys' tenants and partners, by id. */
async function scopeNames(
  { services: { kv }, visitor: { key } }: ConsoleContext,
  keys: KeyShown[],
): Promise<Map<string, string>> {
  const partnerIds = [...new Set(keys.flatMap(({ partner_id }) => partner_id ?? []))] as PartnerId[];
  const [tenants, partners] = await Promise.all([
    tenantNames({ kv, key }, keys.map(({ tenant_id }) => tenant_id as TenantId | null)),
    getAll(kv, partnerIds.map(tenantKeys.partner)),
  ]);
  const names = new Map<string, string>(tenants);
  for (const { value } of partners) if (value !== null) names.set(value.id, nameFor(key, value));
  return names;
}

export async function keyListPage(c: ConsoleContext): Promise<PageView> {
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!);
  const list = await c.api.call<List<KeyShown>>("GET /v1/keys", {
    query: {
      tenant_id: place.tenant?.id,
      partner_id: place.partner?.id,
      all_scopes: place.scope.level === "platform" ? "true" : undefined,
      cursor: c.query.get("cursor") ?? undefined,
    },
  });
  const names = await scopeNames(c, list.data);
  return page(
    "API keys",
    <>
      <Head title="API keys" lead={LEADS[place.scope.level]}>
        <a class="button primary" href={`${keysPath(place)}/new`}>New API key</a>
      </Head>
      <div class="stack">
        {c.query.get("done") === "revoked" ? <Note tone="ok" title="The key is revoked." /> : null}
        <Card title="Keys" hint="Newest first" flush footer={pager(c.url, list.next_cursor)}>
          {list.data.length === 0
            ? (
              <Empty title="No API keys yet">
                Create one for each application or person that needs access.
              </Empty>
            )
            : (
              <Table
                label="API keys"
                head={["Key", "State", "Scope", "Permissions", "Created", "Expires"].map((text) => (
                  <Th>{text}</Th>
                ))}
              >
                {list.data.map((shown) => (
                  <KeyRow
                    c={c}
                    shown={shown}
                    scope={names.get(placePathOf(shown))}
                  />
                ))}
              </Table>
            )}
        </Card>
      </div>
    </>,
    { place, nav: "settings" },
  );
}

function KeyRow(
  { c, shown, scope }: { c: ConsoleContext; shown: KeyShown; scope: string | undefined },
): Html {
  const { key } = c.visitor, { id, name, permissions, expires_at } = shown;
  const mayChange = isActive(shown, c.now) && permissions.every((one) => holds(key, one));
  return (
    <tr>
      <th scope="row" class="wrap key-name">
        {name}
        <span class="sub mono">{id}</span>
        {id === key.id ? <span class="sub">Used by this session</span> : null}
        {mayChange
          ? (
            <span class="sub">
              <a href={`/console/keys/${id}/rotate`} aria-label={`Rotate ${name}`}>Rotate</a>
              {" · "}
              <a href={`/console/keys/${id}/revoke`} aria-label={`Revoke ${name}`}>Revoke</a>
            </span>
          )
          : null}
      </th>
      <td>
        <KeyState shown={shown} now={c.now} />
      </td>
      <td>
        {LEVEL_NAMES[shown.level]}
        {scope === undefined ? null : (
          <span class="sub">
            <a href={`/console/${placePathOf(shown)}/keys`}>{scope}</a>
          </span>
        )}
      </td>
      <td class="small">
        {permission.options.every((one) => holds(shown, one)) ? "All" : permissions.join(", ")}
      </td>
      <td class="nowrap">
        <Time at={Date.parse(shown.created_at)} now={c.now} />
      </td>
      <td class="nowrap">
        {expires_at === null ? "Never" : <Time at={Date.parse(expires_at)} now={c.now} />}
      </td>
    </tr>
  );
}
