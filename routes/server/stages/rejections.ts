/** Passes the rejected events of an authenticated request to the recorder, whichever stage rejected them. */
import { principalOf } from "../../../actors/accounts/model/principal.ts";
import {
  describeRejection,
  firstFieldError,
  isRejection,
  logFieldsOf,
} from "../../../actors/ingest/rejections/describe.ts";
import { ApiError } from "../../../lib/errors.ts";
import { type Id, parseId } from "../../../lib/ids.ts";
import type { LogFields } from "../../../lib/runtime/log.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { Intake, Route, Uses } from "../table.ts";

interface Sent {
  row: Route;
  key: KeyRow | null;
  routed: { params: Record<string, string>; requestId: Id<"request"> };
  intake: Intake;
}

const fieldsOf = (value: unknown): Record<string, unknown> => (value ?? {}) as Record<string, unknown>;

/**
 * @param thrown what refused the whole request, which counts as one rejection
 * @returns what the request's log line says of them: their number, and the first one's tenant, type and field
 */
export function recordRejections(
  { rejections, tenantNames }: Uses<"rejections" | "tenantNames">,
  { row, key, routed, intake }: Sent,
  thrown?: unknown,
): LogFields | undefined {
  const errors = errorsOf(intake, thrown);
  if (errors.length === 0 || key === null || parseId("portalLink", key.id) !== null) return undefined;
  const { params, requestId: request_id } = routed, body = fieldsOf(intake.body);
  const arrival = {
    principal: principalOf(key),
    route: row.path,
    request_id,
    isRelayed: intake.isRelayed === true,
  };
  let logged: LogFields | undefined;
  for (const [index, error] of errors) {
    const event = Array.isArray(body.events) ? fieldsOf(body.events[index]) : body;
    const description = describeRejection({
      tenant: params.tenant_id ?? intake.tenant ?? event.tenant ?? key.tenant_id,
      owner: params.key ?? params.identity_id ?? event.owner,
      type: event.type ?? event.eventType,
      event_id: event.event_id ?? event.eventId,
    }, error);
    if (row.dialect) description.status = row.dialect.errorAnswer(error, request_id, row).status;
    // That is how Svix's API reports a duplicate, whose event was accepted before.
    if (row.dialect && description.status === 409) continue;
    rejections.record(arrival, description);
    logged ??= {
      ...logFieldsOf(
        description,
        error,
        intake.tenant ?? tenantNames.knownIdOf(arrival.principal, description.tenant),
      ),
      rejected: errors.length,
    };
  }
  return logged;
}

/** Each with the index of its event in a batch, or -1. */
function errorsOf({ results = [] }: Intake, thrown: unknown): [index: number, ApiError][] {
  const errors: [number, ApiError][] = [];
  if (thrown instanceof ApiError && isRejection(thrown)) {
    errors.push([Number(/^events\.(\d+)/.exec(firstFieldError(thrown)?.path ?? "")?.[1] ?? -1), thrown]);
  }
  results.forEach((result, index) => {
    if (result instanceof ApiError && isRejection(result)) errors.push([index, result]);
  });
  return errors;
}
