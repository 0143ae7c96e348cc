/** An endpoint's deliveries: the list beside the one that is open, with filters, pages, and a part that renews itself. */
import { readAttempts } from "../../../actors/delivery/attempts/attempt_store.ts";
import { UNSENT } from "../../../lib/failures/attempt_errors.ts";
import type { AttemptId } from "../../../lib/ids.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import { type EndpointRow, isUnverified } from "../../../lib/store/rows/endpoints.ts";
import { refusedFields, RefusedFilter, TimeRange, warnedFields } from "../filters.tsx";
import { fromInputTime, span } from "../format.ts";
import { type Endpoint, endpointOf, type Place } from "../reach.ts";
import type { Delivery, List } from "../shapes.ts";
import { attemptText, outcomeText } from "../status.tsx";
import { attemptStatus, type FollowUp, readFollowUps } from "../parts/attempt_status.tsx";
import type { ConsoleContext, Html, PageView } from "../table.ts";
import { Empty, LiveBar, Mark, Moment, pager } from "../ui/kit.ts";
import { mayManage } from "./endpoint/acts.tsx";
import { baseOf, endpointFrame } from "./endpoint/frame.tsx";
import { ExportMenu } from "./export/menu.tsx";
import { openDelivery } from "./delivery/page.tsx";
import { healthAbove } from "./delivery/test_result.tsx";

const STATUSES = {
  "": "All",
  failed: "Failed",
  dead: "Dead",
  succeeded: "Delivered",
  skipped: "Skipped",
} as const;
const FILTERS = ["event_type", "event_id", "after", "before"] as const;

/** The list, with its newest delivery open. On a small screen the list is alone. */
export async function deliveriesPage(c: ConsoleContext): Promise<PageView> {
  const found = await endpointOf({ kv: c.services.kv, key: c.visitor.key }, c.params.webhook_id!);
  const list = await listOf(c, found.row), [newest] = list.data;
  const open = newest === undefined ? null : await openDelivery(c, found, newest.id);
  return sideBySide(c, found, list, open, "Deliveries", false);
}

/** The list with one delivery open. @throws ApiError 404 */
export async function deliveryPage(c: ConsoleContext): Promise<PageView> {
  const found = await endpointOf({ kv: c.services.kv, key: c.visitor.key }, c.params.webhook_id!);
  const open = await openDelivery(c, found, c.params.delivery_id!);
  return sideBySide(
    c,
    found,
    await listOf(c, found.row),
    open,
    `Delivery of ${open.attempt.event_type}`,
    true,
  );
}

function sideBySide(
  c: ConsoleContext,
  found: Endpoint & { place: Place },
  list: Deliveries,
  open: { attempt: AttemptRow; body: Html } | null,
  title: string,
  chosen: boolean,
): PageView {
  return endpointFrame(
    c,
    found,
    "/deliveries",
    title,
    <div class={chosen ? "chosen" : ""}>
      <Filters c={c} path={`${baseOf(found.row)}/deliveries`} errors={list.errors} />
      <div class="beside">
        <section class="card list" aria-label="Deliveries" hidden={list.errors.length > 0}>
          <Rows c={c} endpoint={found} list={list} here={open?.attempt ?? null} />
        </section>
        {open?.body}
      </div>
    </div>,
    healthAbove(found, open?.attempt ?? null, c.now),
  );
}

interface Deliveries extends List<Delivery> {
  errors: { id: string; message: string }[];
  followUps: ReadonlyMap<string, FollowUp>;
}

const given = (c: ConsoleContext, name: string): string => c.query.get(name)?.trim() ?? "";

/** A filter that the API refuses is shown with its field, not on a page of errors. */
async function listOf(c: ConsoleContext, row: EndpointRow): Promise<Deliveries> {
  try {
    const list = await c.api.call<List<Delivery>>("GET /v1/webhooks/{webhook_id}/deliveries", {
      params: { webhook_id: row.id },
      query: {
        status: given(c, "status"),
        event_type: given(c, "event_type"),
        event_id: given(c, "event_id"),
        after: fromInputTime(given(c, "after")),
        before: fromInputTime(given(c, "before")),
        cursor: c.query.get("cursor") ?? undefined,
      },
    });
    const { kv } = c.services, failed = list.data.filter(({ error }) => error !== null);
    const attempts = await readAttempts(kv, row.id, failed.map(({ id }) => id as AttemptId));
    const followUps = await readFollowUps(kv, row, attempts.filter((one) => one !== null));
    return { ...list, errors: warnedFields(list), followUps };
  } catch (thrown) {
    return { data: [], next_cursor: null, errors: refusedFields(thrown), followUps: new Map() };
  }
}

export { refusedFields, warnedFields };

