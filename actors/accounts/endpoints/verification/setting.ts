/**
 * When an endpoint needs verification. An unverified endpoint is a paused one that only a passed challenge resumes, so
 * its deliveries are parked like those of any other pause.
 */
import * as z from "zod";
import { invalidRequest, invalidState } from "../../../../lib/errors.ts";
import { isChatHost } from "../../../../lib/destinations/chat/services.ts";
import { COMPACT_VERSION, requireVersion, type StoreFormat } from "../../../../lib/store/versions/formats.ts";
import type { Kv } from "../../../../lib/store/kv.ts";
import { type EndpointRow, isUnverified, scopeOfEndpoint } from "../../../../lib/store/rows/endpoints.ts";
import { VERIFY_FIRST } from "../../../delivery/model/target.ts";
import type { EndpointPatch } from "../settings/endpoint_patch.ts";
import { policyOfScope } from "../../tenants/scope_policy.ts";

export const verificationSetting = {
  require_verification: z.boolean("must be true or false").meta({
    description:
      "The endpoint is paused until its URL passes `POST /v1/webhooks/{webhook_id}/verify`, and again after each " +
      "change of the URL. The default is false, unless the tenant's policy has `require_verification`.",
  }),
};

/**
 * The new or changed row with its `verification` and `paused_at`.
 * @param old null for a new endpoint
 * @throws ApiError 400 against the tenant's policy or for a chat, 409 for resuming an unverified endpoint
 */
export async function withVerification(
  d: { kv: Kv; now(): number; schema?: StoreFormat },
  { verification: before, ...row }: EndpointRow,
  old: EndpointRow | null,
  { require_verification: given, paused }: Pick<EndpointPatch, "require_verification" | "paused">,
): Promise<EndpointRow> {
  const isNewUrl = row.url !== old?.url, wasOn = before !== undefined, isChat = isChatHost(row.url);
  const isByPolicy = (isNewUrl || wasOn) &&
    (await policyOfScope(d.kv, scopeOfEndpoint(row)))?.require_verification;
  const isOn = given ?? (isByPolicy ? !isChat : wasOn);
  if (isByPolicy && !isChat && !isOn) {
    refuse("cannot be turned off: the tenant's policy requires verification");
  }
  if (isOn && isChat) refuse("must be off for a chat service, which cannot respond to a challenge");
  if (isOn && !wasOn) requireVersion(d.schema, COMPACT_VERSION, "require_verification");

  const wasUnverified = old !== null && isUnverified(old);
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

function refuse(message: string): never {
  throw invalidRequest([{ path: "require_verification", message }]);
}
