/** The fields that select events in the dialogs. */
import type { Resent } from "../../../../actors/delivery/resend/resender.ts";
import { iso } from "../../../server/schemas.ts";
import { count, moment, plural } from "../../format.ts";
import type { Html } from "../../table.ts";
import { Check, described, Field, Fold, TimeField, ZoneField } from "../../ui/kit.ts";
import { type Choice, RANGES } from "./choice.ts";

export interface Counted {
  count: number;
  /** False: the count is a lower bound. */
  exact?: boolean;
}

export const figure = ({ count: n, exact }: Counted): string => `${count(n)}${exact === false ? "+" : ""}`;

/** `57 events`, `1,000+ events`, or `events` if nothing is known of their number. */
export const eventsText = (counted: Counted | null): string =>
  counted && counted.exact !== false
    ? plural(counted.count, "event")
    : `${counted?.count ? figure(counted) : "matching"} events`;

export const DuplicatesHint = (): Html => (
  <small>
    Events keep their <code>webhook-id</code>, so the receiver can ignore duplicates.
  </small>
);

export function StatusChoices(p: { choice: Choice; undelivered: Resent | null; all: Resent | null }): Html {
  const option = (value: "undelivered" | "all", text: string, hint: (by: Resent["by_status"]) => string) => (
    <label class="choice">
      <input type="radio" name="status" value={value} checked={p.choice.status === value} />
      <span class="grow">
        {text}
        <small>{p[value] && hint(p[value].by_status)}</small>
      </span>
      <span class="num" id={`count-${value}`}>{p[value] && figure(p[value])}</span>
    </label>
  );
  const parts = ["retrying", "pending", "failed"] as const;
  return (
    <fieldset class="stack tight" id="status">
      <legend class="sr">Events to resend</legend>
      {option("undelivered", "Undelivered events", (by) =>
        (p.undelivered!.exact ? "" : "At least ") + parts.map((part) =>
          `${count(by[part])} ${part}`
        ).join(", "))}
      {option("all", "All events", (by) =>
        `Includes ${p.all!.exact ? count(by.delivered) : "those"} already delivered`)}
    </fieldset>
  );
}

const NARROW_STATUSES = {
  retrying: "Retrying",
  failed: "Failed",
  dead: "Failed after the last retry",
  missed: "Failed because the endpoint was disabled",
  delivered: "Delivered",
  skipped: "Skipped",
  cancelled: "Cancelled",
};

interface FiltersProps {
  choice: Choice;
  errors: ReadonlyMap<string, string>;
  types: readonly string[];
  /** When the endpoint's incident began, in Unix ms. */
  troubleSince: number | null;
  now: number;
  isResend: boolean;
}

export function Filters({ choice, errors, types, troubleSince, now, isResend }: FiltersProps): Html {
  const select = (id: "range" | "type", label: string, options: [value: string, text: string][]): Html => (
    <Field id={`which-${id}`} label={label}>
      <select id={`which-${id}`} name={id} class="input">
        {options.map(([value, text]) => <option value={value} selected={value === choice[id]}>{text}
        </option>)}
        {options.some(([value]) => value === choice[id]) ? null : <option selected>{choice[id]}</option>}
      </select>
    </Field>
  );
  const list = (id: "types" | "event_ids", label: string, hint: string): Html => (
    <Field id={id} label={label} hint={hint} error={errors.get(id)}>
      <textarea id={id} name={id} rows={1} {...described(id, errors.get(id))}>{choice[id]}</textarea>
    </Field>
  );
  const ranges = Array.from(RANGES, ([value, { text }]): [string, string] => [value, text]);
  if (troubleSince !== null) ranges.unshift([iso(troubleSince), `Since ${moment(troubleSince, now)}`]);
  const hasMore = choice.status in NARROW_STATUSES || choice.types + choice.event_ids !== "";
  return (
    <>
      <div class="columns">
        {select("range", "Time range", [["", "Any time"], ...ranges, ["custom", "Custom…"]])}
        {select("type", "Event type", [
          ["", choice.types ? "Those listed below" : "All types"],
          ...types.map((name): [string, string] => [name, name]),
        ])}
      </div>
      <div class="columns custom-range">
        <ZoneField />
        <TimeField id="since" label="From" value={choice.since} error={errors.get("since")} />
        <TimeField id="until" label="To" value={choice.until} error={errors.get("until")} />
      </div>
      <Fold summary="More filters" class="more-filters" open={hasMore}>
        <div class="stack">
          {list("types", "Several types", "Names or wildcards such as order.*, separated by spaces.")}
          {isResend && list("event_ids", "Event IDs", "Separated by spaces.")}
          {isResend && (
            <fieldset>
              <legend class="label">Only one status</legend>
              {Object.entries(NARROW_STATUSES).map(([value, text]) => (
                <Check type="radio" name="status" value={value} checked={value === choice.status}>
                  {text}
                </Check>
              ))}
            </fieldset>
          )}
        </div>
      </Fold>
    </>
  );
}
