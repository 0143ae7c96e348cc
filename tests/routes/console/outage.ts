/**
 * An outage for the console to show, over three tenants: an endpoint that fails, one whose database is broken, three that are
 * switched off, one that is on again and missed events, and a stuck job. Each figure is counted here as its rows are written.
 */
import { createEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { createTenant } from "../../../actors/accounts/tenants/tenancy.ts";
import { hourOf } from "../../../actors/delivery/stats/stats.ts";
import type { AttemptError } from "../../../lib/failures/attempt_errors.ts";
import {
  type EndpointId,
  type EventId,
  type EventKey,
  type ExchangeId,
  type JobId,
  type TenantId,
  ulidFrom,
} from "../../../lib/ids.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { attemptKeys, type AttemptRow } from "../../../lib/store/rows/attempts.ts";
import { consoleKeys, type HourRow } from "../../../lib/store/rows/console.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { type DeliverJob, jobKeys } from "../../../lib/store/rows/jobs.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { sealAad } from "../../../lib/runtime/seal.ts";
import type { Services } from "../../../routes/server/services.ts";
import { storeAttempt } from "../../support/store_attempt.ts";

/** What the broken receiver says, and the answer that it is in. */
export const SAID = 'relation "webhook_events" does not exist';
const ANSWER = JSON.stringify({ error: "Internal Server Error", message: SAID });

export interface Outage {
  ledger: EndpointRow;
  fulfilment: EndpointRow;
  crm: EndpointRow;
  analytics: EndpointRow;
  hooli: TenantId;
  retail: TenantId;
  globex: TenantId;
  waiting: { ledger: number; fulfilment: number };
  /** Of the endpoints that are off. */
  missed: number;
  /** Of the one that is on again. */
  missedBefore: number;
  stuck: number;
}

export async function seedOutage(services: Services): Promise<Outage> {
  const { kv, now: clock, ids } = services, now = clock();
  const put = (key: Deno.KvKey, value: unknown) => kv.atomic().set(key, value).commit();
  const eventAt = (at: number) => ulidFrom(at, services.random.bytes(10)) as EventKey;
  const guard = {
    check: () => Promise.resolve({ ok: true }),
  };
  const tenant = async (slug: string, name: string) =>
    (await createTenant(services, { slug, name, partner: null }, null)).id;
  const endpoint = async (
    tenant: TenantId,
    description: string,
    url: string,
    more: Partial<EndpointRow> = {},
  ) => {
    const deps = { ...services, guard } as Parameters<typeof createEndpoint>[0];
    const { row } = await createEndpoint(deps, { level: "tenant", tenant }, {
      url,
      events: ["*"],
      description,
    }, null);
    await put(endpointKeys.endpoint(row.id), { ...row, ...more });
    return { ...row, ...more };
  };
  /** Retries that are due later, ten events a job. */
  const wait = async (endpoint: EndpointId, events: number, since: number, due: number) => {
    for (let left = events; left > 0; left -= 10) {
      const items = Array.from({ length: Math.min(10, left) }, (_, i) => {
        const event = eventAt(
          since + (now - since) * (1 - left / events) + (left === events && i === 0 ? 0 : i),
        );
        return {
          event,
          id: `evt_${event}` as EventId,
          type: "order.paid",
          attempt: 4,
          first: 1,
          replay: false,
        };
      });
      const job: DeliverJob = { v: 1, kind: "deliver", endpoint, items };
      await put(jobKeys.queued(endpoint, due, ids.ulid() as JobId), job);
    }
  };
  const miss = async (endpoint: EndpointId, events: number, since: number) => {
    for (let i = 0; i < events; i++) {
      await put(recoveryKeys.missed(endpoint, eventAt(since + i * SECOND_MS)), true);
    }
  };
  /** The last attempt, and the streak that it belongs to. */
  const fail = async (
    { id, tenant_id }: EndpointRow,
    answer: number | AttemptError,
    since: number,
    good: number | null,
    words?: string,
  ) => {
    const at = now - 40 * SECOND_MS, event = eventAt(at), http = typeof answer === "number" ? answer : null;
    const attempt: AttemptRow = {
      id: `dlv_${event}` as AttemptRow["id"],
      event,
      event_id: `evt_${event}` as EventId,
      event_type: "order.paid",
      tenant_id,
      attempt: 4,
      first_attempt: 1,
      status: "failed",
      http_status: http,
      error: http === null ? answer as AttemptError : http >= 500 ? "status_5xx" : "status_4xx",
      duration_ms: answer === "timeout" ? 15_000 : 12,
      next_attempt_at: now + HOUR_MS,
      created_at: at,
    };
    await storeAttempt(kv, id, attempt);
    const exchange = `${event}.4` as ExchangeId;
    if (words !== undefined) {
      const kept = { url: "", request: { headers: {} }, answer: { status: http, headers: {}, body: words } };
      const bytes = new TextEncoder().encode(JSON.stringify(kept));
      const sealed = await services.sealer.seal(bytes, sealAad("exchanges", "sealed", `${id}/${exchange}`));
      await put(attemptKeys.exchange(id, exchange), { sealed });
    }
    await put(endpointKeys.health(id), {
      ...(words === undefined ? {} : { answers: [{ print: "", exchange, count: 566, since }] }),
      consecutive_failures: 566,
      failing_since: since,
      last_success_at: good,
      last_failure_at: at,
    });
  };

  const hooli = await tenant("hooli", "Hooli"), retail = await tenant("retail", "Acme Retail");
  const globex = await tenant("globex", "Globex Corporation");
  const ledger = await endpoint(hooli, "Ledger", "https://ledger.hooli.example/in");
  const fulfilment = await endpoint(retail, "Fulfilment", "https://api.acme-retail.example/webhooks/pylota");
  const off = { enabled: false, disabled_reason: "failing" } as const;
  const crm = await endpoint(globex, "CRM", "https://crm.globex.example/hook", off);
  const portal = await endpoint(globex, "Portal hooks", "https://portal.globex.example/hook", off);
  const gateway = await endpoint(hooli, "Edge gateway", "https://edge.hooli.example/hook", {
    ...off,
    disabled_reason: "manual",
  });
  const analytics = await endpoint(hooli, "Analytics", "https://lake.hooli.example/events");

  await fail(ledger, "timeout", now - 14 * MINUTE_MS, null);
  await fail(fulfilment, 500, now - 7 * HOUR_MS, now - 7 * HOUR_MS - 4 * MINUTE_MS, ANSWER);
  await fail(crm, 401, now - 3 * DAY_MS, now - 4 * DAY_MS);
  await fail(portal, 404, now - 3 * DAY_MS, now - 4 * DAY_MS);
  await fail(gateway, "connect", now - 2 * DAY_MS, now - 4 * DAY_MS);
  await wait(ledger.id, 790, now - 14 * MINUTE_MS, now + HOUR_MS);
  await wait(fulfilment.id, 160, now - 7 * HOUR_MS, now + 2 * HOUR_MS);
  await miss(crm.id, 132, now - 2 * DAY_MS);
  await miss(portal.id, 90, now - 2 * DAY_MS);
  await miss(gateway.id, 58, now - DAY_MS);
  await miss(analytics.id, 61, now - 5 * DAY_MS);
  const letter = ids.next("deadLetter");
  const job = { v: 1, kind: "fanout", events: [eventAt(now - HOUR_MS), eventAt(now - HOUR_MS)], throws: 13 };
  await put(jobKeys.deadLetter(letter), { id: letter, job, error: "TypeError", created_at: now - HOUR_MS });

  for (const hour of [hourOf(now) - HOUR_MS, hourOf(now)]) {
    const minutes = Array.from({ length: 120 }, (_, i) => {
      const at = hour + (i >> 1) * MINUTE_MS, ago = (now - at) / MINUTE_MS;
      if (at > now) return 0;
      return i % 2 === 0
        ? Math.round(60 + 14 * Math.sin(i / 17) + 6 * Math.sin(i))
        : ago < 14
        ? Math.round(40 - 2 * ago)
        : 2;
    });
    const of = (part: number) => minutes.filter((_, i) => i % 2 === part).reduce((a, b) => a + b);
    const row: HourRow = { succeeded: of(0), failed: of(1), dead: 0, took: [], latency: [], minutes };
    await put(consoleKeys.hour("all", hour, "outage"), row);
    await put(consoleKeys.hour(ledger.id, hour, "outage"), row);
  }
  return {
    ledger,
    fulfilment,
    crm,
    analytics,
    hooli,
    retail,
    globex,
    waiting: { ledger: 790, fulfilment: 160 },
    missed: 280,
    missedBefore: 61,
    stuck: 2,
  };
}
