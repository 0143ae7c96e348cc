/** The charts of a place or an endpoint, with the links that choose their range. */
import type { Source } from "../../../actors/delivery/stats/charts/day_summaries.ts";
import { recentHours } from "../../../actors/delivery/stats/charts/recent_hours.ts";
import {
  firstCountedHour,
  readSeries,
  withKnownZeros,
} from "../../../actors/delivery/stats/charts/series.ts";
import {
  ALL_ENDPOINTS,
  type Hour,
  hourOf,
  minutesOf,
  sumHours,
} from "../../../actors/delivery/stats/stats.ts";
import type { Now } from "../../../actors/incidents/incidents.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { Endpoint, Place } from "../reach.ts";
import type { ConsoleContext, Html } from "../table.ts";
import { viewerZone } from "../time/viewer_zone.ts";
import { Card, Fold, Menu, withQuery } from "../ui/kit.ts";
import {
  AttemptsChart,
  BacklogChart,
  type Bar,
  type ChartProps,
  FiguresTable,
  LatencyChart,
} from "./figures.tsx";
import { Legend } from "./plot.tsx";
import { type ChartRange, edgesOf, type RangeName, rangeNamed, RANGES } from "./ranges.ts";
import { HOUR_MS } from "../../../lib/limits.ts";

export interface ChartOptions {
  /** The last 24 hours, which the page has read. */
  hours: readonly Hour[];
  /** The range unless the URL names one. Absent: 24 hours, or the last hour if that has all attempts so far. */
  usual?: RangeName;
}

/** @param endpoints a tenant's. Wider places have hourly rows of their own. */
export function sourceOfPlace({ scope, path }: Place, endpoints: readonly Pick<Endpoint, "row">[]): Source {
  const name = scope.level === "platform" ? ALL_ENDPOINTS : path;
  return { name, subjects: scope.level === "tenant" ? endpoints.map(({ row }) => row.id) : [name] };
}

export const sourceOfEndpoint = ({ id }: Pick<EndpointRow, "id">): Source => ({ name: id, subjects: [id] });

export async function chartsOfEndpoint(
  c: ConsoleContext,
  row: EndpointRow,
  options: ChartOptions,
): Promise<Html> {
  const { at, endpoints } = await c.services.backlog.read(row.id);
  const latest = { at, waiting: endpoints.get(row.id)?.waiting ?? 0 };
  const chart = await readChart(c, sourceOfEndpoint(row), { ...options, createdAt: row.created_at, latest });
  return foldedCharts(c, chart);
}

export async function readPlaceChart(
  c: ConsoleContext,
  place: Place,
  endpoints: readonly Pick<Endpoint, "row">[],
  now: Now,
): Promise<{ chart: ChartProps; hours: Hour[] }> {
  const source = sourceOfPlace(place, endpoints);
  const hours = sumHours(
    await Promise.all(source.subjects.map((subject) => recentHours(c.services, subject, c.now))),
    c.now,
  );
  const chart = await readChart(c, source, {
    hours,
    createdAt: (place.tenant ?? place.partner)?.created_at ?? 0,
    latest: { at: now.counted.at, waiting: now.waiting },
  });
  return { chart: { ...chart, list: `/console/${place.path}/activity` }, hours };
}

/** One card. Latency and the waiting deliveries are folded below the attempts. */
export function foldedCharts(c: ConsoleContext, chart: ChartProps): Html {
  return (
    <AttemptsCard chart={chart} menu={<RangeMenu url={c.url} range={chart.range} />}>
      <Fold class="more" summary="More charts">
        <div class="card-head">
          <h3>Latency</h3>
          {chart.plain ? null : <LatencyLegend />}
        </div>
        <LatencyChart {...chart} />
        <h3 class="card-head">Pending or retrying</h3>
        <BacklogChart {...chart} />
      </Fold>
    </AttemptsCard>
  );
}

export const LatencyLegend = (): Html => <Legend entries={[["info", "p95"], ["idle", "Median"]]} />;

export const AttemptsCard = (
  { chart, menu, children }: { chart: ChartProps; menu?: Html; children?: Html },
): Html => (
  <Card
    id="charts"
    title={`Attempts per ${chart.range.unit}`}
    flush
    hint={[<Legend entries={[["ok", "Delivered"], ["warn", "Errors"]]} />, menu]}
  >
    <AttemptsChart {...chart} />
    <div class="folds">
      <FiguresTable {...chart} />
      {children}
    </div>
  </Card>
);

export const RangeMenu = ({ url, range }: { url: URL; range: ChartRange }): Html => (
  <Menu id="ranges" text={range.label}>
    {Object.entries(RANGES).map(([name, other]) => (
      <a
        href={withQuery(url, { range: name, done: null })}
        aria-current={other === range ? "true" : undefined}
      >
        {other.label}
      </a>
    ))}
  </Menu>
);

interface Known extends ChartOptions {
  createdAt: number;
  /** The backlog that the rest of the page shows. It is one more sample. */
  latest: { at: number; waiting: number };
}

async function readChart(c: ConsoleContext, source: Source, options: Known): Promise<ChartProps> {
  // A daily summary can outlive the hourly rows. The empty bars after it are still unknown.
  const knownFrom = Math.min(
    c.now,
    Math.max(options.createdAt, await firstCountedHour(c.services.kv) ?? c.now),
  );
  const usual = options.usual ?? (isYoung(options.hours, knownFrom, c.now) ? "hour" : "day");
  const range = RANGES[rangeNamed(c.query.get("range"), usual)];
  const bars = await readBars(c, source, edgesOf(range, c.now, viewerZone()), { ...options, knownFrom });
  return { range, bars, list: `${c.url.pathname}/activity`, plain: c.visitor.portal };
}

const attemptsIn = (spans: readonly Pick<Hour, "succeeded" | "failed">[]): number =>
  spans.reduce((sum, { succeeded, failed }) => sum + succeeded + failed, 0);

const isYoung = (hours: readonly Hour[], knownFrom: number, now: number): boolean =>
  knownFrom >= hourOf(now - HOUR_MS) && attemptsIn(minutesOf(hours, now)) === attemptsIn(hours);

async function readBars(
  { services, now }: ConsoleContext,
  source: Source,
  edges: readonly number[],
  { hours, knownFrom, latest }: Known & { knownFrom: number },
): Promise<Bar[]> {
  const counted = await readSeries(services, source, edges, now, hours);
  const bars = (await withKnownZeros(services, counted, now)).map((bar): Bar =>
    bar.until > knownFrom || bar.succeeded + bar.failed + (bar.backlog ?? 0) > 0
      ? { ...bar, known: true }
      : { ...bar, known: false, backlog: null }
  );
  // The count may have begun after the request.
  const bar = bars.findLast(({ at }) => at <= latest.at);
  if (bar !== undefined) bar.backlog = Math.max(bar.backlog ?? 0, latest.waiting);
  return bars;
}
