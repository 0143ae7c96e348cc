/** The three charts of a range, and a table with the same figures. */
import type { Interval } from "../../../actors/delivery/stats/charts/series.ts";
import { addSlot, emptySlot } from "../../../actors/delivery/stats/charts/slots.ts";
import { LATENCY_SLOT_MINUTES } from "../../../actors/delivery/stats/stats.ts";
import { quantile } from "../../../lib/histogram.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { count, plural, span } from "../format.ts";
import type { Html } from "../table.ts";
import { Fold, Table, Th } from "../ui/kit.ts";
import { type Column, MIN_SHARE, Plot, type PlotProps, type Segment } from "./plot.tsx";
import type { ChartRange } from "./ranges.ts";
import { intervalText } from "./words.ts";

export interface Bar extends Interval {
  /** False: it lies before the first figures, so 0 attempts would be a guess. */
  known: boolean;
}

export interface ChartProps {
  range: ChartRange;
  bars: readonly Bar[];
  /** The path of the page that lists an interval's attempts. */
  list: string;
  /** For customers, who see the typical latency and no percentiles. */
  plain?: boolean;
}

const attemptsOf = ({ succeeded, failed }: Interval): number => succeeded + failed;

function columnOf(bar: Interval, list: string, text: string, segments: Column["segments"]): Column {
  return {
    at: bar.at,
    text: `${intervalText(bar.at, bar.until)}: ${text}`,
    href: linkOf(bar, list),
    segments,
  };
}

const linkOf = (bar: Interval, list: string): string | null =>
  attemptsOf(bar) === 0 ? null : `${list}?since=${isoMinute(bar.at)}&until=${isoMinute(bar.until)}`;
const isoMinute = (ms: number): string => `${new Date(ms).toISOString().slice(0, 16)}Z`;

/** Failures begin above the drawn height of the successes, so that they cover none in a low bar. */
function stackOf({ succeeded, failed }: Interval, top: number): Segment[] {
  const middle = succeeded === 0 ? 0 : Math.max(MIN_SHARE, succeeded / top);
  const segments: Segment[] = [{ kind: "ok", low: 0, high: middle }, {
    kind: "warn",
    low: middle,
    high: middle + failed / top,
  }];
  return segments.filter(({ low, high }) => high > low);
}

export function AttemptsChart({ range, bars, list }: ChartProps): Html {
  const top = niceTop(Math.max(...bars.map(attemptsOf)));
  const columns = bars.map((bar) =>
    !bar.known ? columnOf(bar, list, "no data", null) : columnOf(
      bar,
      list,
      `${count(bar.succeeded)} delivered, ${plural(bar.failed, "failed attempt")}`,
      stackOf(bar, top),
    )
  );
  return (
    <Plot
      id="attempts-chart"
      title={`Attempts per ${range.unit}`}
      range={range}
      lines={linearLines(top)}
      columns={columns}
      empty={bars.some(({ known }) => known) ? "No attempts counted" : "No data yet"}
      tabbable
    />
  );
}

/** The axis is logarithmic: one retried delivery takes a thousand times as long as the others. */
const LATENCY_LINES = [
  1,
  10,
  100,
  SECOND_MS,
  10 * SECOND_MS,
  MINUTE_MS,
  10 * MINUTE_MS,
  HOUR_MS,
  10 * HOUR_MS,
  3 * DAY_MS,
  30 * DAY_MS,
];

