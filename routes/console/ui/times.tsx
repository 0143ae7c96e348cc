/** Times in the viewer's zone. */
import { moment, relative, stamp, zoneLabel } from "../format.ts";
import type { Html } from "../table.ts";

/** A time in the viewer's zone, with how far away it is. */
export function Time({ at, now, full = false }: { at: number; now: number; full?: boolean }): Html {
  const text = `${stamp(at)} ${zoneLabel(at)}`;
  return full
    ? (
      <time datetime={new Date(at).toISOString()}>
        {text} <span class="muted">({relative(at, now)})</span>
      </time>
    )
    : <time datetime={new Date(at).toISOString()} title={text}>{relative(at, now)}</time>;
}

/** `05:58`, `05:58:07` with `seconds`, and `15 Dec 05:58` when it is over half a day away. */
export const Moment = ({ at, now, seconds }: { at: number; now: number; seconds?: boolean }): Html => (
  <time datetime={new Date(at).toISOString()} title={`${stamp(at)} ${zoneLabel(at)}`}>
    {moment(at, now) + (seconds ? stamp(at).slice(-3) : "")}
  </time>
);
