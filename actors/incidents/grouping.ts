/** Decides which endpoints have one cause, and so share an incident. Pure. */
import { failureKindOf } from "../delivery/model/failure_kind.ts";
import type { Failure } from "../../lib/store/rows/troubles.ts";
import { untriedOf } from "./changes/of_incidents.ts";
import { faultOf, missingFormOf } from "./faults.ts";
import { needsPerson, type Trouble } from "./trouble.ts";

/** The key of the one incident for all waits that the service causes. */
export const SERVICE_DELAYS = "service_delays";

/** The troubles by the key of their incident. Each group keeps their order. */
export function groupByCause(troubles: readonly Trouble[]): Map<string, Trouble[]> {
  const tenants = new Map<string, Set<unknown>>();
  for (const one of troubles) {
    for (const type of failingTypes(one)) {
      tenants.set(type, (tenants.get(type) ?? new Set()).add(one.row.tenant_id ?? one.row.id));
    }
  }
  return Map.groupBy(troubles, (one) => {
    const form = missingFormOf(one);
    if (form !== null) return keyOfForm(form);
    const [type] = failingTypes(one).sort((a, b) => tenants.get(b)!.size - tenants.get(a)!.size);
    return type !== undefined && tenants.get(type)!.size > 1 ? TYPE_KEY + type : keyOf(one);
  });
}

export const keyOfForm = ({ type, version }: { type: string; version: string }): string =>
  `form ${version} ${type}`;

const TYPE_KEY = "type ";

/** The type that the endpoints of an incident reject. Null: its cause is another one. */
export const sharedTypeOf = ({ key }: { key: string }): string | null =>
  key.startsWith(TYPE_KEY) ? key.slice(TYPE_KEY.length) : null;

const failingTypes = (one: Trouble): string[] =>
  untriedOf(one) === null && missingFormOf(one) === null
    ? one.degraded?.types.map(({ type }) => type) ?? []
    : [];

function keyOf(one: Trouble): string {
  const { cause, row, last, degraded } = one, { host } = new URL(row.url);
  if (cause !== "failing" && faultOf(one) === "service") return SERVICE_DELAYS;
  if (cause === "off" || cause === "paused" || cause === "held" || !needsPerson({ cause })) return cause;
  if (untriedOf(one) !== null) return row.id;
  if (cause === "throttled" || cause === "behind") return `${cause} ${host}`;
  const failure = cause === "degraded"
    ? degraded?.share
    : cause === "failing" || cause === "backoff"
    ? last
    : null;
  if (cause !== "failing" && !failure) return row.id;
  return [cause, host, ...failure ? symptomOf(failure) : []].filter(Boolean).join(" ");
}

/** A host that is down refuses some connections, lets others hang, and has its proxy respond to the rest. */
function symptomOf(
  { error, cause, http_status }: Pick<Failure, "error" | "cause" | "http_status">,
): unknown[] {
  const isDown = error === "connect" || error === "timeout" || http_status === 503 ||
    error !== null && failureKindOf({ error, httpStatus: http_status }) === "gateway";
  return isDown ? ["down"] : [http_status, error, cause];
}
