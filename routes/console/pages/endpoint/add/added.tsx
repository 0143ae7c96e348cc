/** The page after adding an endpoint: its signing secret, and a test whose result appears without leaving the page. */
import { appliesTo } from "../../../../../actors/accounts/endpoints/settings/applicable.ts";
import { EgressAddressHint } from "../../../egress_addresses.tsx";
import { endpointOf } from "../../../reach.ts";
import type { EndpointCreated } from "../../../shapes.ts";
import { page, type PageView } from "../../../table.ts";
import { Card, Head, Note } from "../../../ui/kit.ts";
import { Warnings } from "../form/filter.tsx";
import type { EndpointForm } from "../form/part.ts";
import { TestForm } from "../send_test.tsx";
import { NewSecret } from "../settings/secret.tsx";

export async function addedPage(f: EndpointForm, made: EndpointCreated): Promise<PageView> {
  const { c, place } = f, base = `/console/endpoints/${made.id}`;
  const endpoint = await endpointOf({ kv: c.services.kv, key: c.visitor.key }, made.id);
  const guide = f.kind === "webhook" && place.tenant !== null && (
    <a class="button ghost" href={`/console/${place.path}/verify?endpoint=${made.id}`}>Verify signatures</a>
  );
  const body = (
    <div class="stack narrow">
      <Head
        title="Endpoint added"
        lead={endpoint.row.url}
        back={[`/console/${place.path}/endpoints`, "Endpoints"]}
      />
      <Warnings warnings={made.warnings ?? []} />
      {appliesTo("secret", f.kind) && (
        <Card title="Signing secret">
          <NewSecret secret={made.secret} place={place} />
          <EgressAddressHint addresses={c.services.config.egressAddresses} />
        </Card>
      )}
      {made.require_verification
        ? (
          <Note
            tone="info"
            title="Events wait until you have set up the receiver and verified the endpoint on its page."
          />
        )
        : (
          <Card title="Test the endpoint">
            <TestForm c={c} endpoint={endpoint} />
          </Card>
        )}
      <div class="row wrap">
        <a class="button" href={base}>View endpoint</a>
        {guide}
        <a class="button ghost" href={`${base}/settings`}>Settings</a>
      </div>
    </div>
  );
  return page("Endpoint added", body, { place, nav: "endpoints" });
}
