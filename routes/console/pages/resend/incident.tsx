/** The dialog that resends all undelivered events of several endpoints, such as those of one incident. */
import { mapInBatches } from "../../../../lib/batches.ts";
import { ApiError, invalidRequest } from "../../../../lib/errors.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { plural } from "../../format.ts";
import { endpointRows, type Place, placeOf, tenantNames } from "../../reach.ts";
import { type ConsoleContext, type Html, page, redirect, type View } from "../../table.ts";
import { Dialog, Note, Table, Th } from "../../ui/kit.ts";
import { listed } from "./choice.ts";
import { CountButton, countLimit, doneQuery } from "./dialogs.tsx";
import { type Counted, DuplicatesHint, eventsText, figure } from "./fields.tsx";
import { nowOf } from "../../../../actors/incidents/incidents.ts";

const MAX_SHOWN = 8;
/** A request resends to so many endpoints. The dialog then opens again, for the rest. */
const ENDPOINTS_PER_REQUEST = 500;
/** Resends that run together share their reads and commits. */
const RESENDS_AT_ONCE = 20;

/** An endpoint that was disabled or deleted meanwhile is left out. @throws ApiError if that leaves none */
async function resendEach(c: ConsoleContext, ids: string[], dry_run: boolean): Promise<Map<string, Counted>> {
  const results = new Map<string, Counted>(), once = dry_run ? null : c.form.get("once");
  const body = { dry_run, count_limit: Math.ceil(countLimit(c) / Math.min(ids.length, MAX_SHOWN)) };
  let refusal: unknown;
  async function resend(webhook_id: string): Promise<void> {
    try {
      const call = { params: { webhook_id }, body, once: once && `${once}-${webhook_id}` };
      results.set(webhook_id, await c.api.call<Counted>("POST /v1/webhooks/{webhook_id}/resend", call));
    } catch (error) {
      const isSkipped = error instanceof ApiError && (error.status === 404 || error.status === 409);
      if (!isSkipped) throw error;
      refusal = error;
    }
  }
  await mapInBatches(ids, RESENDS_AT_ONCE, resend);
  if (results.size === 0) throw refusal;
  return results;
}

const sumOf = (counts: Counted[], isComplete: boolean): Counted => ({
  count: counts.reduce((sum, { count }) => sum + count, 0),
  exact: isComplete && counts.every(({ exact }) => exact),
});

/** The ids of `webhook_id`, or of the endpoints of `incident`. With `after`, only those that an earlier request has left. */
async function chosenIds(c: ConsoleContext, place: Place, given: URLSearchParams): Promise<string[]> {
  const key = given.get("incident"), after = given.get("after") ?? "";
  const ids = key
    ? (await nowOf(c.services, place)).incidents.find((one) => one.key === key)?.endpoints.map(({ row }) =>
      row.id
    )
    : listed(given.getAll("webhook_id").join());
  if (!key && ids === undefined && c.form.size > 0) {
    throw invalidRequest([{ path: "webhook_id", message: "must name at least one endpoint" }]);
  }
  return [...new Set(ids)].filter((id) => id > after).sort();
}

/** A form with `count` only counts further. */
export async function incidentDialog(c: ConsoleContext): Promise<View> {
  const reach = { kv: c.services.kv, key: c.visitor.key }, place = await placeOf(reach, c.params.scope!);
  const given = c.form.size > 0 ? c.form : c.query, incident = given.get("incident");
  const ids = await chosenIds(c, place, given), back = `/console/${place.path}`;
  if (ids.length === 0) {
    return redirect(c.form.size > 0 ? `${back}?${doneQuery("resend", sumOf([], true))}` : back);
  }
  let after = given.get("after") ?? "", progress: Html = null;
  if (c.form.size > 0 && !c.form.has("count")) {
    const part = ids.splice(0, ENDPOINTS_PER_REQUEST),
      sent = [...(await resendEach(c, part, false)).values()];
    if (ids.length === 0) {
      return redirect(
        `${back}?${doneQuery("resend", sumOf(sent, true))}&skipped=${part.length - sent.length}`,
      );
    }
    after = part.at(-1)!;
    progress = (
      <Note tone="warn" title={`${plural(ids.length, "endpoint")} left`}>
        Started to resend {eventsText(sumOf(sent, true))} at {sent.length} of{" "}
        {plural(part.length, "endpoint")}. Resend again for the rest.
      </Note>
    );
  }
  const values: Record<string, string> = incident ? { incident, after } : { webhook_id: ids.join() };
  const counts = await resendEach(c, ids.slice(0, MAX_SHOWN), true), others = ids.length - MAX_SHOWN;
  const rows = (await endpointRows(reach, [...counts.keys()].sort())).filter((row) => row !== null);
  const tenants = await tenantNames(reach, place.tenant ? [] : rows.map(({ tenant_id }) => tenant_id));
  const total = sumOf(rows.filter(({ enabled }) => enabled).map(({ id }) => counts.get(id)!), others <= 0);
  return page(
    "Resend events",
    <Dialog
      {...{ c, back, title: "Resend events", action: `${back}/resend`, values }}
      lead={`All undelivered events of ${plural(ids.length, "endpoint")}`}
      into="dialog"
      buttons={[
        <CountButton c={c} isPartial={!total.exact} />,
        <button type="submit" class="button primary" data-count={total.count}>
          Resend {eventsText(total)}
        </button>,
      ]}
    >
      {progress}
      <div class="card">
        <Table label="Endpoints" layout="compact" head={[<Th>Endpoint</Th>, <Th num>Undelivered</Th>]}>
          {rows.map((row) => (
            <tr>
              <td class="break">
                {nameOf(row)} <small>{tenants.get(row.tenant_id!)}</small>
              </td>
              <td class="num">{row.enabled ? figure(counts.get(row.id)!) : "Disabled"}</td>
            </tr>
          ))}
        </Table>
        {others > 0 && <p class="card-foot">And {plural(others, "other endpoint")}</p>}
      </div>
      <DuplicatesHint />
    </Dialog>,
    { place, nav: "endpoints" },
  );
}
