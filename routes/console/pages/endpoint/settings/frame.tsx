/** What the pages of an endpoint's settings share: the endpoint's header, and the tabs. */
import { withoutPolicy } from "../../../../../actors/delivery/model/endpoint_policy.ts";
import { kindNameOf } from "../../../../../lib/destinations/kinds.ts";
import type { EndpointRow } from "../../../../../lib/store/rows/endpoints.ts";
import type { Endpoint, Place } from "../../../reach.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../../table.ts";
import { Icon, Tabs } from "../../../ui/kit.ts";
import { mayManage } from "../acts.tsx";
import type { EndpointForm } from "../form/part.ts";
import { baseOf, EndpointHead } from "../frame.tsx";
import { endpointOfPath } from "../lookup.ts";
import { advancedPages } from "./advanced_pages.ts";
import { ADVANCED, hasSection, sectionPath, TABS } from "./sections.ts";

type Found = Endpoint & { place: Place };
export type SettingsForm = EndpointForm & { row: EndpointRow; endpoint: Found };

export function formOf(c: ConsoleContext, endpoint: Found): SettingsForm {
  const row = withoutPolicy(endpoint.row),
    kind = kindNameOf(row);
  return {
    c,
    endpoint,
    place: endpoint.place,
    row,
    kind,
    isReadOnly: !mayManage(c.visitor, endpoint),
    refusal: null,
  };
}

/** The form of the endpoint in the path. @throws ApiError 403, 404 */
export const settingsForm = async (c: ConsoleContext): Promise<SettingsForm> =>
  formOf(c, await endpointOfPath(c));

/** @param current a name of `TABS`, or of a page below Advanced */
export async function settingsFrame(
  c: ConsoleContext,
  endpoint: Found,
  current: string,
  body: Html,
): Promise<PageView> {
  const f = formOf(c, endpoint), advanced = await advancedPages(f), isTab = Object.hasOwn(TABS, current);
  const hrefOf = (name: string): string => baseOf(f.row) + sectionPath(name);
  const tabs = Object.entries(TABS)
    .filter(([name]) => name === ADVANCED ? advanced.length > 0 : hasSection(f, name))
    .map(([name, text]) => ({ href: hrefOf(name), text, current: name === (isTab ? current : ADVANCED) }));
  return page(
    `${TABS[current] ?? advanced.find(({ name }) => name === current)?.title ?? "Endpoint"} · Settings`,
    <>
      <EndpointHead c={c} endpoint={endpoint} />
      <div class="endpoint-settings stack">
        <Tabs label="Endpoint settings" tabs={tabs} />
        {!isTab && advanced.length > 0 && (
          <a class="back" href={hrefOf(ADVANCED)}>
            <Icon name="chevronLeft" />All advanced settings
          </a>
        )}
        {body}
      </div>
    </>,
    { place: endpoint.place, nav: "endpoints" },
  );
}
