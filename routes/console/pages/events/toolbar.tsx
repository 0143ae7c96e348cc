/** The search box of a list of events, with a chip for each filter in force, and the filter by status beside it. */
import { MAX_SEARCH_CHARS } from "../../../api/search/schemas.ts";
import { TimeRange } from "../../filters.tsx";
import { moment } from "../../format.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { parseInputTime } from "../../time/input.ts";
import { Field, Hidden, Icon, Tabs, withQuery } from "../../ui/kit.ts";
import { chosenFilters, NAME_FILTERS, RANGES, STATUSES } from "./query.ts";
import type { Results } from "./results.ts";

/** The other statuses are in the filter menu. */
const SEGMENTS: readonly string[] = ["", "delivered", "undelivered", "pending", "retrying", "failed"];
const LABELS = {
  status: "Status",
  ...NAME_FILTERS,
  range: "Time",
  since: "From",
  until: "To",
  match: "Match",
};

export async function toolbar(c: ConsoleContext, results: Results): Promise<Html> {
  const chosen = chosenFilters(c.query), isOfTenant = results.place.tenant !== null;
  if (isOfTenant) chosen.delete("tenant_id");
  const url = new URL(`?${chosen}`, c.url), given = (name: string): string => chosen.get(name) ?? "";
  const unused = [
    isOfTenant && "tenant_id",
    c.visitor.portal && "owner_id",
    !await c.services.mail.inUse() && "identity_id",
  ];
  const fields = Object.entries(NAME_FILTERS).filter(([name]) => chosen.has(name) || !unused.includes(name));
  const chips = Object.entries(LABELS).filter(([name]) =>
    name === "status" ? !SEGMENTS.includes(given(name)) : chosen.has(name)
  );
  const segments = SEGMENTS.map((status) => ({
    href: withQuery(url, { status }),
    text: STATUSES.get(status)?.text ?? "All",
    current: status === given("status"),
  }));
  return (
    <div class="toolbar">
      <form class="input search large" method="get" role="search" aria-label="Events">
        <Icon name="search" />
        <span class="chips" hidden={chips.length === 0}>
          {chips.map(([name, label]) => (
            <span class="chip">
              {label}
              <b class="clip">{chipText(name, given(name), results, c.now)}</b>
              <a href={withQuery(url, { [name]: null })} aria-label={`Remove filter: ${label}`}>
                <Icon name="x" />
              </a>
            </span>
          ))}
        </span>
        <input
          id="q"
          name="q"
          type="search"
          value={given("q")}
          maxlength={MAX_SEARCH_CHARS}
          aria-label="Search events"
          placeholder="Search ID, type or payload"
        />
        <button type="button" class="button ghost small" popovertarget="filters">
          <Icon name="listFilter" />Filter
        </button>
        <div class="menu event-filters" id="filters" popover="auto">
          {chosen.has("match") && <Hidden values={{ match: given("match") }} />}
          {fields.map(([name, label]) => (
            <Field id={name} label={name === "tenant_id" ? "Tenant ID" : label}>
              <input class="input" id={name} name={name} value={given(name)} autocapitalize="none" />
            </Field>
          ))}
          <Choice name="status" none="All" options={STATUSES} value={given("status")} />
          <Choice name="range" none="Any, or from and to" options={RANGES} value={given("range")} />
          <TimeRange from="since" to="until" given={given} />
          <button type="submit" class="button primary">Apply</button>
        </div>
      </form>
      <Tabs as="segments" label="Status" tabs={segments} />
    </div>
  );
}

interface ChoiceProps {
  name: keyof typeof LABELS;
  none: string;
  options: ReadonlyMap<string, { text: string }>;
  value: string;
}

const Choice = ({ name, none, options, value }: ChoiceProps): Html => (
  <Field id={name} label={LABELS[name]}>
    <select class="input" id={name} name={name}>
      <option value="">{none}</option>
      {Array.from(options, ([id, { text }]) => <option value={id} selected={id === value}>{text}</option>)}
    </select>
  </Field>
);

function chipText(name: string, value: string, { tenants }: Results, now: number): string {
  if (name === "range") return RANGES.get(value)!.text;
  if (name === "status") return STATUSES.get(value)?.text ?? value;
  if (name === "tenant_id") return tenants?.get(value) ?? value;
  const time = name === "since" || name === "until" ? parseInputTime(value) : null;
  return time !== null && "ms" in time ? moment(time.ms, now) : value;
}
