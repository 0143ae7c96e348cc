/** The newest attempts that failed, over all endpoints of a place and below it. */
import { type Endpoint, endpointsOf, placeOf, tenantNames } from "../reach.ts";
import { HelpLink } from "../help/links.tsx";
import { nowOf } from "../../../actors/incidents/incidents.ts";
import { count } from "../format.ts";
import { type ConsoleContext, page, type PageView } from "../table.ts";
import { Card, Empty, Head, LiveBar } from "../ui/kit.ts";
import { ExportMenu } from "./export/menu.tsx";
import { AttemptRows, newestOf } from "./live.tsx";

const SHOWN = 50;
/** So many endpoints are looked at, the worst first, and so many attempts of each are shown: none hides the others. */
const MAX_ENDPOINTS = 50, OF_EACH = 10;

const lastFailure = ({ health }: Endpoint): number => health?.last_failure_at ?? 0;

export async function attemptsPage(c: ConsoleContext): Promise<PageView> {
  const reach = { kv: c.services.kv, key: c.visitor.key };
  const place = await placeOf(reach, c.params.scope!), wide = place.tenant === null;
  const endpoints: Pick<Endpoint, "row">[] = wide
    ? (await nowOf(c.services, place)).found
    : (await endpointsOf(reach, place)).sort((a, b) => lastFailure(b) - lastFailure(a));
  const looked = endpoints.slice(0, MAX_ENDPOINTS);
  const attempts = await newestOf(
    reach,
    looked,
    OF_EACH,
    ({ status }) => status === "failed" || status === "dead",
  );
  const owners = wide ? await tenantNames(reach, looked.map(({ row }) => row.tenant_id)) : null;
  return page(
    "Failed attempts",
    <>
      <Head
        title="Failed attempts"
        lead={wide
          ? "The latest failed attempts of all tenants, at endpoints with an open incident."
          : "The latest failed attempts at all endpoints."}
      >
        <LiveBar id="attempts" refresh={c.url.pathname} />
        <HelpLink topic="failures" visitor={c.visitor} />
        <ExportMenu list={c.url.pathname} query={c.query} />
      </Head>
      <div class="stack" id="attempts" data-live="5000">
        <Card
          title="Newest first"
          hint={endpoints.length > MAX_ENDPOINTS
            ? `The ${MAX_ENDPOINTS} most affected of ${
              count(endpoints.length)
            } endpoints, up to ${OF_EACH} attempts each`
            : `Up to ${OF_EACH} per endpoint. The export has all.`}
          flush
        >
          {attempts.length === 0
            ? <Empty title="No failed attempts">No endpoint has failed recently.</Empty>
            : (
              <AttemptRows
                attempts={attempts.slice(0, SHOWN)}
                now={c.now}
                scheduleOf={c.services.scheduleOf}
                owners={owners}
              />
            )}
        </Card>
      </div>
    </>,
    { place, nav: "events" },
  );
}
