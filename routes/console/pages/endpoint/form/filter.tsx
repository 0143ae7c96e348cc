/** The payload filter, its test on the latest events, and the warnings about a filter or types that may not match. */
import { notOffered } from "../../../../../actors/accounts/endpoints/portal_rules/options.ts";
import { holds } from "../../../../../actors/accounts/model/reach.ts";
import { filterWarnings } from "../../../../../actors/accounts/subscriptions/filter_warnings.ts";
import { typeWarnings } from "../../../../../actors/accounts/subscriptions/type_warnings.ts";
import type { Receiver } from "../../../../../actors/delivery/matching/matcher.ts";
import type { FilterTried } from "../../../../../actors/delivery/trials/try_filter.ts";
import { MAX_CHANNELS, storedChannels } from "../../../../../lib/events/channels.ts";
import { filterText, MAX_FILTER_CHARS } from "../../../../../lib/filter/compile.ts";
import type { FilterWarning } from "../../../../../lib/filter/review/review.ts";
import type { EndpointId, IdentityId } from "../../../../../lib/ids.ts";
import { malformed, pretty, readJson } from "../../../../../lib/json/json.ts";
import type { EndpointRow } from "../../../../../lib/store/rows/endpoints.ts";
import { demand } from "../../../../server/auth.ts";
import { count, plural } from "../../../format.ts";
import { typed } from "../../../forms/fields.tsx";
import { HelpLink } from "../../../help/links.tsx";
import { offers } from "../../../offers.ts";
import type { ConsoleContext, Html } from "../../../table.ts";
import { Note } from "../../../ui/kit.ts";
import { Input } from "./input.tsx";
import type { EndpointForm, Part } from "./part.ts";
import { chosenTypes, identitiesPart, wordsIn } from "./types.tsx";
import { readVersions } from "../../../../../lib/store/events/version_list.ts";

const CLAUSES_SHOWN = 5;
/** With white space. A longer text is not read (L1). */
const MAX_TYPED_CHARS = 4 * MAX_FILTER_CHARS;

/** As a row would hold it. @throws ApiError 400 */
function filterOf(form: URLSearchParams): string | null {
  const text = typed(form, "suggested_filter") || typed(form, "filter");
  if (text.length > MAX_TYPED_CHARS) throw malformed("is too long", "filter");
  return filterText(readJson(text || "null", "filter").value);
}

function indented(filter: string): string {
  const text = pretty(filter);
  return text.length > MAX_FILTER_CHARS ? filter : text;
}

export const filterPart: Part = {
  setting: "filter",
  labels: { filter: "Payload filter" },
  render: (f) => (
    <div id="content" class="stack tight">
      <Input
        f={f}
        name="filter"
        label="Payload filter"
        rows={2}
        placeholder='{ "amount": { "$gte": 100 } }'
        stored={indented(f.row?.filter ?? "")}
        unset="None"
      />
      <div class="row loose">
        {!f.isReadOnly && holds(f.c.visitor.key, "events:read") && (
          <button type="submit" class="button small" name="try" value="1" formnovalidate data-into="content">
            Test filter
          </button>
        )}
        <HelpLink topic="filters" visitor={f.c.visitor} />
      </div>
      {f.tried}
    </div>
  ),
  read: ({ c: { form } }) => form.has("filter") ? { filter: JSON.parse(filterOf(form) ?? "null") } : {},
};

/** The form with the result of "Test filter". @throws ApiError 400, and 403 because the counts tell what events hold */
export async function withFilterTried<F extends EndpointForm>(f: F): Promise<F> {
  const { c: { form, services, visitor: { key } }, place: { tenant, partner } } = f;
  demand(key, "events:read");
  if (!offers(f.c, "filters")) {
    return { ...f, tried: <Note tone="bad" title={notOffered("Filters").message} /> };
  }
  const endpoint: Receiver = {
    id: f.row?.id ?? "" as EndpointId,
    tenant_id: tenant?.id ?? null,
    partner_id: partner?.id ?? null,
    events: chosenTypes(f),
    identity_ids: identitiesPart.read(f).identity_ids as IdentityId[] ?? null,
    channels: storedChannels(wordsIn(form.get("channels")).slice(0, MAX_CHANNELS)),
    filter: filterOf(form),
    payload_pins: f.row
      ? f.row.payload_pins
      : (await readVersions(services.kv)).slice(-1).map((last) => ({ ...last, from: 0 })),
    ...tenant?.policy.endpoint_events === false && { service_events: false },
    enabled: true,
    deleted_at: null,
  };
  const warnings = await filterWarnings(services, endpoint, key, services.budgetOf(key.tenant_id ?? key.id));
  const tried = (
    <>
      <Warnings warnings={warnings} isInForm />
      <Tried {...await services.deliveries.tryFilter(endpoint)} />
    </>
  );
  return { ...f, tried };
}

function Tried({ events, passed, others, tooCostly, clauses }: FilterTried): Html {
  if (events === 0) return <Note tone="idle" title="There is no event to test it on yet." />;
  const most = [...clauses].sort(([, a], [, b]) => b - a).slice(0, CLAUSES_SHOWN);
  return (
    <Note
      tone={passed === 0 || tooCostly > 0 ? "warn" : "ok"}
      title={`${count(passed)} of the last ${plural(events, "event")} would have passed.`}
    >
      {most.map(([clause, n]) => (
        <p>
          {count(n)} left out by <code>{clause}</code>
        </p>
      ))}
      {others > 0 && <p>{count(others)} left out by type, channel or identity</p>}
      {tooCostly > 0 && <p>{count(tooCostly)} would fail: the filter takes too many steps for them</p>}
    </Note>
  );
}

export async function matchWarnings(c: ConsoleContext, row: EndpointRow): Promise<FilterWarning[]> {
  const { services, visitor: { key } } = c, budget = services.budgetOf(key.tenant_id ?? key.id);
  const ofFilter = offers(c, "filters") ? await filterWarnings(services, row, key, budget) : [];
  return [...await typeWarnings(services, row, budget), ...ofFilter];
}

const WARNING_TITLES: Readonly<Record<string, string>> = {
  events: "An event type may be misspelt.",
  filter: "The filter may not match.",
  url: "The URL may not work.",
};

/** The API's warnings, one note for each setting. @param p.isInForm a suggested filter can be saved from here */
export function Warnings(p: { warnings: readonly FilterWarning[]; isInForm?: boolean }): Html {
  return [...Map.groupBy(p.warnings, ({ path }) => path.split(".")[0]!)].map(([setting, warnings]) => {
    const meant = JSON.stringify(warnings.find(({ suggestion }) => suggestion)?.suggestion);
    return (
      <Note tone="warn" title={WARNING_TITLES[setting] ?? "Check this setting."}>
        {warnings.map(({ path, message }) => (
          <p>{setting !== "events" && <code>{path.replace(/^filter\./, "")}</code>} {message}.</p>
        ))}
        {meant && (
          <p>
            Did you mean <code>{meant}</code>?
          </p>
        )}
        {meant && p.isInForm && (
          <button type="submit" class="button small" name="suggested_filter" value={meant}>
            Save with this filter
          </button>
        )}
      </Note>
    );
  });
}
