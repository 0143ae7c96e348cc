/** The charts of a place or an endpoint, with the links that choose their range. */
import type { Source } from "../../../actors/delivery/operator/charts/day_summaries.ts";
import {
  firstCountedHour,
  readSeries,
  withKnownZeros,
} from "../../../actors/delivery/operator/charts/series.ts";
import { ALL_ENDPOINTS, type Hour, STATS_FLUSH_MS } from "../../../actors/delivery/operator/stats.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { nowOf } from "../../../actors/incidents/incidents.ts";
import type { Endpoint, Place } from "../reach.ts";
import type { ConsoleContext, Html } from "../table.ts";
import { viewerZone } from "../time/viewer_zone.ts";
import { Card } from "../ui/kit.ts";
import { AttemptsChart, BacklogChart, type Bar, FiguresTable, LatencyChart } from "./figures.tsx";
import { edgesOf, type RangeName, rangeNamed, RANGES } from "./ranges.ts";

export interface ChartOptions {
  /** The last 24 hours, which the page has read. */
  hours: readonly Hour[];
  /** The range unless the URL names one. */
  usual: RangeName;
}

/** @param endpoints a tenant's. Wider places have hourly rows of their own. */
export function sourceOfPlace({ scope, path }: Place, endpoints: readonly Pick<Endpoint, "row">[]): Source {
  const name = scope.level === "platform" ? ALL_ENDPOINTS : path;
  return { name, subjects: scope.level === "tenant" ? endpoints.map(({ row }) => row.id) : [name] };
}

export const sourceOfEndpoint = ({ id }: Pick<EndpointRow, "id">): Source => ({ name: id, subjects: [id] });

export async function chartsOfPlace(
  c: ConsoleContext,
  place: Place,
  endpoints: readonly Endpoint[],
  options: ChartOptions,
): Promise<Html> {
  const { counted: { at }, waiting } = await nowOf(c.services, place);
  const createdAt = (place.tenant ?? place.partner)?.created_at ?? 0;
  return await charts(c, sourceOfPlace(place, endpoints), { ...options, createdAt, latest: { at, waiting } });
}

export async function chartsOfEndpoint(
  c: ConsoleContext,
  row: EndpointRow,
  options: ChartOptions,
): Promise<Html> {
  const { at, endpoints } = await c.services.backlog.read(row.id);
  const latest = { at, waiting: endpoints.get(row.id)?.waiting ?? 0 };
  return await charts(c, sourceOfEndpoint(row), { ...options, createdAt: row.created_at, latest });
}

interface Known extends ChartOptions {
  createdAt: number;
  /** The backlog that the rest of the page shows. It is one more sample. */
  latest: { at: number; waiting: number };
}

async function charts(c: ConsoleContext, source: Source, options: Known): Promise<Html> {
  const name = rangeNamed(c.query.get("range"), options.usual), range = RANGES[name];
  const bars = await readBars(c, source, edgesOf(range, c.now, viewerZone()), options);
  const props = { range, bars, list: `${c.url.pathname}/activity` };
  return (
    <Card
      id="charts"
      title={`Attempts by ${range.unit}`}
      hint={
        <nav class="ranges" aria-label="Range of the charts">
          {Object.entries(RANGES).map(([other, { label }]) => (
            <a
              href={`${c.url.pathname}?range=${other}#charts`}
              {...(other === name ? { "aria-current": "true" } : {})}
            >
              {label}
            </a>
          ))}
        </nav>
      }
    >
      <div class="charts">
        <AttemptsChart {...props} />
        <LatencyChart {...props} />
        <BacklogChart {...props} />
        <p class="muted">
          Select a bar to list its attempts. Charts and totals leave out test deliveries. They are saved every
          {" "}
          {STATS_FLUSH_MS / SECOND_MS}&nbsp;s, so they can miss the last seconds before a crash of the
          service. The delivery log is exact.
        </p>
      </div>
      <FiguresTable {...props} />
    </Card>
  );
}

async function readBars(
  { services, now }: ConsoleContext,
  source: Source,
  edges: readonly number[],
  { hours, createdAt, latest }: Known,
): Promise<Bar[]> {
  const [counted, firstHour] = await Promise.all([
    readSeries(services, source, edges, now, hours),
    firstCountedHour(services.kv),
  ]);
  // A daily summary can outlive the hourly rows of release 0.8.0. The empty bars after it are still unknown.
  const knownFrom = Math.min(now, Math.max(createdAt, firstHour ?? now));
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
