/**
 * One request to a source's URL: find the source, read the bytes, verify, commit, respond. Until the signature is
 * verified, work and memory count for the client's address instead of the tenant (F1). A body is parsed before that
 * only if the provider signs inside it, or if it may be an unsigned handshake.
 */
import type { Principal } from "../../../actors/accounts/model/principal.ts";
import { keepOfferedSecret } from "../../../actors/accounts/sources/offered_secret.ts";
import { typeForSource } from "../../../actors/event_types/source_types.ts";
import { type Accepted, acceptWebhook, principalOfSource } from "../../../actors/ingest/accept_webhook.ts";
import type { Admission } from "../../../actors/ingest/admission.ts";
import { ApiError } from "../../../lib/errors.ts";
import { MAX_ENVELOPE_BYTES, MAX_SOURCE_BODY_BYTES } from "../../../lib/limits.ts";
import type { PlainRequest, TextResponse } from "../../../lib/listen/plain_messages.ts";
import { type Budget, untimed } from "../../../lib/runtime/budget.ts";
import type { BodyRoom } from "../../../lib/runtime/fair/body_memory.ts";
import { type Content, contentOf, PASSED_BYTES_PER_MS } from "../../../lib/sources/content.ts";
import { sortHeaders } from "../../../lib/http/provider_headers.ts";
import {
  findHandshake,
  hasUnsignedHandshake,
  MAX_UNSIGNED_BYTES,
  type PlaceReader,
  placeReader,
} from "../../../lib/sources/handshakes.ts";
import {
  deliveryIdsOf,
  eventTypeOf,
  fieldPathsOf,
  forwardable,
  valueAt,
} from "../../../lib/sources/identify.ts";
import { itemTypesOf } from "../../../lib/sources/item_types.ts";
import type { Handshake, Reply } from "../../../lib/sources/provider.ts";
import { readsFields } from "../../../lib/sources/provider_keys.ts";
import { isSameSecret } from "../../../lib/sources/secrets.ts";
import type { HeaderOf, Signed } from "../../../lib/sources/signature_scheme.ts";
import type { SourceRow } from "../../../lib/store/rows/sources.ts";
import { readWhole } from "../body.ts";
import { methodNotAllowed } from "../errors.ts";
import type { Services } from "../services.ts";
import { JSON_HEADERS } from "../stages/render.ts";
import { demandSecrets, findSource, unknownUrl } from "./find_source.ts";
import { type Unverified, unverified, verify } from "./verify.ts";

/** What is known of a request so far, for the log of rejections and for the source's status. */
export interface Known {
  source?: SourceRow;
  event_id?: string | undefined;
  /** Only a verified request gets a type. */
  type?: string;
  /** Of a verified request: the headers that are not forwarded, in lower case. */
  unforwarded?: string[];
  /** Of a verified request: what the provider's row has a place for, and the request had no value in. */
  missing?: ("id" | "type")[];
  /** The request was a handshake that needs no signature, so it says nothing about the events. */
  isUnsigned?: true;
  appended?: Accepted;
}

export interface Inbound {
  request: PlainRequest;
  token: string;
  /** The client's network. */
  caller: string;
  roomAt(source: SourceRow["id"]): BodyRoom;
  /** For the work on a large body that is verified, which takes several times its size. All sources share it. */
  workRoomOf(tenant: SourceRow["tenant_id"]): BodyRoom;
  admit(principal: Principal, bytes: number): Admission;
  known: Known;
}

/** A request whose body has been read. */
type Arrived = Inbound & Unverified;

const COMMON_METHODS = ["GET", "HEAD", "PUT", "PATCH", "DELETE", "OPTIONS"];

const responseOf = ({ text, headers }: Reply = { text: "" }): TextResponse => ({
  status: 200,
  headers: { "content-type": "text/plain; charset=utf-8", "x-content-type-options": "nosniff", ...headers },
  text,
});

function wrongMethod(method: string): ApiError {
  const { code, fix, details, headers } = methodNotAllowed("POST");
  const used = COMMON_METHODS.includes(method) ? method : "another method";
  return new ApiError(
    code,
    `Cannot accept the request: it uses ${used}, and events need POST.`,
    fix,
    details,
    headers,
  );
}

