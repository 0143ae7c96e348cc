/** Builds the delivery's part of the system on top of the pipeline: what routes ask of it, and what chores drive. */
import type { EndpointId, Id, PartnerId } from "../../lib/ids.ts";
import type { StoredEvent } from "../../lib/store/events/event_store.ts";
import type { Write } from "../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow } from "../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import { CatchUps } from "./catch_up/catch_ups.ts";
import { deliveriesOff } from "./deliveries_off.ts";
import { DelayMonitor } from "./delays/monitor.ts";
import { invalidState } from "../../lib/errors.ts";
import { Erasures } from "./erasure/erasures.ts";
import { History } from "./history/history.ts";
import type { Receiver } from "./matching/matcher.ts";
import { BacklogReader } from "./stats/backlog_reader.ts";
import { cancel, cancelAllUncounted, previewCancel } from "./cancel/cancel.ts";
import { CancellationCleaner } from "./cancel/cleaner.ts";
import type { CancelChoice } from "./model/cancellations.ts";
import { challengeEndpoint } from "./trials/challenge.ts";
import { Recoveries } from "./resend/recovery/recoveries.ts";
import { redrive } from "./resend/redrive/redrive.ts";
import { skip } from "./cancel/skip.ts";
import { type Example, testDelivery } from "./trials/test_delivery.ts";
import { trace } from "./history/trace.ts";
import { tryFilter } from "./trials/try_filter.ts";
import { tryOut } from "./trials/try_transformation.ts";
import { Tender } from "./order/tend.ts";
import { checkRange, type RangeRequest } from "./repair/check_range.ts";
import { Repairer } from "./repair/repairer.ts";
import { Resender } from "./resend/resender.ts";
import { isTimeForOldRows } from "./retention/task.ts";
import { unpark } from "./scheduling/make_due.ts";
import type { Pipeline } from "./wire_pipeline.ts";
import { discard } from "./resend/redrive/damaged_rows.ts";
import { holdsJob } from "../../lib/store/damage/families.ts";
import type { Damage } from "../../lib/store/rows/jobs.ts";
import { PIN_LEAD_MS } from "../../lib/store/rows/payload_versions.ts";
import type { Pinned } from "../../lib/events/payload_versions.ts";
import { pause } from "../../lib/runtime/waits.ts";

export type Operations = ReturnType<typeof wireOperations>;

/** Whatever a person asks to be sent is refused here while deliveries are off, because it would only wait. */
function demandDeliveriesOf({ deliveries }: Pipeline, action: string): void {
  if (!deliveries) throw deliveriesOff(action);
}

/** A test also goes to a disabled endpoint. In a staging copy, that one has a customer's URL. */
async function demandOwnEndpoint(d: Pipeline, endpoint: EndpointId, action: string): Promise<void> {
  demandDeliveriesOf(d, action);
  const since = d.liveState?.stagingSince;
  if (since === undefined) return;
  const row = (await d.directory.endpoint(endpoint))?.row;
  if (row === undefined || row.enabled || row.created_at > since) return;
  throw invalidState(
    `Cannot ${action}: this is a staging copy, and the endpoint came with it.`,
    "Give the endpoint a URL of your own and enable it, or create a new one.",
  );
}

export function wireOperations(d: Pipeline) {
  const demandDeliveries = (action: string): void => demandDeliveriesOf(d, action);
  const endPause = (endpoint: EndpointId): void => d.flow.lanes.endPause(endpoint);
  const backlog: BacklogReader = new BacklogReader({ ...d, counted: (counted) => delays.see(counted) }),
    delays = new DelayMonitor({
      ...d,
      backlog,
      lanes: d.flow.lanes,
      ownFaults: d.http.ownFaults,
      startedAt: d.now(),
    }),
    recoveries = new Recoveries({ ...d, demandDeliveries }),
    catchUps = new CatchUps({
      ...d,
      demandDeliveries,
      endPause,
      hasBacklog: (endpoint) => d.flow.lanes.hasBacklog(endpoint),
    });
  const cancellations = new CancellationCleaner(d);
  // A probe begins with its change, or when the endpoint is enabled, resumed or verified afterwards.
  d.watched.onWrite(endpointKeys.endpoints(), (write) => {
    const row = write.op === "set" ? write.value as EndpointRow : null;
    if (row !== null) d.flow.lanes.changed(row);
    if (row?.changes && d.deliveries) catchUps.probe(row.id);
  });
  const repairer = d.repairs ? new Repairer({ ...d, isBusy: () => d.flow.busy }) : null;
  const tender = new Tender({ ...d, repairer, isTime: () => isTimeForOldRows(d.now()) });
  const members = {
    /** False with `--no-deliveries`. */
    isDelivering: d.deliveries,
    deliveries: deliveriesOf(d, { catchUps, tender, delays, cancellations }),
    flow: d.flow,
    /** The pace of each endpoint. */
    lanes: d.flow.lanes,
    /** Judges a URL when an endpoint is created or changed. */
    guard: d.http,
    /** What this instance knows of endpoints and erased events. */
    directory: d.directory,
    /** The retry schedule in force. */
    scheduleOf: d.scheduleOf,
    /** What was sent to endpoints, and what came back. */
    exchanges: d.exchanges,
    /** Events for developers' own machines. */
    listeners: d.listeners,
    /** How much waits for each endpoint, and how much it missed. */
    backlog,
    /** Where many deliveries stand, and counts of attempts. */
    history: new History({ ...d, backlog }),
    /** Erases the payloads of an event or an owner. */
    erasures: new Erasures({ ...d, wake: () => d.background.request("payload_erasures") }),
    /** The resends that run in the background. */
    recoveries,
    /** Finds degraded endpoints. */
    incidents: d.incidents,
    /** Early retries of what waits in backoff. */
    catchUps,
    /** Sends past events again. */
    resender: new Resender({
      ...d,
      demandDeliveries,
      recoveries,
      catchUps,
      endPause,
      wake: (id) => d.flow.rateLimits.wake(id),
    }),
    /** Finds and repairs the dropped deliveries of a time range. */
    checkRange: (request: RangeRequest) =>
      checkRange(d.deliveries ? request : { ...request, dry_run: true }, d),
    /** A damaged row was set aside. If it held a job, its deliveries are looked for at once. */
    rowSetAside({ key }: Damage): void {
      if (key[0] === "line") members.deliveries.tend(key[1] as EndpointId);
      if (repairer === null || !holdsJob(key)) return;
      repairer.hurry();
      d.background.wake("repair");
    },
    /** Something may be due: look, and return at once. */
    poke: d.poke,
    /** Why the store did not take this instance's last sign of life. Null: it did. */
    storeFault: () => d.heartbeat.fault,
  };
  return { members, repairer, tender, delays, cancellations };
}

