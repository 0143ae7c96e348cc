/** Which of an endpoint's changes may have caused its failures, and which no attempt has tried yet. Pure. */
import type { Id } from "../../../lib/ids.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import type { Failure } from "../../../lib/store/rows/troubles.ts";
import { type EndpointRow, type HealthRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import {
  type ChangeKind,
  changeKind,
  NONE_TRIED,
  type RequestChange,
} from "../../../lib/store/rows/request_changes.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { previousExpiries } from "../../delivery/endpoints/previous_keys.ts";
import { urlHashOf } from "../../delivery/attempts/called_urls.ts";
import { streakOf } from "../../delivery/endpoints/outage.ts";

export interface Suspect {
  kind: ChangeKind;
  at: number;
  /** Null: nobody acted, as when an overlap expires. */
  audit: { scope: Scope; id: Id<"audit"> } | null;
  /** Of a change to the endpoint itself. */
  own?: RequestChange;
  /** Of a schema. */
  type?: { name: string; feature_flags?: string[] | undefined };
}

/** The time in which a change counts as having come before the failures, Unix ms. */
export interface Onset {
  /** The last success of what fails now. */
  after: number;
  since: number;
  /** Where all requests fail, the health row knows exactly which settings they had. */
  tried?: HealthRow["tried"];
}

/** After so long every attempt has the new settings. That covers the attempts of a release that does not write `tried`. */
const SURELY_IN_EFFECT_MS = 5 * SECOND_MS;
/** Without `tried`: a success so soon after a change may still have had the former settings. */
const USUALLY_IN_EFFECT_MS = 100;

/** These can matter to a request that never reaches the receiver. */
const OF_CONNECTION: readonly ChangeKind[] = ["destination", "url", "auth", "tls", "code", "timeout"];
const OF_CREDENTIALS: readonly ChangeKind[] = [
  "destination",
  "auth",
  "tls",
  "headers",
  "secret",
  "overlap",
  "signatures",
];
const OF_SIGNING: readonly ChangeKind[] = ["secret", "overlap", "signatures"];

/** The kinds of change that can cause or end the endpoint's failures. */
export function relevantKinds(health: HealthRow | null, last: Failure | null): readonly ChangeKind[] {
  const isUnreached = health !== null && streakOf(health)?.blame === "connection";
  return isUnreached && !last?.http_status && last?.error !== "secret_unavailable"
    ? OF_CONNECTION
    : changeKind.options;
}

/** The endpoint's changes, and the ends of the overlaps that no rotation has cut short. */
export function ownSuspects(row: EndpointRow): Suspect[] {
  const { changes = [] } = row, scope = scopeOfEndpoint(row);
  const rotations = changes.filter(({ kinds }) => kinds.includes("secret") || kinds.includes("overlap"));
  const expiries = rotations.flatMap(({ overlap_until: at }, i) =>
    at && at <= (rotations[i + 1]?.at ?? 0) ? at : []
  );
  expiries.push(...previousExpiries(row, 0));
  const isUndone = (change: RequestChange): boolean =>
    change.past_url === urlHashOf(row) && change !== changes.findLast(({ past_url }) => past_url);
  return [
    ...changes.flatMap((own) =>
      own.kinds.filter((kind) => kind !== "url" || !isUndone(own))
        .map((kind): Suspect => ({ kind, at: own.at, audit: { scope, id: own.audit }, own }))
    ),
    ...expiries.map((at): Suspect => ({ kind: "overlap", at, audit: null })),
  ];
}

function precedes({ at, own }: Suspect, { after, since, tried }: Onset): boolean {
  if (own === undefined) return after < at && at <= since;
  if (tried === undefined) return after < at + USUALLY_IN_EFFECT_MS && at < since;
  return tried.succeeded < own.number && after < at + SURELY_IN_EFFECT_MS &&
    (own.number <= tried.first_failed || at + SURELY_IN_EFFECT_MS < since);
}

/** Of the changes between the last success and the first failure, the latest among those that fit the response best. */
export function likeliest(
  suspects: readonly Suspect[],
  onset: Onset,
  last: Failure | null,
): Suspect | null {
  const isUnauthorized = last?.http_status === 401 || last?.http_status === 403;
  const fit = ({ kind, own }: Suspect): number =>
    own?.overlap_until
      ? -1
      : Number(isUnauthorized ? OF_CREDENTIALS.includes(kind) : !OF_SIGNING.includes(kind));
  return suspects.filter((one) => precedes(one, onset)).sort((a, b) => fit(b) - fit(a) || b.at - a.at)[0] ??
    null;
}

/**
 * What was changed since the endpoint's last attempt, if it has ever failed.
 * @param last its latest failure, which may be a test. Tests do not count in `health`.
 */
export function untriedKind(
  row: EndpointRow,
  health: HealthRow | null,
  last: Failure | null,
): ChangeKind | null {
  if (!health?.last_failure_at) return null;
  const { succeeded, failed } = health.tried ?? NONE_TRIED;
  const attemptedAt = Math.max(health.last_failure_at, health.last_success_at ?? 0);
  const testedAt = last?.event_type === "webhook.test" ? last.created_at : 0;
  const kinds = (row.changes ?? []).filter(({ number, at }) =>
    number > Math.max(succeeded, failed) && at + SURELY_IN_EFFECT_MS > attemptedAt && at >= testedAt
  ).flatMap(({ kinds }) => kinds);
  if ((row.url_replaced_at ?? 0) >= attemptedAt) kinds.push("url");
  return relevantKinds(health, last).find((kind) => kinds.includes(kind)) ?? null;
}
