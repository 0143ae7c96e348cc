/**
 * When an endpoint needs verification. An unverified endpoint is a paused one that only a passed challenge resumes, so
 * its deliveries are parked like those of any other pause.
 */
import { invalidRequest, invalidState } from "../../../../lib/errors.ts";
import { isChatHost } from "../../../../lib/destinations/chat/services.ts";
import { kindOf } from "../../../../lib/destinations/kinds.ts";
import { type EndpointRow, isUnverified } from "../../../../lib/store/rows/endpoints.ts";
import { VERIFY_FIRST } from "../../../delivery/model/target.ts";
import { policyOfScope } from "../../tenants/scope_policy.ts";
import { booleanSetting } from "../settings/booleans.ts";
import type { Commit } from "../settings/setting.ts";

export const require_verification = {
  ...booleanSetting("require_verification", {
    default: false,
    label: "Endpoint verification",
    traits: { change: null, feature: "delivery_settings", kinds: "receiver", since: null },
    help: "Events wait until the receiver responds to a challenge, and again after each change of the URL.",
    api:
      "The endpoint is paused until its URL passes `POST /v1/webhooks/{webhook_id}/verify`, and again after each " +
      "change of the URL. The default is false, unless the tenant's policy has `require_verification`.",
    option: { about: "hold events until the URL passes pylota-webhooks endpoints verify", line: null },
    section: "receiver",
  }),
  apply: withVerification,
  show: (row: EndpointRow) => row.verification !== undefined,
};

/**
 * The new or changed row with its `verification` and `paused_at`.
 * @throws ApiError 400 against the tenant's policy or for a chat, 409 for resuming an unverified endpoint
 */
async function withVerification(
  { verification: before, ...row }: EndpointRow,
  given: boolean | undefined,
  { d, scope, old, input: { paused } }: Commit,
): Promise<EndpointRow> {
  const isNewUrl = row.url !== old?.url, wasOn = before !== undefined, isChat = isChatHost(row.url);
  const isByPolicy = (isNewUrl || wasOn) &&
    (await policyOfScope(d.kv, scope))?.require_verification;
  if (row.destination !== undefined) return withoutChallenge(row, given, isByPolicy);
  const isOn = given ?? (isByPolicy ? !isChat : wasOn);
  if (isByPolicy && !isChat && !isOn) {
    refuse("cannot be turned off: the tenant's policy requires verification");
  }
  if (isOn && isChat) refuse("must be off for a chat service, which cannot respond to a challenge");

  const wasUnverified = old !== undefined && isUnverified(old);
  const wasPaused = Boolean(wasUnverified ? before?.stays_paused : old?.paused_at);
  const stays_paused = paused ?? wasPaused;
  if (!isOn) return wasUnverified && !stays_paused ? { ...row, paused_at: null } : row;
  const kept = isNewUrl ? undefined : before;
  if (kept && !wasUnverified) return { ...row, verification: kept };
  if (kept && paused === false && !wasPaused) {
    throw invalidState("Cannot resume the endpoint: its URL is not verified.", VERIFY_FIRST);
  }
  return {
    ...row,
    paused_at: old?.paused_at ?? d.now(),
    verification: { ...kept, verified_at: null, stays_paused },
  };
}

/** A queue or a bucket cannot respond to a challenge. On its service's own hosts the credentials show its owner's consent. */
function withoutChallenge(
  row: EndpointRow,
  given: boolean | undefined,
  isByPolicy: boolean | undefined,
): EndpointRow {
  const { title, configuration } = kindOf(row);
  if (given) refuse(`must be off for ${title}, which cannot respond to a challenge`);
  if (!isByPolicy || configuration!.isServiceUrl(new URL(row.url))) return row;
  const message =
    `must be on a public host of ${title}: the tenant's policy requires verification of any other server`;
  throw invalidRequest([{ path: "destination", message }]);
}

function refuse(message: string): never {
  throw invalidRequest([{ path: "require_verification", message }]);
}