interface Workers {
  catchUps: CatchUps;
  tender: Tender;
  delays: DelayMonitor;
  cancellations: CancellationCleaner;
}

/** What routes ask of the delivery side. `extra` writes (audit rows) join the command's commit. */
function deliveriesOf(d: Pipeline, { catchUps, tender, delays, cancellations }: Workers) {
  /** Ending deliveries may end the endpoint's delay. */
  async function curing<T>(endpoint: EndpointId, ending: Promise<T>): Promise<T> {
    const result = await ending;
    if ((await d.directory.endpoint(endpoint))?.row.delayed) delays.cured(endpoint);
    return result;
  }
  return {
    /** Sends one test now, with the example if there is one, and returns the attempt. */
    async test(endpoint: EndpointId, extra?: Write[], example?: Example) {
      await demandOwnEndpoint(d, endpoint, "send a test");
      const tested = await testDelivery(endpoint, d, extra, example);
      if (tested.row.status === "succeeded") await catchUps.tested(endpoint, example?.type);
      return tested;
    },
    /** Sends a challenge of endpoint verification. Stores nothing. */
    async challenge(endpoint: EndpointId) {
      await demandOwnEndpoint(d, endpoint, "verify the endpoint");
      return await challengeEndpoint(endpoint, d);
    },
    /** Counts which of its scope's last events such an endpoint would receive. */
    tryFilter: (endpoint: Receiver) => tryFilter(endpoint, d),
    /** Runs code on the endpoint's last events. Changes nothing. */
    tryOut: (endpoint: EndpointId, code: string) => tryOut(endpoint, code, d),
    /** Puts a dead letter's job back. Null when there is none. */
    redrive: (id: Id<"deadLetter">, extra?: Write[]) => redrive(id, d, extra),
    /** Deletes or rebuilds a damaged row, and clears its report. Null when there is none. */
    discard: (id: Id<"deadLetter">, extra: Write[]) => discard(id, d, extra),
    /** Puts jobs back in line that were parked while a partner was suspended or an endpoint paused. */
    unpark: (whose: PartnerId | EndpointId) => unpark(whose, d),
    /** Makes due what waits for a throttle that was lifted, or for a rate that has changed. */
    wake: (endpoint: EndpointId) => d.flow.rateLimits.wake(endpoint),
    /** The same for the endpoints of a tenant whose `endpoint_max_per_second` has changed. */
    wakeTenant: (tenant: TenantRow) => d.flow.rateLimits.wakeTenant(tenant),
    /** Ends an endpoint's pending deliveries, each with a dead row. */
    cancel: (endpoint: EndpointId, choice: CancelChoice, extra?: Write[]) =>
      curing(endpoint, cancel(endpoint, choice, d, extra)).finally(() => cancellations.hasWork = true),
    cancelAllUncounted: (endpoint: EndpointId) => cancelAllUncounted(endpoint, d),
    /** What `cancel` would end now. Changes nothing. */
    previewCancel: (endpoint: EndpointId, choice: CancelChoice, limit?: number) =>
      previewCancel(endpoint, choice, d, limit),
    /** What became of an event at each endpoint that `shown` lets through, and what comes next. */
    trace: (event: StoredEvent, shown: (endpoint: EndpointRow) => boolean) => trace(event, shown, d),
    /** Lets the owner of an event go on without it. False: it holds up nothing. Throws `invalid_state`. */
    skip: (endpoint: EndpointRow, event: StoredEvent, extra?: Write[]) =>
      curing(endpoint.id, skip(endpoint, event, d, extra)),
    /** Called after a change of an endpoint that may let go what waits in its lines. */
    tend(endpoint: EndpointId): void {
      tender.changed(endpoint);
      d.background.wake("lines");
    },
    /** Resolves when every instance appends by an order that has just begun. */
    orderKnown: () => d.heartbeat.tenantCachesExpired(),
    /** Resolves when new events get the endpoint's latest payload version. */
    async pinBegun({ payload_pins }: Pinned): Promise<void> {
      const leftMs = Math.min(PIN_LEAD_MS, (payload_pins?.at(-1)?.from ?? 0) - d.now());
      if (leftMs > 0) await pause(leftMs + 2, d.timers); // a timer may fire a millisecond early
    },
  };
}
