/** What the filters of the list pages share: the span of time, and the message when a filter is refused. */
import { toInputTime, zoneName } from "./format.ts";
import { Refused, ZoneField } from "./ui/kit.ts";

/** Two fields for a span of time, in the viewer's zone. */
export function TimeRange(p: { from: string; to: string; given(name: string): string }) {
  return (
    <>
      <ZoneField />
      <div class="field">
        <label for={p.from}>From ({zoneName()})</label>
        <input id={p.from} name={p.from} type="datetime-local" value={toInputTime(p.given(p.from))} />
      </div>
      <div class="field">
        <label for={p.to}>To ({zoneName()})</label>
        <input id={p.to} name={p.to} type="datetime-local" value={toInputTime(p.given(p.to))} />
      </div>
    </>
  );
}

/** The fields of a filter that cannot be used, with the reasons. Nothing when there are none. */
export function RefusedFilter({ errors }: { errors: { id: string; message: string }[] }) {
  return errors.length === 0 ? null : (
    <div class="inset">
      <Refused title="This filter cannot be used" errors={errors} />
    </div>
  );
}
