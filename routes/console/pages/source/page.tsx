/** One source: its status, URL, secrets, headers, endpoints and last requests. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { SOURCES_TENANT } from "../../../../actors/accounts/sources/default_tenant.ts";
import type { Provider } from "../../../../lib/sources/provider.ts";
import { providerOf } from "../../../../lib/sources/providers.ts";
import { handshakeStep } from "../../../../lib/sources/handshake_step.ts";
import type { SourceShown } from "../../../api/sources.ts";
import { zonedMoment } from "../../format.ts";
import { HelpLink } from "../../help/links.tsx";
import { endpointsOf, placeOf } from "../../reach.ts";
import { EndpointBadge } from "../../status.tsx";
import { type ConsoleContext, type Html, page, type PageView } from "../../table.ts";
import { Card, Head, Note, Secret, StatusBadge } from "../../ui/kit.ts";
import { lastRequests } from "./requests.tsx";
import { HeadersCard, RefusalsCard, StatusNotes } from "./status.tsx";

function noRetryNote({ title, retriesOnly }: Provider): string {
  return retriesOnly
    ? `${title} retries only ${retriesOnly}. Any other request is lost if it is rejected, or sent while this service is down.`
    : `${title} does not retry. A rejected request, or one sent while this service is down, loses the event.`;
}

export async function sourcePage(c: ConsoleContext): Promise<PageView> {
  const source = await c.api.call<SourceShown>("GET /v1/sources/{source_id}", { params: c.params });
  const reach = { kv: c.services.kv, key: c.visitor.key }, place = await placeOf(reach, source.tenant_id);
  const endpoints = (await endpointsOf(reach, place))
    .filter(({ row }) => row.source?.id === source.id && row.deleted_at === null);
  // Nobody has chosen the default tenant, so the page does not switch to it.
  const shown = source.tenant_external_id === SOURCES_TENANT ? await placeOf(reach, "platform") : place;
  const provider = providerOf({ provider: source.provider }), { title, secretHelp, neverRetries } = provider;
  const { url, previous_url_expires_at: end } = source, manages = holds(reach.key, "webhooks:manage");
  const action = (path: string, text: string): Html =>
    manages && <a class="button small" href={`${c.url.pathname}/${path}`} data-dialog>{text}…</a>;
  const whyNoUrl = manages ? "The master key does not decrypt the URL." : "You may not view the URL.";
  const body = (
    <>
      <Head
        title={source.name}
        lead={
          <span class="row">
            {title} <StatusBadge status={source.status!} />
          </span>
        }
        back={[`/console/${shown.path}/sources`, "Sources"]}
      >
        <HelpLink topic="sources" visitor={c.visitor} />
        {action("delete", "Delete")}
      </Head>
      {c.query.has("saved") && <Note tone="ok" title="Saved." />}
      <StatusNotes source={source} />
      <RefusalsCard source={source} now={c.now} />
      <Card title="URL to paste at the provider" hint={action("rotate-url", "Rotate URL")}>
        {url === null ? whyNoUrl : <Secret id="source-url" text={new URL(url, c.url).href} />}
        {url?.startsWith("/") && <p>If the provider needs another scheme or host, set PM_PUBLIC_URL.</p>}
        {end && <p>An earlier URL works until {zonedMoment(Date.parse(end), c.now)}.</p>}
        {neverRetries && <Note tone="info" title={noRetryNote(provider)} />}
      </Card>
      {source.handshake_token && (
        <Card title="Handshake token">
          <Secret id="handshake-token" text={source.handshake_token} />
          <p>{handshakeStep(source)}</p>
        </Card>
      )}
      <Card title="Secrets" hint={action("secrets", "Set secrets")}>
        {["None is", "One is", "Two are"][source.secret_count]} set. The secret is {secretHelp}.
      </Card>
      <HeadersCard source={source} action={action("headers", "Forward headers")} />
      <Card title="Endpoints" hint={action("add-endpoint", "Add endpoint")}>
        {endpoints.length === 0
          ? "This source has no endpoint yet."
          : endpoints.map((endpoint) => (
            <div class="row">
              <a class="link clip" href={`/console/endpoints/${endpoint.row.id}`}>{endpoint.row.url}</a>
              <EndpointBadge endpoint={endpoint} now={c.now} />
            </div>
          ))}
      </Card>
      {holds(reach.key, "events:read") && await lastRequests(c, source)}
    </>
  );
  return page(source.name, body, { place: shown, nav: "sources" });
}
