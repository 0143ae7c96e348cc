/** The dialog that resends all undelivered events of several endpoints, such as those of one incident. */
import { MAX_LOOKED_AT } from "../../../../actors/incidents/trouble.ts";
import { ApiError, invalidRequest } from "../../../../lib/errors.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { plural } from "../../format.ts";
import { endpointRows, placeOf, tenantNames } from "../../reach.ts";
import { type ConsoleContext, page, redirect, type View } from "../../table.ts";
import { Dialog, Table, Th } from "../../ui/kit.ts";
import { listed } from "./choice.ts";
import { CountButton, countLimit, doneQuery } from "./dialogs.tsx";
import { type Counted, DuplicatesHint, eventsText, figure } from "./fields.tsx";

const MAX_SHOWN = 8;

/** An endpoint that was disabled or deleted meanwhile is left out. @throws ApiError if that leaves none */
async function resendEach(c: ConsoleContext, ids: string[], dry_run: boolean): Promise<Map<string, Counted>> {
  const results = new Map<string, Counted>(), once = dry_run ? null : c.form.get("once");
  const body = { dry_run, count_limit: Math.ceil(countLimit(c) / Math.min(ids.length, MAX_SHOWN)) };
  for (const webhook_id of ids) {
    try {
      const call = { params: { webhook_id }, body, once: once && `${once}-${webhook_id}` };
      results.set(webhook_id, await c.api.call<Counted>("POST /v1/webhooks/{webhook_id}/resend", call));
    } catch (error) {
      const isSkipped = error instanceof ApiError && (error.status === 404 || error.status === 409);
      if (!isSkipped || results.size === 0 && webhook_id === ids.at(-1)) throw error;
    }
  }
  return results;
}

const sumOf = (counts: Counted[], isComplete: boolean): Counted => ({
  count: counts.reduce((sum, { count }) => sum + count, 0),
  exact: isComplete && counts.every(({ exact }) => exact),
});

/** A form with `count` also opens it, for more endpoints than a URL holds. */
export async function incidentDialog(c: ConsoleContext): Promise<View> {
  const reach = { kv: c.services.kv, key: c.visitor.key }, place = await placeOf(reach, c.params.scope!);
  const named = listed((c.form.size > 0 ? c.form : c.query).getAll("webhook_id").join());
  const ids = [...new Set(named)], back = `/console/${place.path}`;
  if (named === undefined && c.form.size === 0) return redirect(back);
  if (named === undefined || named.length > MAX_LOOKED_AT) {
    throw invalidRequest([{ path: "webhook_id", message: `must name 1 to ${MAX_LOOKED_AT} endpoints` }]);
  }
  if (c.form.size > 0 && !c.form.has("count")) {
    const sent = [...(await resendEach(c, ids, false)).values()];
    return redirect(`${back}?${doneQuery("resend", sumOf(sent, true))}&skipped=${ids.length - sent.length}`);
  }
  const counts = await resendEach(c, ids.slice(0, MAX_SHOWN), true), others = ids.length - MAX_SHOWN;
  const rows = (await endpointRows(reach, [...counts.keys()])).filter((row) => row !== null);
  const tenants = await tenantNames(reach, place.tenant ? [] : rows.map(({ tenant_id }) => tenant_id));
  const total = sumOf(rows.filter(({ enabled }) => enabled).map(({ id }) => counts.get(id)!), others <= 0);
  return page(
    "Resend events",
    <Dialog
      {...{ c, back, title: "Resend events", action: `${back}/resend`, values: { webhook_id: ids.join() } }}
      lead={`All undelivered events of ${plural(ids.length, "endpoint")}`}
      into="dialog"
      buttons={[
        <CountButton c={c} isPartial={!total.exact} />,
        <button type="submit" class="button primary" data-count={total.count}>
          Resend {eventsText(total)}
        </button>,
      ]}
    >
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
