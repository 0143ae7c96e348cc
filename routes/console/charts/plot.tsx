/**
 * The frame that all charts share: axes, and one column per interval with a tooltip and a link. It is SVG, rendered on
 * the server. Widths are percentages, so text keeps its size on a phone.
 */
import { DAY_MS } from "../../../lib/limits.ts";
import { clock, dayAndMonth } from "../format.ts";
import type { Html } from "../table.ts";
import { viewerZone } from "../time/viewer_zone.ts";
import type { Tone } from "../ui/kit.ts";
import type { ChartRange } from "./ranges.ts";

const TOP = 10, ROOM = 128, HEIGHT = TOP + ROOM + 24, MIN_SEGMENT = 2;

/** From `low` to `high`, as shares of the plot's height. */
export interface Segment {
  kind: Tone;
  low: number;
  high: number;
}

export interface Column {
  at: number;
  text: string;
  href: string | null;
  /** Null: nothing is known. */
  segments: Segment[] | null;
}

export interface PlotProps {
  id: string;
  title: string;
  range: ChartRange;
  /** Grid lines, each at a share of the height. */
  lines: [share: number, text: string][];
  columns: Column[];
  /** Lines with one share of the height for each column. A null is a gap. */
  curves?: [Tone, (number | null)[]][];
  /** Shown across a plot without any segment. */
  empty: string;
  /** Whether Tab stops at its links. One of the charts is enough: they lead to the same pages. */
  tabbable?: boolean;
}

/** The share of the plot's height that the lowest segment takes. */
export const MIN_SHARE = MIN_SEGMENT / ROOM;

export function Plot(
  { id, title, range, lines, columns, curves = [], empty, tabbable = false }: PlotProps,
): Html {
  const y = (share: number): number => round(TOP + ROOM * (1 - share));
  const x = (index: number): string => `${round(100 * index / columns.length)}%`;
  const ticks = columns.flatMap(({ at }, i) => isTick(at, range) ? [{ at, i }] : []);
  // A date names a whole bar, and a time the edge between two.
  const tickShift = range.stepMs === DAY_MS ? 0.5 : 0;
  return (
    <div class="chart">
      <svg id={id} width="100%" height={HEIGHT} role="group" aria-label={title}>
        <g aria-hidden="true">
          {lines.map(([share, text]) => (
            <>
              <line class="rules" x1="0" x2="100%" y1={y(share)} y2={y(share)} />
              <text x="-8" y={y(share) + 4} text-anchor="end">{text}</text>
            </>
          ))}
          {ticks.map(({ at, i }, n) => (
            <text
              class={n % 2 === 0 ? "" : "desktop-only"}
              x={x(i + tickShift)}
              y={HEIGHT - 6}
              text-anchor="middle"
            >
              {range.tickMs < DAY_MS ? clock(at) : dayAndMonth(at)}
            </text>
          ))}
        </g>
        <svg
          y={TOP}
          height={ROOM}
          viewBox={`0 0 ${columns.length} 100`}
          preserveAspectRatio="none"
          aria-hidden="true"
        >
          {curves.map(([tone, shares]) => <path class={`curve ${tone}`} d={curveThrough(shares)} />)}
        </svg>
        {columns.map(({ text, href, segments }, i) => {
          const marks = (
            <>
              <title>{text}</title>
              <rect
                class="hit"
                x={x(i)}
                y={TOP}
                width={x(1)}
                height={ROOM}
              />
              {segments?.map(({ kind, low, high }) => {
                const tall = round(Math.max(MIN_SEGMENT, ROOM * (high - low)));
                const box = { x: x(i + 0.16), y: round(y(low) - tall), width: x(0.68), height: tall };
                return <rect class={`bars ${kind}`} {...box} />;
              })}
            </>
          );
          return href === null
            ? <g class="column">{marks}</g>
            : <a class="column" href={href} aria-label={text} tabindex={tabbable ? 0 : -1}>{marks}</a>;
        })}
        {columns.some(({ segments }) => segments?.length) ||
            curves.some(([, shares]) => shares.some((one) => one !== null))
          ? null
          : <text x="50%" y={y(0.7)} text-anchor="middle">{empty}</text>}
      </svg>
    </div>
  );
}

const isTick = (at: number, { tickMs }: ChartRange): boolean =>
  (at + viewerZone().offsetAt(at)) % tickMs === 0;

const round = (value: number): number => Math.round(value * 100) / 100;

/** A point between two gaps is drawn as a dash. */
const curveThrough = (shares: readonly (number | null)[]): string =>
  shares.map((share, i) => {
    if (share === null) return "";
    const y = round(100 * (1 - share));
    return (shares[i - 1] ?? null) === null ? `M${i + 0.1} ${y}h.4` : `L${i + 0.5} ${y}`;
  }).join("");

export const Legend = ({ entries }: { entries: readonly [tone: Tone, text: string][] }): Html => (
  <ul class="legend">
    {entries.map(([tone, text]) => (
      <li>
        <span class={`dot ${tone}`} />
        {text}
      </li>
    ))}
  </ul>
);
