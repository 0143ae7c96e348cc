/** The dashboard's counts of events and deliveries: two figures, the top tenants and the top event types. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { hourOf } from "../../../../actors/delivery/stats/stats.ts";
import { MAX_TYPES_PER_DAY, type Volume } from "../../../../actors/delivery/stats/usage/counts.ts";
import { readCoverage, readVolume } from "../../../../actors/delivery/stats/usage/read.ts";
import { readTopTenants } from "../../../../actors/delivery/stats/usage/top_tenants.ts";
import {
  readRejections,
  type Rejections,
  seesRejections,
} from "../../../../actors/ingest/rejections/read.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { QUARTER_MS } from "../../../../lib/store/rows/console.ts";
import { REJECTIONS_KEPT_MS } from "../../../../lib/store/rows/rejections.ts";
import { scopeName } from "../../../../lib/store/rows/tenants.ts";
import { Meter } from "../../charts/sparkline.tsx";
import { count, moment, relative, share } from "../../format.ts";
import { NOT_COUNTED } from "../../parts/count_age.ts";
import { type Place, tenantNames } from "../../reach.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { Card, Empty, Figure, Table, Th } from "../../ui/kit.ts";

const TOP_ROWS = 5;
/** Older counts are shown with their age. */
const AGED_MS = 15 * SECOND_MS;
/** A lower share of deliveries stands out. */
const USUAL_SHARE = 0.95;

export const deliveriesText = (deliveries: number): string =>
  `${count(deliveries)} ${deliveries === 1 ? "delivery" : "deliveries"}`;

const shareOf = ({ delivered, deliveries }: Volume): string =>
  deliveries === 0 ? NOT_COUNTED : share(delivered, deliveries);

/** @param from the start of the chosen range */
export async function volumeParts(
  c: ConsoleContext,
  place: Place,
  from: number,
): Promise<{ figures: Html; cards: Html[]; hasEvents: boolean }> {
  const { services, now, visitor: { key } } = c, { kv } = services, base = `/console/${place.path}`;
  const seesEvents = holds(key, "events:read") && key.level !== "identity";
  let coverage = await readCoverage(kv, now);
  if (coverage.isOverdue || coverage.since === null) {
    await services.usageCounter?.refresh();
    coverage = await readCoverage(kv, now);
  }
  // Earlier events still arrive, but their deliveries were never counted. They would inflate the share.
  const first = Math.max(from, Math.floor(Math.min(now, coverage.since ?? 0) / QUARTER_MS) * QUARTER_MS);
  const [volume, rejections, tenants] = await Promise.all([
    readVolume(kv, scopeName(place.scope), first, now),
    seesRejections(key) ? readRejections(services, key, place.scope, from) : null,
    seesEvents && place.tenant === null && topTenants(c, place, first),
  ]);
  const { since, until } = coverage, isUnknown = since === null && volume.events + volume.deliveries === 0;
  const notes = [
    since === null
      ? isUnknown ? "not counted yet" : "partly counted"
      : since > Math.max(from, (place.tenant ?? place.partner)?.created_at ?? 0) &&
        `since ${moment(since, now)}`,
    now - until > AGED_MS && `counted ${relative(until, now)}`,
  ].filter(Boolean).map((note) => ` · ${note}`);
  const by = seesEvents ? "events" : "deliveries";
  const types = volume.types.filter((one) => one[by] > 0).sort((a, b) => b[by] - a[by]);
  return {
    figures: [
      seesEvents && (
        <Figure id="accepted" name="Events" value={isUnknown ? NOT_COUNTED : count(volume.events)}>
          {rejections?.count
            ? <a class="link" href={`${base}/events/rejected`}>{rejectedText(rejections, from, now)}</a>
            : "Accepted"}
          {notes}
        </Figure>
      ),
      <Figure id="delivered" name="Delivered" value={shareOf(volume)}>
        {isUnknown ? "Not counted yet" : [`of ${deliveriesText(volume.deliveries)}`, notes]}
      </Figure>,
    ],
    cards: [
      tenants,
      <TopCard
        id="top-types"
        of="Event type"
        by={by}
        hint={[
          from !== hourOf(from) && `Since ${moment(hourOf(from), now)}`,
          seesEvents && <a class="link" href={`${base}/event-types`}>View all types</a>,
        ]}
        footer={types.some(({ type }) => type === null) &&
          `Only the first ${MAX_TYPES_PER_DAY} types of each day are counted by name.`}
        rows={types.slice(0, TOP_ROWS).map(({ type, ...counts }) => ({
          ...counts,
          name: type === null ? "Other types" : <span class="mono">{type}</span>,
          href: type !== null && seesEvents ? `${base}/events?type=${encodeURIComponent(type)}` : null,
        }))}
      />,
    ].filter(Boolean),
    hasEvents: seesEvents && volume.events > 0,
  };
}

/** The log of rejections is bounded, and one entry may stand for repeats from before the range. */
function rejectedText(
  { count: rejected, entries, isPartial }: Rejections,
  from: number,
  now: number,
): string {
  const first = Math.min(
    Math.max(from, now - REJECTIONS_KEPT_MS),
    ...entries.map(({ first_at }) => first_at),
  );
  return `${count(rejected)}${isPartial ? "+" : ""} rejected${
    first === from ? "" : ` since ${moment(first, now)}`
  }`;
}

async function topTenants(c: ConsoleContext, place: Place, from: number): Promise<Html> {
  const { kv } = c.services, { key } = c.visitor;
  const { tenants, isExact } = await readTopTenants(kv, scopeName(place.scope), {
    from,
    now: c.now,
    count: TOP_ROWS,
  });
  const names = await tenantNames({ kv, key }, tenants.map(({ tenant }) => tenant));
  return (
    <TopCard
      id="top-tenants"
      of="Tenant"
      by="events"
      hint={holds(key, "tenants:read") && <a class="link" href="/console/tenants">View all tenants</a>}
      footer={!isExact &&
        "The ranking is approximate: another tenant may have more events. The counts are exact."}
      rows={tenants.map(({ tenant, ...counts }) => ({
        ...counts,
        name: names.get(tenant),
        href: `/console/${tenant}/events`,
      }))}
    />
  );
}

interface TopProps {
  id: string;
  /** What a row is. */
  of: string;
  by: "events" | "deliveries";
  hint: Html;
  footer: Html;
  rows: readonly (Volume & { name: Html; href: string | null })[];
}

function TopCard({ of, by, rows, ...card }: TopProps): Html {
  const title = `Top ${of.toLowerCase()}s`;
  const head = [
    <Th>{of}</Th>,
    <Th optional>Volume</Th>,
    <Th num>{by === "events" ? "Events" : "Deliveries"}</Th>,
    <Th num>Delivered</Th>,
  ];
  return (
    <Card {...card} title={title} flush>
      {rows.length === 0
        ? <Empty title={`No ${by} counted`} />
        : (
          <Table label={title} layout="compact" head={head}>
            {rows.map((row) => (
              <tr>
                <td class="fill">
                  {row.href === null
                    ? <span class="clip">{row.name}</span>
                    : <a class="row-link clip" href={row.href}>{row.name}</a>}
                </td>
                <td class="optional">
                  <Meter share={row[by] / rows[0]![by]} tone="idle" />
                </td>
                <td class="num">{count(row[by])}</td>
                <td class="num">
                  <span class={row.delivered < USUAL_SHARE * row.deliveries ? "toned warn" : undefined}>
                    {shareOf(row)}
                  </span>
                </td>
              </tr>
            ))}
          </Table>
        )}
    </Card>
  );
}