function Filters({ c, path, errors }: { c: ConsoleContext; path: string; errors: Deliveries["errors"] }) {
  const status = given(c, "status"), filtered = FILTERS.some((name) => given(c, name) !== "");
  const withStatus = (value: string) => {
    const query = new URLSearchParams(c.query);
    query.delete("cursor");
    query.delete("done");
    query.set("status", value);
    if (value === "") query.delete("status");
    return `${path}${query.size === 0 ? "" : `?${query}`}`;
  };
  return (
    <div class="sieve">
      <nav class="choices" aria-label="Status">
        {Object.entries(STATUSES).map(([value, text]) => (
          <a href={withStatus(value)} {...(value === status ? { "aria-current": "true" } : {})}>{text}</a>
        ))}
      </nav>
      <details class="more" open={filtered || errors.length > 0}>
        <summary>Filter</summary>
        <form class="filters" method="get" action={path} role="search" aria-label="Deliveries">
          {status === "" ? null : <input type="hidden" name="status" value={status} />}
          <div class="field">
            <label for="event_type">Event type</label>
            <input id="event_type" name="event_type" value={given(c, "event_type")} size={15} />
          </div>
          <div class="field">
            <label for="event_id">Event id</label>
            <input id="event_id" name="event_id" value={given(c, "event_id")} size={15} placeholder="evt_…" />
          </div>
          <TimeRange from="after" to="before" given={(name) => given(c, name)} />
          <button type="submit">Filter</button>
          {filtered ? <a class="button quiet" href={path}>Clear</a> : null}
        </form>
      </details>
      {c.query.has("cursor") || errors.length > 0
        ? null
        : <LiveBar id="deliveries" refresh={c.url.pathname + c.url.search} />}
      <ExportMenu list={path} query={c.query} />
      <RefusedFilter errors={errors} />
    </div>
  );
}

function Rows(
  { c, endpoint, list, here }: {
    c: ConsoleContext;
    endpoint: Endpoint;
    list: Deliveries;
    here: AttemptRow | null;
  },
) {
  const { row } = endpoint, live = !c.query.has("cursor") && list.errors.length === 0;
  // Of a delivery with several attempts on the page the newest one stands for it.
  const newest = new Map<string, Delivery>();
  for (const one of list.data) if (!newest.has(one.event_id)) newest.set(one.event_id, one);
  const more = pager(c.url, list.next_cursor);
  return (
    <>
      <div id="deliveries" {...(live ? { "data-live": "5000" } : {})}>
        {newest.size === 0 ? <Nothing c={c} list={list} endpoint={endpoint} /> : (
          <ul>
            {[...newest.values()].map((one) => (
              <li>
                <Row
                  c={c}
                  one={one}
                  followUp={list.followUps.get(one.id) ?? null}
                  row={row}
                  here={one.event_id === here?.event_id}
                />
              </li>
            ))}
          </ul>
        )}
      </div>
      {more === null ? null : <footer>{more}</footer>}
    </>
  );
}

function Row(
  { c, one, followUp, row, here }: {
    c: ConsoleContext;
    one: Delivery;
    followUp: FollowUp;
    row: EndpointRow;
    here: boolean;
  },
) {
  const { tone, word } = attemptStatus(one, followUp), unsent = UNSENT.has(one.error);
  // `done` reports on the attempt that is open, not on this one.
  const query = new URLSearchParams(c.query);
  query.delete("done");
  const names = [one.owner_id, one.event.event_id].filter((name) => name !== null);
  return (
    <a
      class={tone}
      href={`${baseOf(row)}/deliveries/${one.id}${query.size === 0 ? "" : `?${query}`}`}
      {...(here ? { "aria-current": "true" } : {})}
    >
      <Mark tone={tone} />
      <span>{one.event_type}</span>
      <Moment at={Date.parse(one.created_at)} now={c.now} />
      <small>
        <span class="sr">{word},</span> {names.map((name) => `${name} · `).join("")}
        {unsent ? "not sent: " : ""}
        {outcomeText(one)}
        {one.status === "skipped" || unsent
          ? ""
          : one.status === "succeeded" && one.attempt === one.first_attempt
          ? ` · ${span(one.duration_ms)}`
          : one.early
          ? " · early retry"
          : ` · attempt ${attemptText(one, c.services.scheduleOf(row))}`}
        {followUp === "delivered later" ? <span aria-hidden="true">{` · ${followUp}`}</span> : null}
      </small>
    </a>
  );
}

function Nothing({ c, list, endpoint }: { c: ConsoleContext; list: Deliveries; endpoint: Endpoint }) {
  if (list.errors.length > 0) return null;
  if (list.next_cursor !== null) {
    return (
      <Empty title="No matches in this part of the log">
        2,000 attempts were searched. The next page continues with older ones.
      </Empty>
    );
  }
  return c.query.size > 0
    ? <Empty title="No attempt matches the filter">Widen the time range, or choose another status.</Empty>
    : (
      <Empty title="No attempts yet">
        {whyNone(c, endpoint)}
      </Empty>
    );
}

function whyNone(c: ConsoleContext, endpoint: Endpoint): Html {
  const { row, codeFails } = endpoint;
  if (row.deleted_at !== null) return "The endpoint is deleted.";
  if (!row.enabled) return "The endpoint is disabled. Events that it misses can be recovered later.";
  if (isUnverified(row)) return "The endpoint's events wait until it is verified.";
  if (row.paused_at) return "The endpoint is paused. Its events wait until it is resumed.";
  if (codeFails) {
    return (
      <>
        Events wait because the <a href={`${baseOf(row)}/transformation`}>transformation fails</a>{" "}
        on them. They are sent with the next version of the code.
      </>
    );
  }
  return "When an event of its types occurs, each attempt to deliver it shows up here." +
    (mayManage(c.visitor, endpoint) ? " Send a test to see one now." : "");
}
