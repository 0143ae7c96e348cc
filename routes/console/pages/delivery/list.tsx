/** An endpoint's deliveries: the filters, one row for each event, and beside them the one that is open. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import type { DeliveryHistory } from "../../../../actors/delivery/history/read_delivery.ts";
import type { ListedDelivery } from "../../../../actors/search/endpoint_deliveries.ts";
import { hasRequest } from "../../../../lib/failures/attempt_errors.ts";
import { idOfKey } from "../../../../lib/ids.ts";
import { isUnverified } from "../../../../lib/store/rows/endpoints.ts";
import { RefusedFilter, TimeRange } from "../../filters.tsx";
import { count, escapeBidi } from "../../format.ts";
import { offers } from "../../offers.ts";
import { HttpStatus } from "../../parts/attempt_status.tsx";
import type { ConsoleContext, Html } from "../../table.ts";
import { toInputTime } from "../../time/input.ts";
import { Empty, Field, Icon, Live, Moment, SearchBox, StatusBadge, statusWord, Tabs } from "../../ui/kit.ts";
import { mayOperate } from "../endpoint/acts.tsx";
import { baseOf, type EndpointProps } from "../endpoint/frame.tsx";
import { STATUS_OF, TypeName } from "../events/cells.tsx";
import { ExportMenu } from "../export/menu.tsx";
import { listHref, paneHref } from "./links.ts";
import { DeliveryPane } from "./pane.tsx";
import { type DeliveryList, exportOf, FILTERS, filterValue, STATUS_FILTERS } from "./query.ts";
import type { StateProps } from "../endpoint/incident.tsx";

interface ListProps extends StateProps {
  list: DeliveryList;
  open: DeliveryHistory | null;
  isLive: boolean;
}

/** Rare statuses are chosen in the filter menu. */
const SEGMENTS = ["", "delivered", "pending", "retrying", "failed"] as const;

export function Deliveries(p: ListProps): Html {
  const { c, endpoint, list, open } = p;
  const retrying = endpoint.row.enabled && p.state.retrying
    ? <span class="desktop-only">{count(p.state.retrying)}</span>
    : null;
  const tabs = SEGMENTS.map((status) => ({
    href: listHref(c, { status }),
    text: status === "" ? "All" : <>{statusWord(status)} {status === "retrying" && retrying}</>,
    current: status === filterValue(c, "status"),
  }));
  return (
    <section class="card" id="deliveries" aria-label="Deliveries">
      <div class="card-head">
        <h2>Deliveries</h2>
        <Tabs label="Status" as="segments" tabs={tabs} />
        <FilterForm {...p} />
        {p.isLive && <Live id="endpoint" />}
        <ActiveFilters {...p} />
      </div>
      <RefusedFilter errors={list.errors} />
      <div class={open || c.query.get("event") ? "split" : ""} id="split" hidden={list.errors.length > 0}>
        <div class="split-list">
          {list.deliveries.length === 0
            ? <NoDeliveries {...p} />
            : <ul class="items">{list.deliveries.map((delivery) => <Row {...p} delivery={delivery} />)}</ul>}
          <div class="card-foot wrap">
            {offers(c, "export") && (list.deliveries.length > 0 || isFiltered(c)) && (
              <ExportMenu
                list={`${baseOf(endpoint.row)}/deliveries`}
                {...exportOf(c, list)}
              />
            )}
            {endpoint.health?.last_failure_at
              ? <a class="link" href={`${baseOf(endpoint.row)}/attempts`}>Failed attempts</a>
              : null}
            {(c.query.get("cursor") || list.cursor) && (
              <nav class="row push" aria-label="Pages">
                {c.query.get("cursor") && <a class="button" href={listHref(c, {})}>Newest</a>}
                {list.cursor && (
                  <a class="button" rel="next" href={listHref(c, { cursor: list.cursor })}>Older</a>
                )}
              </nav>
            )}
          </div>
        </div>
        {(open || c.query.get("event")) && (
          <section class="pane stack" id="detail" aria-label="Delivery" tabindex={-1}>
            <a class="back phone-only" href="#deliveries">
              <Icon name="chevronLeft" />Deliveries
            </a>
            {open
              ? (
                <DeliveryPane
                  c={c}
                  endpoint={endpoint}
                  delivery={open}
                  typeSent={list.excerpts.get(open.key)?.typeSent}
                />
              )
              : (
                <Empty title="Delivery not found">
                  The event has expired, or it was not for this endpoint.
                </Empty>
              )}
          </section>
        )}
      </div>
    </section>
  );
}

