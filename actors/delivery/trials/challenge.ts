/**
 * Sends one challenge of endpoint verification (`lib/signing/challenge.ts`). It takes the path of a test: the same guard (D3),
 * credentials and signatures. It is no event and no attempt, and the endpoint's code does not run.
 */
import { kindOf } from "../../../lib/destinations/kinds.ts";
import { CHALLENGE_BYTES, isChallengeMet } from "../../../lib/signing/challenge.ts";
import { explain } from "../../../lib/destinations/diagnosis.ts";
import { buildEnvelope } from "../../../lib/events/envelope.ts";
import { type ApiError, invalidState, notFound } from "../../../lib/errors.ts";
import { WITHDRAWN } from "../../../lib/http/guard/guarded_http.ts";
import { type Failed, failed } from "../../../lib/http/outcome.ts";
import type { EndpointId, Ids } from "../../../lib/ids.ts";
import type { Random } from "../../../lib/runtime/ports.ts";
import type { ChallengeFailure, EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { Target } from "../model/target.ts";
import { request, type RequestDeps } from "../pipeline/request.ts";
import { ownFaultError } from "./test_delivery.ts";
import { listFor } from "../model/event_request.ts";
import { rankAt, versionOfRank } from "../../../lib/events/payload_versions.ts";
import type { VersionList } from "../../../lib/store/events/version_list.ts";

export interface ChallengeDeps extends RequestDeps {
  versionList: VersionList;
  now(): number;
  ids: Ids;
  random: Random;
}

export interface Challenged {
  /** As it was when the challenge was sent. */
  endpoint: EndpointRow;
  /** Null: it passed. */
  failure: ChallengeFailure | null;
}

const TYPE = "webhook.challenge";

const HEADER_FAULTS = {
  challenge_response_missing:
    "The response has no webhook-challenge-response header. Make the receiver respond to requests that have a webhook-challenge header, and check that no proxy removes either header.",
  challenge_response_mismatch:
    "The webhook-challenge-response header is wrong. Check that the receiver uses this endpoint's signing secret, or for v2a its public key and id.",
} as const;

export const changedMeanwhile = (): ApiError =>
  invalidState("Cannot verify the endpoint: it was changed during the challenge.", "Verify it again.");

/** @throws ApiError 404, 409 when the endpoint changes meanwhile, or 503 when the fault is ours */
export async function challengeEndpoint(endpoint: EndpointId, d: ChallengeDeps): Promise<Challenged> {
  await d.directory.refresh();
  const target = await d.directory.endpoint(endpoint);
  if (target === null || target.row.deleted_at !== null) throw notFound("webhook");
  if (target.row.destination !== undefined) {
    throw invalidState(
      `Cannot verify the endpoint: ${kindOf(target.row).title} cannot respond to a challenge.`,
      "Send a test instead.",
    );
  }
  return { endpoint: target.row, failure: await sendChallenge(target, d) };
}

async function sendChallenge(target: Target, d: ChallengeDeps): Promise<ChallengeFailure | null> {
  const at = d.now(), id = d.ids.next("event"), tenant = target.row.tenant_id;
  const challenge = d.random.bytes(CHALLENGE_BYTES).toBase64();
  const body = buildEnvelope({
    id,
    type: TYPE,
    occurredAt: at,
    tenant,
    identity: null,
    sequence: null,
    data: {},
  });
  const secrets = await d.secrets.of(target.row, at);
  const rank = rankAt(target.row), listed = target.row.source ? [] : await listFor(d, target.row, rank);
  const event = {
    id,
    type: TYPE,
    tenant,
    owner: "",
    seq: null,
    at,
    body,
    version: versionOfRank(listed, rank)?.name,
  };
  const sent = await request(target, event, at, d, { test: true, challenge });
  if (secrets === null || sent === "secret_unavailable") return failureOf(failed("secret_unavailable"), at);
  const { outcome, header } = sent;
  if (outcome.kind === "ours") {
    throw outcome.reason === WITHDRAWN ? changedMeanwhile() : ownFaultError("verify", outcome.reason);
  }
  if (outcome.kind === "failed") return failureOf(outcome, at);
  if (header && isChallengeMet(secrets.challengeKeys(), challenge, header)) return null;
  const error = header ? "challenge_response_mismatch" : "challenge_response_missing";
  return { at, error, http_status: outcome.httpStatus, explanation: HEADER_FAULTS[error] };
}

function failureOf({ error, cause, httpStatus: http_status }: Failed, at: number): ChallengeFailure {
  // The usual advice for a status is about retries and success statuses, which do not apply here.
  const explanation = http_status === null || cause !== undefined
    ? explain({ error, cause, http_status })!
    : `The receiver responded with ${http_status}. A challenge needs a 2xx status and the header ` +
      "webhook-challenge-response from the URL itself: redirects are not followed.";
  return { at, error, http_status, explanation };
}