/** @throws ApiError 401, 404, 405, 413, 429, 503 */
export async function receive(inbound: Inbound, services: Services): Promise<TextResponse> {
  const { request, token, known } = inbound, { method, url } = request, { timers, config } = services;
  const header: HeaderOf = (name) => request.headers.get(name.toLowerCase());
  const source = await findSource(token, services);
  if (source === null) throw method === "POST" ? unknownUrl() : methodNotAllowed("POST");
  const { row, provider } = source,
    signedIds = provider.signatures.map(({ id_header }) => id_header ? [id_header] : []);
  known.source = row;
  known.event_id = valueAt([...provider.id, ...signedIds], header);
  demandSecrets(source, token, services.now());
  const body = method !== "POST" ? new Uint8Array() : await readWhole(request, {
    timers,
    room: inbound.roomAt(row.id),
    deadlineMs: config.bodyDeadlineMs,
    most: MAX_SOURCE_BODY_BYTES,
  });
  const arrived = { ...inbound, source, header, body },
    query = url.includes("?") ? url.slice(url.indexOf("?")) : "";
  const parse = (budget: Budget): Promise<Content> => {
    budget.willRead?.(body.length);
    return contentOf(body, forwardable(header("content-type")), fieldPathsOf(provider), budget.run);
  };

  const ofCaller = untimed(services.budgetOf(inbound.caller, true));
  const mayBeUnsigned = body.length <= MAX_UNSIGNED_BYTES && hasUnsignedHandshake(provider, method);
  const early = mayBeUnsigned || readsFields(provider) ? await parse(ofCaller) : undefined;
  let at = placeReader(header, query, early?.fields);
  const unsigned = mayBeUnsigned && findHandshake(provider, method, at, false);
  if (unsigned) return await answerUnsigned(unsigned, at, arrived, services);
  if (method !== "POST") throw wrongMethod(method);

  const { signed, key } = await verify(arrived, early, ofCaller.run, services);
  if (body.length > MAX_ENVELOPE_BYTES) await inbound.workRoomOf(row.tenant_id).reserve(body.length);
  const budget = untimed(services.budgetOf(row.tenant_id)), content = early ?? await parse(budget);
  at = placeReader(header, query, content.fields);
  const handshake = findHandshake(provider, method, at, true);
  if (handshake) return responseOf(handshake.reply?.(at, key));
  const { id, duplicate } = await accept(arrived, content, signed, budget, services);
  if (provider.acknowledgement) return responseOf(provider.acknowledgement);
  return { status: 200, headers: { ...JSON_HEADERS }, text: JSON.stringify({ id, duplicate }) };
}

async function answerUnsigned(
  { token, offer, reply }: Handshake,
  at: PlaceReader,
  { source, known, token: ofUrl }: Arrived,
  services: Services,
): Promise<TextResponse> {
  known.isUnsigned = true;
  if (token && ![ofUrl, ...source.secrets!.secrets].some((one) => isSameSecret(at(token), one))) {
    throw unverified(`${token.slice(1)} is not the source's handshake token, which is the end of its URL`);
  }
  if (offer) await keepOfferedSecret(services, source.row.id, at(offer));
  return responseOf(reply?.(at, new Uint8Array()));
}

async function accept(
  { request, source: { row, provider, secrets }, header, body, known, admit }: Arrived,
  content: Content,
  signed: Signed,
  budget: Budget,
  services: Services,
): Promise<Accepted> {
  const { data, raw_type, original, fields } = content, named = valueAt(provider.type, header, fields);
  const ids = await budget.run(
    body.length / PASSED_BYTES_PER_MS,
    () => deliveryIdsOf(provider, signed.id, { header, fields, body }),
  );
  const { forwarded, unforwarded, id } = sortHeaders(
    provider,
    request.headers.keys(),
    header,
    secrets!.secrets,
  );
  const typeOf = (name?: string): string => typeForSource(eventTypeOf(row.name, name), services.catalogue);
  const type = known.type = typeOf(named), ofItems = await itemTypesOf(provider, header, content, budget.run);
  const others = ofItems === null
    ? [`${row.name}.*`]
    : [...new Set(ofItems.map(typeOf))].filter((one) => one !== type);
  known.event_id = ids?.usual;
  known.unforwarded = unforwarded;
  known.missing = (["id", "type"] as const)
    .filter((what) => provider[what].flat().length > 0 && (what === "id" ? ids : named) === undefined);
  const extras = {
    headers: forwarded,
    forms: [],
    original: {
      user_agent: forwardable(header("user-agent")),
      content_type: forwardable(header("content-type")),
      content_encoding: forwardable(header("content-encoding")),
      ...id && { id },
      ...original,
      ...signed,
    },
  };
  const admission = admit(principalOfSource(row), body.length);
  const event = { type, item_types: others.length > 0 ? others : undefined, ids, data, raw_type, extras };
  const appended = known.appended = await acceptWebhook(services, row, event, admission, budget);
  known.event_id = appended.event_id ?? undefined;
  return appended;
}