export function LatencyChart({ range, bars, list, plain }: ChartProps): Html {
  const intervals = range.stepMs === MINUTE_MS ? byFiveMinutes(bars) : bars;
  const values = intervals.map(({ latency }) =>
    [quantile(latency, 0.5), quantile(latency, plain ? 0.5 : 0.95)] as const
  );
  const all = values.flat().filter((ms) => ms !== null).map((ms) => Math.max(1, ms));
  if (all.length === 0) all.push(100, SECOND_MS);
  const first = Math.max(0, LATENCY_LINES.findLastIndex((ms) => ms < Math.min(...all)));
  const last = Math.max(first + 1, LATENCY_LINES.findLastIndex((ms) => ms < Math.max(...all)) + 1);
  const lines = LATENCY_LINES.slice(first, last + 1);
  const share = (ms: number): number =>
    Math.log(Math.max(1, ms) / lines[0]!) / Math.log(lines.at(-1)! / lines[0]!);
  const columns = intervals.map((bar, i) => {
    const [p50, p95] = values[i]!;
    return p50 === null || p95 === null
      ? columnOf(bar, list, "no data", null)
      : columnOf(bar, list, plain ? span(p50) : `median ${span(p50)}, p95 ${span(p95)}`, []);
  });
  const curve = (i: 0 | 1): (number | null)[] => values.map(({ [i]: ms }) => ms === null ? null : share(ms));
  const shown = lines.filter((_, i) => lines.length <= 6 || i % 2 === 0);
  return (
    <Plot
      id="latency-chart"
      title="Latency"
      range={range}
      columns={columns}
      curves={plain ? [["info", curve(0)]] : [["idle", curve(0)], ["info", curve(1)]]}
      empty="No deliveries measured"
      lines={shown.map((ms) => [share(ms), span(ms).replace(".0", "")])}
    />
  );
}

/** Latency is counted by five minutes. Minutes before the first whole five are left out. */
function byFiveMinutes(bars: readonly Bar[]): Interval[] {
  const slotMs = LATENCY_SLOT_MINUTES * MINUTE_MS, intervals: Interval[] = [];
  for (const bar of bars) {
    if (bar.at % slotMs === 0) intervals.push({ ...emptySlot(bar.at), until: bar.at + slotMs });
    if (intervals.length > 0) addSlot(intervals.at(-1)!, bar);
  }
  return intervals;
}

export function BacklogChart({ range, bars, list }: ChartProps): Html {
  const top = niceTop(Math.max(...bars.map(({ backlog }) => backlog ?? 0)));
  const columns = bars.map((bar) =>
    bar.backlog === null ? columnOf(bar, list, "no data", null) : columnOf(
      bar,
      list,
      `${count(bar.backlog)} pending or retrying`,
      bar.backlog === 0 ? [] : [{ kind: "idle", low: 0, high: bar.backlog / top }],
    )
  );
  return (
    <Plot
      id="backlog-chart"
      title="Pending or retrying"
      range={range}
      lines={linearLines(top)}
      columns={columns}
      empty={bars.some(({ backlog }) => backlog !== null) ? "None in any sample" : "No samples"}
    />
  );
}

export function FiguresTable({ range, bars, list, plain }: ChartProps): Html {
  const cell = (value: number | null, text: (value: number) => string = count): Html => (
    <td class="num">{value === null ? "no data" : text(value)}</td>
  );
  const isByMinute = range.stepMs === MINUTE_MS;
  return (
    <Fold class="more" summary="Show as a table">
      <Table
        layout="compact"
        label={`Figures by ${range.unit}`}
        head={
          <>
            <Th>Time</Th>
            {[
              "Delivered",
              "Failed attempts",
              `${plain ? "Typical latency" : "Latency, p95"}${isByMinute ? " of 5 min" : ""}`,
              "Pending or retrying",
            ].map((
              name,
            ) => <Th num>{name}</Th>)}
          </>
        }
      >
        {bars.map((bar, i) => {
          const href = linkOf(bar, list), time = intervalText(bar.at, bar.until);
          const { latency = [] } = bars[i - (isByMinute ? bar.at / MINUTE_MS % LATENCY_SLOT_MINUTES : 0)] ??
            {};
          return (
            <tr>
              <th scope="row">{href === null ? time : <a class="link" href={href}>{time}</a>}</th>
              {cell(bar.known ? bar.succeeded : null)}
              {cell(bar.known ? bar.failed : null)}
              {cell(quantile(latency, plain ? 0.5 : 0.95), span)}
              {cell(bar.backlog)}
            </tr>
          );
        })}
      </Table>
    </Fold>
  );
}

const linearLines = (top: number): PlotProps["lines"] =>
  [0, 0.5, 1].map((share) => [share, short(share * top)]);

/** The next of 1, 2, 4, 6 and 8 times a power of ten, and at least 4. */
function niceTop(value: number): number {
  if (value <= 4) return 4;
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([1, 2, 4, 6, 8].find((factor) => factor * power >= value) ?? 10);
}

const short = (value: number): string =>
  value >= 1e6 ? `${value / 1e6}M` : value >= 1e3 ? `${value / 1e3}k` : String(value);
