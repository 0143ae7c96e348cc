/** The search text, time range and filters of a list of events. */
import { MAX_OWNER_KEY_BYTES } from "../../../../actors/outbox/custom_owner.ts";
import { MAX_CHANNEL_CHARS } from "../../../../lib/events/channels.ts";
import { MAX_TYPE_NAME_CHARS } from "../../../../lib/events/type_names.ts";
import { MAX_SEARCH_CHARS } from "../../../api/search/schemas.ts";
import { TimeRange } from "../../filters.tsx";
import type { ConsoleContext } from "../../table.ts";
import { FILTERS, RANGES, type Results } from "./results.ts";

export interface FilterFormProps {
  c: ConsoleContext;
  results: Results;
  /** False: the text is typed into the frame's search box. */
  hasTextField: boolean;
  usesMail: boolean;
}

export function FilterForm({ c, results, hasTextField, usesMail }: FilterFormProps) {
  const range = c.query.get("range") ?? "", isPreset = RANGES.has(range);
  const given = (name: string): string =>
    isPreset && name === "since" ? "" : results.query.get(name)?.trim() ?? "";
  const isFiltered = FILTERS.some((name) => given(name) !== "");
  const isCustom = given("since") !== "" || given("until") !== "";
  const field = (name: string, label: string, maxlength: number) => (
    <div class="field">
      <label for={name}>{label}</label>
      <input
        id={name}
        name={name}
        value={given(name)}
        size={15}
        maxlength={maxlength}
        autocapitalize="none"
      />
    </div>
  );
  const cleared = c.url.pathname + (hasTextField ? "" : `?${new URLSearchParams({ q: given("q") })}`);
  const filters = (
    <>
      {field("type", "Type", MAX_TYPE_NAME_CHARS)}
      {field("channel", "Channel", MAX_CHANNEL_CHARS)}
      {c.visitor.portal && given("owner_id") === "" ? null : field("owner_id", "Owner", MAX_OWNER_KEY_BYTES)}
      {results.place.tenant === null ? field("tenant_id", "Tenant id", MAX_SEARCH_CHARS) : null}
      {usesMail || given("identity_id") !== "" ? field("identity_id", "Identity", MAX_SEARCH_CHARS) : null}
      <TimeRange from="since" to="until" given={given} />
    </>
  );
  const isClearable = isFiltered || isPreset || hasTextField && given("q") !== "";
  const buttons = (
    <>
      <button type="submit">Filter</button>
      {isClearable ? <a class="button quiet" href={cleared}>Clear</a> : null}
    </>
  );
  return (
    <form class="filters event-filters" method="get" role="search" aria-label="Events">
      {hasTextField
        ? (
          <div class="field text">
            <label for="q">Search</label>
            <input
              id="q"
              name="q"
              type="search"
              value={given("q")}
              maxlength={MAX_SEARCH_CHARS}
              placeholder="Owner, id or payload text"
            />
          </div>
        )
        : <input type="hidden" name="q" value={given("q")} />}
      {given("match") === "" ? null : <input type="hidden" name="match" value={given("match")} />}
      <div class="field">
        <label for="range">Time range</label>
        <select id="range" name="range">
          <option value="">{isCustom ? "Custom" : "All stored events"}</option>
          {isCustom ? <option value="all">All stored events</option> : null}
          {[...RANGES].map(([value, { text }]) => (
            <option value={value} selected={value === range}>{text}</option>
          ))}
        </select>
      </div>
      {hasTextField ? <>{filters}{buttons}</> : (
        <>
          {buttons}
          <details class="more" open={isFiltered}>
            <summary>More filters</summary>
            <div class="filters">{filters}</div>
          </details>
        </>
      )}
    </form>
  );
}
