/** The filter in an endpoint's form, and what it makes of the last events. */
import { EVENTS_TRIED, type FilterTried } from "../../../../actors/delivery/operator/try_filter.ts";
import { filterWarnings } from "../../../../actors/accounts/subscriptions/filter_warnings.ts";
import type { Receiver } from "../../../../actors/delivery/matching/matcher.ts";
import { MAX_CHANNELS, storedChannels } from "../../../../lib/events/channels.ts";
import type { FilterWarning } from "../../../../lib/filter/review/review.ts";
import type { EndpointId, IdentityId } from "../../../../lib/ids.ts";
import { demand } from "../../../server/auth.ts";
import { count, plural } from "../../format.ts";
import type { Place } from "../../reach.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { described, Field, Note } from "../../ui/kit.ts";
import { FilterWarnings } from "./filter_warnings.tsx";
import { bodyOf, channelsOf, type Draft, filterOf } from "./form/draft.ts";

const CLAUSES_SHOWN = 5;

export interface FilterFindings {
  warnings?: FilterWarning[] | undefined;
  tried?: FilterTried | undefined;
}

/** @throws ApiError 400, and 403: the counts tell what events hold. */
export async function tryDraft(
  c: ConsoleContext,
  { scope, tenant }: Place,
  draft: Draft,
  id = "" as EndpointId,
): Promise<FilterFindings> {
  demand(c.visitor.key, "events:read");
  const { events, identity_ids } = bodyOf(draft), channels = channelsOf(draft);
  const endpoint: Receiver = {
    id,
    tenant_id: scope.level === "tenant" ? scope.tenant : null,
    partner_id: scope.level === "partner" ? scope.partner : null,
    events,
    identity_ids: identity_ids as IdentityId[] | null,
    channels: storedChannels(channels?.slice(0, MAX_CHANNELS)),
    filter: filterOf(draft),
    ...tenant?.policy.endpoint_events === false && { service_events: false },
    enabled: true,
    deleted_at: null,
  };
  return { ...await reviewFilterOf(c, endpoint), tried: await c.services.deliveries.tryFilter(endpoint) };
}

export async function reviewFilterOf(
  { services, visitor: { key } }: ConsoleContext,
  endpoint: Receiver,
): Promise<FilterFindings> {
  const budget = services.budgetOf(key.tenant_id ?? key.id);
  return { warnings: await filterWarnings(services, endpoint, key, budget) };
}

/** @param action of the form. Null: the visitor may not try a filter. */
export function FilterField({ text, error, action, tried, warnings = [], help }: FilterFindings & {
  help: Html;
  text: string;
  error: string | undefined;
  action: string | null;
}) {
  return (
    <details class="group" id="content" open={text !== "" || tried !== undefined}>
      <summary>Filter by content</summary>
      <div class="form">
        <Field
          id="filter"
          label="Filter"
          error={error}
          hint="JSON that an event's data has to pass. Empty: all pass. Operators: $eq $neq $gt $gte $lt $lte $in $nin $startsWith $endsWith $exists $number $or $and $not."
        >
          <textarea
            id="filter"
            name="filter"
            rows={Math.min(text.split("\n").length + 1, 16)}
            spellcheck={false}
            placeholder='{ "amount": { "$gte": 100 }, "country": { "$in": ["de", "fr"] } }'
            {...described("filter", error)}
          >
            {text}
          </textarea>
        </Field>
        {help}
        <FilterWarnings warnings={warnings} title="This filter may not match what you expect.">
          {(meant) => (
            <button type="submit" name="suggested_filter" value={meant}>Save with this filter</button>
          )}
        </FilterWarnings>
        {action === null ? null : (
          <div class="actions">
            <button
              type="submit"
              name="try"
              value="1"
              formaction={`${action}#content`}
              formnovalidate
              data-busy="Trying …"
            >
              Try on the last {count(EVENTS_TRIED)} events
            </button>
          </div>
        )}
        {tried === undefined ? null : <Tried {...tried} />}
      </div>
    </details>
  );
}

function Tried({ events, passed, others, tooCostly, clauses }: FilterTried) {
  if (events === 0) return <Note tone="idle" title="There is no event to try it on yet." />;
  const most = [...clauses].sort(([, a], [, b]) => b - a).slice(0, CLAUSES_SHOWN);
  return (
    <Note
      tone={passed === 0 || tooCostly > 0 ? "warn" : "ok"}
      title={`${count(passed)} of the last ${plural(events, "event")} would have passed.`}
    >
      {most.map(([clause, n]) => (
        <p>
          {count(n)} left out by <code class="wrap">{clause}</code>
        </p>
      ))}
      {others > 0 ? <p>{count(others)} left out by type, channel or identity</p> : null}
      {tooCostly > 0
        ? <p>{count(tooCostly)} would be dead: the filter takes too many steps for them</p>
        : null}
      <p>Nothing is saved yet.</p>
    </Note>
  );
}
