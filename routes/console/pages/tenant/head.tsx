/** The heading and the tabs of a tenant's own pages. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import type { Permission } from "../../../../lib/store/rows/control.ts";
import { reachesTenants } from "../../frame/nav.ts";
import type { Place } from "../../reach.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { CopyId, Head, type Tab, Tabs } from "../../ui/kit.ts";

export function TenantHead({ c, place }: { c: ConsoleContext; place: Place }): Html {
  const tabs = permittedTabs(c, place, [
    ["settings", "Settings", "tenants:read"],
    ["email-alerts", "E-mail alerts", "webhooks:read"],
  ]);
  return (
    <>
      <Head title={place.name} back={reachesTenants(c.visitor) ? ["/console/tenants", "Tenants"] : undefined}>
        <CopyId id={place.path} />
      </Head>
      <Tabs label="Tenant" tabs={tabs} />
    </>
  );
}

/** The tabs for those pages of a place that the visitor may open. */
export const permittedTabs = (
  c: ConsoleContext,
  place: Place,
  pages: [path: string, text: string, needs: Permission][],
): Tab[] =>
  pages.filter(([, , needs]) => holds(c.visitor.key, needs)).map(([path, text]) => {
    const href = `/console/${place.path}/${path}`;
    return { href, text, current: c.url.pathname.startsWith(href) };
  });
