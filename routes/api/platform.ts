/** Running the service: health, readiness, metrics, dead letters. */
import * as z from "zod";
import { auditWrites } from "../../actors/audit/write.ts";
import { listDeadLetters } from "../../actors/delivery/resend/redrive/redrive.ts";
import { type GaugeDeps, measure } from "../../actors/gauges.ts";
import { ApiError, notFound } from "../../lib/errors.ts";
import { describeStuck } from "../../lib/runtime/background/runner.ts";
import { PROMETHEUS_TEXT } from "../../lib/runtime/instruments.ts";
import { SHARED_ANSWER_MS } from "../../lib/runtime/shared_pass.ts";
import { askedOnce, inTime } from "../../lib/runtime/waits.ts";
import { NETWORK_RECHECK_WAIT_MS, type NetworkFault } from "../../lib/http/own_network.ts";
import { TLS_FAILS_NOTE } from "../../lib/http/own_tls.ts";
import { describeShortage } from "../../lib/store/faults/outage.ts";
import { describeHold, fixOfHold } from "../../lib/store/live/hold.ts";
import type { DeadLetter } from "../../lib/store/rows/jobs.ts";
import { each, page, type PageDeps } from "../server/cursor.ts";
import { instantShown, iso, listOf, listQuery } from "../server/schemas.ts";
import type { ReadyCheck, RouteConfig } from "../server/services.ts";
import { idOf, type Route, route, type Uses } from "../server/table.ts";
import { keyText } from "../../lib/store/damage/damaged_row.ts";
import { adviceOn } from "../../actors/delivery/resend/redrive/damaged_rows.ts";

const deadLetterShown = z.object({
  id: idOf("deadLetter"),
  kind: z.enum(["fanout", "deliver"]),
  webhook_id: idOf("endpoint").nullable(),
  events: z.int().meta({ description: "How many events the job covers." }),
  error: z.string(),
  created_at: instantShown,
  row: z.object({
    key: z.string().meta({ description: "The row's key, as a JSON array." }),
    state: z.string().meta({
      description: "`removed`, `rebuilt`, `kept`, or `page` for a page of the file.",
    }),
    advice: z.string(),
  }).optional().meta({ description: "The dead letter reports this damaged row, and covers no events." }),
});

const showDeadLetter = ({ id, job, error, created_at, damage }: DeadLetter) => ({
  id,
  kind: job.kind,
  webhook_id: job.kind === "deliver" ? job.endpoint : null,
  events: job.kind === "deliver" ? job.items.length : job.events.length,
  error,
  created_at: iso(created_at),
  ...damage && { row: { key: keyText(damage.key), state: damage.state, advice: adviceOn(damage) } },
});

const DEAD_LETTER_ACTIONS = [
  {
    verb: "redrive",
    action: "dead_letter.redriven",
    status: 202,
    summary: "Redrive a dead letter: queue its job again.",
  },
  {
    verb: "discard",
    action: "dead_letter.discarded",
    status: 200,
    summary: "Delete or rebuild a damaged row, and clear its report.",
  },
] as const;

/** The messages of the failed checks. */
const wordsOf = (checks: readonly ReadyCheck[]): string =>
  checks.filter(({ ok }) => !ok).map(({ name, message }) => message ?? `${name} failed.`).join(" ");

async function networkFaults(
  { guard: { network }, timers }: Uses<"guard" | "timers">,
): Promise<NetworkFault[]> {
  await inTime(network.refresh(), NETWORK_RECHECK_WAIT_MS, undefined, timers);
  return network.faults();
}

function metricsRoute(open: boolean): Route<GaugeDeps> {
  const shared = {
    method: "GET",
    path: "/metrics",
    summary: "Metrics in the Prometheus text format.",
    produces: ["text/plain"],
    status: 200,
  } as const;
  const measured = async (services: GaugeDeps) => {
    await measure(services);
    return {
      bytes: new TextEncoder().encode(services.metrics.render()),
      contentType: PROMETHEUS_TEXT,
    };
  };
  let forAll: (() => ReturnType<typeof measured>) | null = null;
  const handler = ({ services }: { services: GaugeDeps }) =>
    open
      ? (forAll ??= askedOnce(() => measured(services), SHARED_ANSWER_MS, services.now))()
      : measured(services);
  return open ? route({ ...shared, permission: "public", scope: "any", handler }) : route({
    ...shared,
    permission: "platform:read",
    scope: "platform",
    outlastsStore: true,
    whileHeld: true,
    handler,
  });
}

