/** An endpoint's page: its incident, its figures and its deliveries. It updates as a whole, so its badges agree. */
import { heldBy } from "../../../../actors/delivery/model/target.ts";
import { ResendProgress } from "../resend/progress.tsx";
import { readHealth } from "../../../../actors/accounts/endpoints/summaries.ts";
import { readsAnswers } from "../../../../actors/accounts/model/reach.ts";
import type { DeliveryHistory } from "../../../../actors/delivery/history/read_delivery.ts";
import { readEndpointState } from "../../../../actors/incidents/endpoint_state.ts";
import { idOfKey } from "../../../../lib/ids.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { chartsOfEndpoint } from "../../charts/card.tsx";
import { OwnFaultNotes } from "../../own_faults.tsx";
import { type ConsoleContext, page, type PageView } from "../../table.ts";
import { Note } from "../../ui/kit.ts";
import { Deliveries } from "../delivery/list.tsx";
import { type DeliveryList, filterValue, PAGE_ROWS, readDeliveryList } from "../delivery/query.ts";
import { Totals, TypeResults } from "./figures.tsx";
import { EndpointHead } from "./frame.tsx";
import { IncidentBanner, type StateProps } from "./incident.tsx";
import { deliveryAt, endpointOfPath } from "./lookup.ts";
import { waitingOwners } from "./order.tsx";

/** Only for actions whose result the page does not show. */
const DONE: ReadonlyMap<string | null, string> = new Map(Object.entries({
  verified: "Verified. The receiver passed the challenge.",
  skip: "Skipped. The event no longer blocks its owner, and can still be resent.",
  ended: "Nothing to skip: that event was no longer waiting.",
}));

/** How often the page updates: while the open delivery is about to be sent, while any are, and otherwise. */
const SENDING_MS = 750, BUSY_MS = 2_000, IDLE_MS = 5_000;

export async function endpointPage(c: ConsoleContext): Promise<PageView> {
  const found = await endpointOfPath(c), { row, place } = found, named = c.query.get("event");
  // The open delivery is read first, so that the rest of the page is at least as new as its result.
  const chosen = named ? await deliveryAt(c, row, named) : null;
  const health = chosen === null ? found.health : await readHealth(c.services.kv, row.id),
    endpoint = { ...found, health };
  const state = await readEndpointState(c.services, endpoint, readsAnswers(c.visitor.key));
  const hasFigures = health !== null || state.results.length > 0 || c.query.has("range") ||
    state.hours.some(({ succeeded, failed }) => succeeded + failed > 0);
  const [list, owners, chart] = await Promise.all([
    readDeliveryList(c, state.target, state),
    waitingOwners({ c, endpoint, state }),
    hasFigures && chartsOfEndpoint(c, row, { hours: state.hours, usual: "day" }),
  ]);
  const [newest] = list.deliveries;
  const open = named || !newest ? chosen : await deliveryAt(c, row, newest.row.id ?? idOfKey(newest.key));
  const p = { c, endpoint, state },
    done = DONE.get(c.query.get("done")),
    intervalMs = updateInterval(p, list, open);
  return page(
    nameOf(row),
    <div class="stack" id="endpoint" data-live={intervalMs} data-live-query={open && `event=${open.id}`}>
      <EndpointHead
        {...p}
        hasUndelivered={needsResend(state)}
      />
      {done && <Note tone="ok" title={done} />}
      <OwnFaultNotes c={c} faults={c.services.guard.ownFaults.of([row.id]).map((fault) => ({ fault }))} />
      <IncidentBanner {...p} />
      <ResendProgress c={c} endpoint={endpoint} />
      {owners}
      {hasFigures && !c.visitor.portal && <Totals {...p} />}
      {hasFigures && (
        <div class="columns" id="last-day">
          <TypeResults {...p} />
          {chart}
        </div>
      )}
      <Deliveries {...p} list={list} open={open} isLive={intervalMs !== null} />
    </div>,
    { place, nav: "endpoints" },
  );
}

const needsResend = ({ row, status, retrying = 0, failed }: StateProps["state"]): boolean =>
  row.enabled && !row.paused_at && status !== "recovering" && retrying + failed > 0;

/** Null: the page stays as it is. A search may scan payloads, so it is repeated only for an attempt that is about to come. */
function updateInterval(
  { c, state }: StateProps,
  list: DeliveryList,
  open: DeliveryHistory | null,
): number | null {
  if (state.row.deleted_at !== null) return null;
  const isDue = open !== null && (open.isQueued || (open.nextAttemptAt ?? Infinity) <= c.now);
  if (isDue && state.row.enabled && heldBy(state.target) === null) return SENDING_MS;
  const isScan = filterValue(c, "q") !== "" || list.cursor !== null && list.deliveries.length < PAGE_ROWS;
  if (isScan || list.errors.length > 0) return null;
  return state.waiting + state.failed > 0 ? BUSY_MS : IDLE_MS;
}
