/** The console's Portal page: the snippet to paste and a preview, with branding and options, or with a tenant's links. */
import { previewTenant } from "../../../../actors/accounts/portal/preview.ts";
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { PORTAL_LINK_SNIPPET, portalSnippet } from "../../../../clients/portal_snippet.ts";
import { notFound } from "../../../../lib/errors.ts";
import { scopeDenied } from "../../../server/scope.ts";
import { type Refusal, refusalOf } from "../../forms/refusal.tsx";
import { ownsPortal } from "../../frame/nav.ts";
import { HelpLink } from "../../help/links.tsx";
import { nameFor, type Place, placeOf } from "../../reach.ts";
import type { ConsoleContext, ConsoleRow, View } from "../../table.ts";
import { get, page, post, redirect } from "../../table.ts";
import { Card, Check, Code, Empty, Head } from "../../ui/kit.ts";
import { ChooseTenantCard, createLink, type Link, LinkCard } from "./links.tsx";
import { BrandingCard, LABELS, OptionsCard, saveBranding, saveOptions } from "./settings.tsx";

type Outcome = { status: number; link?: Link; branding?: Refusal; "portal-options"?: Refusal };

async function portalPlace({ services: { kv }, visitor, params }: ConsoleContext): Promise<Place> {
  const place = await placeOf({ kv, key: visitor.key }, params.scope!);
  if (place.tenant === null && !ownsPortal(place, visitor)) throw notFound("route");
  if (visitor.portal || visitor.key.level === "identity") throw scopeDenied("operators set up the portal");
  return place;
}

async function portalPage(c: ConsoleContext, outcome: Outcome = { status: 200 }): Promise<View> {
  const place = await portalPlace(c), { key } = c.visitor;
  const tenant = place.tenant ?? await previewTenant(c.services.kv, key.partner_id);
  const snippet = portalSnippet(c.services.config.consoleUrl ?? c.url.origin);
  const switches = (
    <div class="row loose with-script">
      <Check name="standalone" checked={false}>Opened on its own</Check>
      <Check name="dark" checked={false}>Dark</Check>
    </div>
  );
  return page(
    "Portal",
    <>
      <Head title="Portal" lead="Your customers manage their webhooks inside your application.">
        <HelpLink topic="branding" visitor={c.visitor} />
      </Head>
      <div class="columns">
        <Code id="server" label="1. Get a link on your server" text={PORTAL_LINK_SNIPPET} />
        <Code id="snippet" label="2. Put it in a page of an allowed origin" text={snippet} />
      </div>
      <div class="columns top">
        {place.tenant
          ? <LinkCard c={c} link={outcome.link} />
          : !holds(key, "webhooks:manage")
          ? <ChooseTenantCard />
          : (
            <div class="stack">
              <BrandingCard c={c} refusal={outcome.branding ?? null} />
              <OptionsCard c={c} refusal={outcome["portal-options"] ?? null} />
            </div>
          )}
        <Card
          id="preview"
          title="Preview"
          hint={tenant && switches}
          footer={tenant && nameFor(key, tenant)}
          flush
        >
          {tenant
            ? <iframe title="Preview" src={`/console/preview/${tenant.id}`} width="100%" height="720" />
            : <Empty icon="appWindow" title="The preview appears with your first tenant" />}
        </Card>
      </div>
    </>,
    { place, nav: "portal", status: outcome.status },
  );
}

const saveRow = (id: keyof Outcome, save: (c: ConsoleContext) => Promise<void>): ConsoleRow =>
  post(`/{scope}/${id}`, "webhooks:manage", async (c) => {
    if ((await portalPlace(c)).tenant) throw notFound("route");
    return await save(c).then(
      () => redirect(`/console/${c.params.scope}/portal?saved=${id}#${id}`),
      (thrown) => portalPage(c, { status: 400, [id]: refusalOf(thrown, LABELS) }),
    );
  });

export const portalSetupRows: readonly ConsoleRow[] = [
  get("/{scope}/portal", "webhooks:operate", portalPage),
  saveRow("branding", saveBranding),
  saveRow("portal-options", saveOptions),
  post("/{scope}/access", "webhooks:operate", async (c) => {
    if (!(await portalPlace(c)).tenant) throw notFound("route");
    return await portalPage(c, { status: 201, link: await createLink(c) });
  }),
];