type Needs = GaugeDeps & PageDeps & Uses<"ids" | "timers" | "guard" | "ready" | "deliveries" | "hold">;

export function platformRoutes(config: RouteConfig): Route<Needs>[] {
  return [
    route({
      method: "GET",
      path: "/health",
      permission: "public",
      scope: "any",
      summary: "The liveness check, with the transport that deliveries use.",
      response: z.object({
        status: z.literal("ok"),
        version: z.string(),
        environment: z.string().optional().meta({ description: "`PM_ENV_NAME`, or else `PM_ENV`." }),
        transport: z.enum(["socket", "fetch"]),
        notes: z.array(z.string()).meta({ description: "Warnings about its settings, for the operator." }),
        stuck_tasks: z.array(z.object({ task: z.string(), ms: z.int() })).optional().meta({
          description: "Background tasks that have made no progress for `ms`. Absent when none is stuck.",
        }),
      }),
      status: 200,
      handler: async ({ services }) => {
        const { version, transport, notes = [] } = config;
        const faults = (await networkFaults(services)).map(({ message }) => message);
        if (services.guard.tlsFailing()) faults.push(TLS_FAILS_NOTE);
        const missing = services.storeHealth?.missingConnections() ?? 0;
        if (missing > 0) faults.push(describeShortage(missing));
        const stuck = services.background.stuck(), hold = services.hold();
        if (hold !== null) faults.unshift(`${describeHold(hold)} ${fixOfHold(hold)}`);
        faults.push(
          ...stuck.map((task) => `The background task ${describeStuck(task)}. Run: pylota-webhooks doctor.`),
        );
        return {
          body: {
            status: "ok",
            version,
            environment: config.environmentName,
            transport,
            notes: [...config.proxyNotes?.() ?? [], ...faults, ...notes],
            ...stuck.length > 0 && { stuck_tasks: stuck },
          },
        };
      },
    }),
    route({
      method: "GET",
      path: "/ready",
      permission: "public",
      scope: "any",
      summary: "The readiness check, with the result of each dependency.",
      response: z.object({
        status: z.literal("ready"),
        checks: z.array(z.object({ name: z.string(), ok: z.boolean(), message: z.string().optional() })),
      }),
      status: 200,
      handler: async ({ services }) => {
        const [needs, faults] = await Promise.all([services.ready(), networkFaults(services)]);
        const checks = [
          ...needs,
          ...faults.map(({ check, message }) => ({ name: check, ok: false, message })),
        ];
        // An outage of DNS hits all instances alike. It must not take them all out of service: events can still be accepted.
        if (needs.every(({ ok }) => ok) && !faults.some(({ unready }) => unready)) {
          return { body: { status: "ready", checks } };
        }
        throw new ApiError(
          "unavailable",
          `Cannot accept requests now: ${wordsOf(checks)}`,
          "Retry shortly. If it persists, check what the message names.",
          { checks },
          { "retry-after": "5" },
        );
      },
    }),
    metricsRoute(config.metricsOpen),
    route({
      method: "GET",
      path: "/v1/platform/dlq",
      permission: "platform:read",
      scope: "platform",
      summary: "List the dead-letter queue: jobs that kept failing inside the service, newest first.",
      query: listQuery,
      response: listOf(deadLetterShown),
      status: 200,
      handler: async (ctx) => ({
        body: await page(ctx, { list: listDeadLetters(ctx.services.kv), show: each(showDeadLetter) }),
      }),
    }),
    ...DEAD_LETTER_ACTIONS.map((
      { verb, action, summary, status },
    ): Route<Uses<"deliveries" | "now" | "ids">> =>
      route({
        method: "POST",
        path: `/v1/platform/dlq/{dead_letter_id}/${verb}`,
        permission: "platform:ops",
        scope: "platform",
        summary,
        params: { dead_letter_id: idOf("deadLetter") },
        response: deadLetterShown,
        status,
        handler: async ({ params, key, services }) => {
          const subject = params.dead_letter_id;
          const extra = auditWrites(services, {
            action,
            by: key,
            tenant: null,
            partner: null,
            subject,
          });
          const item = await services.deliveries[verb](subject, extra);
          if (item === null) throw notFound("dead_letter");
          return { body: showDeadLetter(item) };
        },
      })
    ),
  ];
}