const isFiltered = (c: ConsoleContext): boolean => FILTERS.some((name) => filterValue(c, name) !== "");

function FilterForm({ c, endpoint }: EndpointProps): Html {
  const given = (name: string): string => filterValue(c, name);
  const label = holds(c.visitor.key, "events:read") ? "Search ID or payload" : "Search ID";
  return (
    <form class="row" action={`${baseOf(endpoint.row)}#deliveries`} role="search" aria-label="Deliveries">
      <SearchBox short label={label} value={given("q")} />
      <button type="button" class="button square" popovertarget="delivery-filters" aria-label="Filters">
        <Icon name="listFilter" />
      </button>
      <div class="menu" id="delivery-filters" popover="auto">
        <div class="card-body stack">
          <Field id="status" label="Status">
            <select class="input" id="status" name="status">
              <option value="">All</option>
              <option value="undelivered" selected={given("status") === "undelivered"}>Undelivered</option>
              {STATUS_FILTERS.map((status) => (
                <option value={status} selected={given("status") === status}>{statusWord(status)}</option>
              ))}
            </select>
          </Field>
          <Field id="type" label="Event type">
            <input class="input" id="type" name="type" value={given("type")} />
          </Field>
          <TimeRange from="after" to="before" given={given} />
          <input type="submit" class="button primary" value="Apply" />
        </div>
      </div>
    </form>
  );
}

/** The filters of the closed menu, each as a link that removes it. */
function ActiveFilters({ c }: EndpointProps): Html {
  const time = (name: string): string => toInputTime(filterValue(c, name)).replace(/(?<=\d)T/, " ");
  const status = filterValue(c, "status");
  const active = Object.entries({
    status: SEGMENTS.some((one) => one === status) ? "" : status,
    type: filterValue(c, "type"),
    after: time("after") && `From ${time("after")}`,
    before: time("before") && `To ${time("before")}`,
  }).filter(([, text]) => text !== "");
  return active.length === 0 ? null : (
    <div class="row wrap active-filters">
      {active.map(([name, text]) => (
        <a class="button small" href={listHref(c, { [name]: null })} aria-label={`Remove filter ${text}`}>
          <span class="clip">{text}</span>
          <Icon name="x" />
        </a>
      ))}
    </div>
  );
}

function Row({ c, list, open, delivery }: ListProps & { delivery: ListedDelivery }): Html {
  const { key, row, attempt } = delivery, id = row.id ?? idOfKey(key);
  const { lead, rest } = list.excerpts.get(key) ?? { lead: row.kind === "custom" ? row.owner : "", rest: id };
  return (
    <li id={`delivery-${key}`}>
      <a href={paneHref(c, id)} data-into="endpoint" aria-current={key === open?.key ? "true" : undefined}>
        <span class="status">
          <StatusBadge quiet status={STATUS_OF[delivery.status]} />
        </span>
        <span class="grow">
          <b class="clip">
            <TypeName type={row.type} sent={list.excerpts.get(key)?.typeSent} />
          </b>
          <small class="clip">{escapeBidi([lead, rest].filter(Boolean).join(" · ")) || id}</small>
        </span>
        {attempt && hasRequest(attempt) && <HttpStatus attempt={attempt} />}
        <small>
          <Moment at={row.at} now={c.now} seconds />
        </small>
      </a>
    </li>
  );
}

function NoDeliveries({ c, endpoint, list }: ListProps): Html {
  const base = baseOf(endpoint.row);
  if (list.cursor !== null) {
    return <Empty title="No matches so far">Older events are not searched yet.</Empty>;
  }
  if (isFiltered(c)) {
    const clear = <a class="button" href={`${base}#deliveries`}>Clear filters</a>;
    return <Empty title="No deliveries match" icon="search" action={clear} />;
  }
  const mayTest = mayOperate(c.visitor, endpoint) && !isUnverified(endpoint.row);
  return (
    <Empty title="No deliveries yet" icon="send">
      {mayTest && (
        <>
          <a href={`${base}/test`} data-dialog>Send an example event</a> to check the receiver.
        </>
      )}
    </Empty>
  );
}
