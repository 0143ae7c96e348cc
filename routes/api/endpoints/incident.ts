/** `GET /v1/webhooks/{webhook_id}/incident`: why an endpoint's deliveries fail, and the change before that. */
import * as z from "zod";
import { live } from "../../../actors/accounts/endpoints/endpoints.ts";
import { readEndpoints } from "../../../actors/accounts/endpoints/summaries.ts";
import { readsAnswers } from "../../../actors/accounts/model/reach.ts";
import { type EndpointReason, endpointStatus } from "../../../actors/delivery/endpoints/status.ts";
import { firstCodeError } from "../../../actors/delivery/transform/waiting_for_code.ts";
import { changeShown, showChange } from "../../../actors/incidents/changes/show.ts";
import { readEndpointState, type StateDeps } from "../../../actors/incidents/endpoint_state.ts";
import { describeDelay, isDelayShown } from "../../../actors/incidents/delays/describe_delay.ts";
import { chatDiagnosis } from "../../../lib/destinations/chat/diagnosis.ts";
import { diagnose } from "../../../lib/destinations/diagnosis.ts";
import { notFound } from "../../../lib/errors.ts";
import { DISABLED_REASONS, type DisabledReason } from "../../../lib/failures/disabled_reasons.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { instantShown, isoOrNull } from "../../server/schemas.ts";
import { idOf, type Route, route } from "../../server/table.ts";

const incidentShown = z.object({
  cause: z.enum(["failing", "degraded", "code", "disabled", "retrying"]).meta({
    description:
      "`code`: its transformation fails. `disabled`: by the service. `retrying`: any other failed attempts.",
  }),
  since: instantShown.nullable(),
  summary: z.string().meta({ description: "What happens, in words for people." }),
  help: z.string().nullable(),
  event_types: z.array(z.string()).meta({ description: "The types that fail while others succeed." }),
  event_id: z.string().nullable().meta({
    description:
      "Of the latest failed attempt. For a delay it is the event that blocks the others, or the oldest late one.",
  }),
  http_status: z.int().nullable(),
  message: z.string().nullable().meta({
    description:
      "From that attempt's response, or the transformation's error, if the key may read responses.",
  }),
  untried: z.boolean().meta({
    description: "The endpoint was changed after its last attempt, so that attempt is not described.",
  }),
  change: changeShown.nullable().meta({
    description: "The change between the last success and the first failure.",
  }),
});
export type EndpointIncident = z.output<typeof incidentShown>;

const CAUSES: Partial<Record<EndpointReason, EndpointIncident["cause"]>> = {
  attempts_failing: "failing",
  transformation_failing: "code",
  disabled_automatically: "disabled",
};

async function readIncident(d: StateDeps, key: KeyRow, row: EndpointRow): Promise<EndpointIncident | null> {
  const [endpoint] = await readEndpoints(d.kv, [row.id]);
  if (endpoint === undefined) throw notFound("webhook");
  const { health, degraded } = endpoint, state = await readEndpointState(d, endpoint, readsAnswers(key));
  const { status, reason } = endpointStatus(endpoint, d.now());
  const cause = status === "degraded" ? status : CAUSES[reason] ?? "retrying";
  if (cause === "retrying" && !(row.enabled && (health?.consecutive_failures || state.retrying))) return null;
  const since = cause === "code" ? null : cause === "degraded" ? degraded?.since : health?.failing_since;
  const incident: EndpointIncident = {
    cause,
    since: isoOrNull(since ?? state.change?.since ?? state.oldest_waiting_at),
    summary: "Attempts fail.",
    help: null,
    event_types: degraded?.types.map(({ type }) => type) ?? [],
    event_id: null,
    http_status: null,
    message: null,
    untried: false,
    change: showChange(key, state.change),
  };
  if (cause === "code") {
    const message = readsAnswers(key) ? await firstCodeError(d.kv, row) : null;
    return {
      ...incident,
      summary: "The transformation fails.",
      help: "Events wait for the next version of the code.",
      message,
    };
  }
  const delay = isDelayShown(state, reason) ? state.delay : null;
  if (delay !== null) {
    const { what, why, fix } = describeDelay(delay, state),
      last = delay.cause === "blocked" ? state.last : null;
    return {
      ...incident,
      since: isoOrNull(row.delayed!.since),
      summary: `${what}. ${why}.`,
      help: fix,
      event_id: delay.late?.item.id ?? null,
      ...last && { http_status: last.http_status, message: state.message || null },
    };
  }
  if (state.untried !== null) return { ...incident, summary: state.untried, untried: true };
  // A request to disable may have come with a success.
  const last = row.disabled_reason === "requested" ? null : state.last;
  const diagnosis = last && (chatDiagnosis(row, last) ?? diagnose(last, row));
  return {
    ...incident,
    ...diagnosis && { summary: diagnosis.what, help: diagnosis.help },
    ...last && { event_id: last.event_id, http_status: last.http_status, message: state.message || null },
    ...cause === "disabled" && {
      summary: `The service has disabled the endpoint. ${diagnosis?.what ?? ""}`.trimEnd(),
      help: DISABLED_REASONS[row.disabled_reason as DisabledReason],
    },
  };
}

export const incidentRoute: Route<StateDeps> = route({
  method: "GET",
  path: "/v1/webhooks/{webhook_id}/incident",
  permission: "webhooks:read",
  scope: { by: "endpoint", param: "webhook_id" },
  summary: "Read why an endpoint's deliveries fail, and which change came before that.",
  params: { webhook_id: idOf("endpoint") },
  response: z.object({ incident: incidentShown.nullable().meta({ description: "Null: nothing fails." }) }),
  status: 200,
  handler: async ({ endpoint, key, services }) => ({
    body: { incident: await readIncident(services, key, live(endpoint)) },
  }),
});
