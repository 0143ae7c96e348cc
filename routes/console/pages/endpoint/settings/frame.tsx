/** What the pages of an endpoint's settings share: the endpoint's header, and the list of sections. */
import { appliesTo } from "../../../../../actors/accounts/endpoints/settings/applicable.ts";
import { withoutPolicy } from "../../../../../actors/delivery/model/endpoint_policy.ts";
import { kindNameOf } from "../../../../../lib/destinations/kinds.ts";
import type { EndpointRow } from "../../../../../lib/store/rows/endpoints.ts";
import { advertises, offers } from "../../../offers.ts";
import type { Endpoint, Place } from "../../../reach.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../../table.ts";
import { Tabs } from "../../../ui/kit.ts";
import { mayManage } from "../acts.tsx";
import { type EndpointForm, partsFor } from "../form/part.ts";
import { baseOf, EndpointHead } from "../frame.tsx";
import { endpointOfPath } from "../lookup.ts";
import { sectionPath, SECTIONS } from "./sections.ts";
import { readVersions } from "../../../../../lib/store/events/version_list.ts";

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

export const hasSection = (f: SettingsForm, name: string): boolean =>
  name === "signing" && appliesTo("secret", f.kind, f.row.url) ||
  partsFor(f, [...SECTIONS[name]!.parts, ...SECTIONS[name]!.rare?.parts ?? []]).length > 0;

/** @param current a name of `SECTIONS`, `version`, `transformation` or `email-alerts` */
export async function settingsFrame(
  c: ConsoleContext,
  endpoint: Found,
  current: string,
  body: Html,
): Promise<PageView> {
  const f = formOf(c, endpoint), isIdentity = c.visitor.key.level === "identity";
  const tab = (name: string, text: string, path = sectionPath(name)) => ({
    href: baseOf(f.row) + path,
    text,
    current: name === current,
  });
  const tabs = Object.keys(SECTIONS).filter((name) => hasSection(f, name)).map((name) =>
    tab(name, SECTIONS[name]!.title)
  );
  const versions = f.row.source ? [] : await readVersions(c.services.kv),
    hasCode = !isIdentity && !f.row.source;
  if (versions.length > 0) tabs.push(tab("version", "Payload version"));
  if (hasCode && offers(c, "transformations")) tabs.push(tab("transformation", "Transformation"));
  if (!isIdentity && advertises(c, "email_alerts")) {
    tabs.push(tab("email-alerts", "E-mail alerts", "/email-alerts"));
  }
  return page(
    `${tabs.find((one) => one.current)?.text ?? "Endpoint"} · Settings`,
    <>
      <EndpointHead c={c} endpoint={endpoint} />
      <div class="endpoint-settings">
        <Tabs as="nav" label="Endpoint settings" tabs={tabs} />
        <div class="stack">{body}</div>
      </div>
    </>,
    { place: endpoint.place, nav: "endpoints" },
  );
}
