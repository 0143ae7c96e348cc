/**
 * One request to a source's URL: find the source, read the bytes, verify, commit, respond. Before the signature is
 * verified, nothing is parsed, and work and memory count for the client's address instead of the tenant (F1).
 */
import { sourceIdOf } from "../../../actors/accounts/sources/token.ts";
import { acceptWebhook, principalOfSource } from "../../../actors/ingest/accept_webhook.ts";
import type { Admission } from "../../../actors/ingest/admission.ts";
import type { Appended } from "../../../actors/outbox/owner.ts";
import { ApiError } from "../../../lib/errors.ts";
import type { PlainRequest, TextResponse } from "../../../lib/listen/plain_messages.ts";
import { untimed } from "../../../lib/runtime/budget.ts";
import type { BodyRoom } from "../../../lib/runtime/fair/body_memory.ts";
import {
  CHALLENGE_HEADER,
  CHALLENGE_RESPONSE_HEADER,
  challengeResponse,
  v1ChallengeKey,
} from "../../../lib/signing/challenge.ts";
import { contentOf, MAX_SOURCE_BODY_BYTES } from "../../../lib/sources/content.ts";
import {
  deliveryIdsOf,
  eventTypeOf,
  fieldPathsOf,
  forwardable,
  forwardedHeaders,
  valueAt,
} from "../../../lib/sources/identify.ts";
import { type HeaderOf, isSameSecret, type ProviderKeys } from "../../../lib/sources/provider_keys.ts";
import { providerOf } from "../../../lib/sources/providers.ts";
import type { SourceRow } from "../../../lib/store/rows/sources.ts";
import type { Principal } from "../../../actors/accounts/model/principal.ts";
import { readWhole } from "../body.ts";
import { HASHED_BYTES_PER_MS } from "../pipeline.ts";
import type { Services } from "../services.ts";
import { JSON_HEADERS } from "../stages/render.ts";

export interface Inbound {
  request: PlainRequest;
  token: string;
  /** The client's network. */
  caller: string;
  roomAt(source: SourceRow["id"]): BodyRoom;
  admit(principal: Principal, bytes: number): Admission;
  /** What is known so far, for the log of rejections. Only a verified request gets a `type`. */
  known: { source?: SourceRow; event_id?: string | undefined; type?: string; appended?: Appended };
}

const plainText = (text: string, headers?: Record<string, string>): TextResponse => ({
  status: 200,
  headers: { "content-type": "text/plain; charset=utf-8", "x-content-type-options": "nosniff", ...headers },
  text,
});

/** @throws ApiError 401, 404, 413, 429, 503 */
export async function receive(inbound: Inbound, services: Services): Promise<TextResponse> {
  const { request, caller, known } = inbound, { timers, config } = services;
  const header: HeaderOf = (name) => request.headers.get(name.toLowerCase());
  const keys = await findKeys(inbound, header, services), { provider } = keys, source = known.source!;
  const body = await readWhole(request, {
    timers,
    room: inbound.roomAt(source.id),
    deadlineMs: config.bodyDeadlineMs,
    most: MAX_SOURCE_BODY_BYTES,
  });
  const verdict = await untimed(services.budgetOf(caller, true))
    .run(body.length / HASHED_BYTES_PER_MS, () => keys.verify(header, body, services.signingTime()));
  if ("cause" in verdict) {
    const fix = "Correct that cause, and send the request again.";
    throw new ApiError("unauthenticated", `Cannot verify the request: ${verdict.cause}.`, fix);
  }
  const challenge = provider.isStandard && header(CHALLENGE_HEADER);
  if (challenge) {
    return plainText("", {
      [CHALLENGE_RESPONSE_HEADER]: challengeResponse(v1ChallengeKey(verdict.key), challenge),
    });
  }

  const budget = untimed(services.budgetOf(source.tenant_id)),
    content_type = forwardable(header("content-type"));
  budget.willRead?.(body.length);
  const { data, raw_type, original, fields } = await contentOf(
    body,
    content_type,
    fieldPathsOf(provider),
    budget.run,
  );
  const named = valueAt(provider.type, header, fields), { handshake } = provider;
  if (handshake && named === handshake.type) return plainText(fields.get(handshake.echo) ?? "");

  const ids = deliveryIdsOf(provider, verdict.signed.id, header, fields);
  known.event_id = ids?.usual;
  const type = known.type = eventTypeOf(source.name, named),
    content_encoding = forwardable(header("content-encoding"));
  const extras = {
    headers: forwardedHeaders(provider, header),
    forms: [],
    original: {
      user_agent: forwardable(header("user-agent")),
      content_type,
      content_encoding,
      ...original,
      ...verdict.signed,
    },
  };
  const admission = inbound.admit(principalOfSource(source), body.length);
  const event = { type, ids, data, raw_type, extras };
  const appended = known.appended = await acceptWebhook(services, source, event, admission, budget);
  known.event_id = appended.event_id ?? undefined;
  const text = JSON.stringify({ id: appended.id, duplicate: appended.duplicate });
  return { status: 200, headers: { ...JSON_HEADERS }, text };
}

const unknownUrl = (
  cause: string = "no source has this URL. It may be incomplete, rotated or deleted",
): ApiError =>
  new ApiError(
    "source_not_found",
    `Cannot accept the request: ${cause}.`,
    "Give the sender the source's current URL.",
  );

const notReady = (cause: string, fix: string): ApiError =>
  new ApiError("unavailable", `Cannot verify the request: ${cause}.`, fix, undefined, {
    "retry-after": "60",
  });

async function findKeys({ token, known }: Inbound, header: HeaderOf, d: Services): Promise<ProviderKeys> {
  const id = sourceIdOf(token), found = id && await d.sources.get(id);
  if (!found) throw unknownUrl();
  const { row, secrets, keys } = found, { id: places, signatures } = keys?.provider ?? providerOf(row);
  const isCurrent = secrets === null || isSameSecret(token, secrets.token);
  if (!isCurrent && !isSameSecret(token, secrets.previous_token ?? "")) throw unknownUrl();
  await d.owners.tenantOf(row.tenant_id);
  known.source = row;
  known.event_id = valueAt(
    [...places, ...signatures.map(({ id_header }) => id_header ? [id_header] : [])],
    header,
  );
  if (!isCurrent && (row.previous_url_expires_at ?? 0) <= d.now()) {
    throw unknownUrl("the sender still uses the URL from before the last rotation");
  }
  if (secrets === null) {
    throw notReady("the master key does not decrypt the source's secrets", "Restore the master key.");
  }
  if (keys === null) {
    throw notReady("the source has no secret yet", "Set the source's secret, and send the request again.");
  }
  return keys;
}
