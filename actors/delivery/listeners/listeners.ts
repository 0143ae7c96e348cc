/**
 * Events for who cannot be reached: a developer's own machine. It asks for them, and gets each as the very request that an
 * endpoint would get.
 *
 * Nothing is stored of a listener. It keeps its place itself (`place.ts`), and its secret follows from who it is.
 */
import { createHmac } from "node:crypto";
import { typeSent } from "../../../lib/events/bare_body.ts";
import { ApiError } from "../../../lib/errors.ts";
import {
  type EndpointId,
  type EventKey,
  type IdentityId,
  type TenantId,
  ulidFloor,
} from "../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { filtered, isServiceEvent } from "../../../lib/events/match.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import { formatSecret, type Signer, v1Signer } from "../../../lib/signing/signing.ts";
import { behind, eventsIn, type IndexEntry } from "../../../lib/store/events/event_index.ts";
import { loadLeadingEvents, type StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { addFormatHeaders, bodyFor, type Format } from "../model/request_format.ts";
import { headersOf } from "../pipeline/request.ts";
import { ofDeletedOwners } from "../matching/erased_events.ts";
import { advance, parsePlace, type Place, placeNow, placeText } from "./place.ts";
import { type Duplicate, duplicatesAfter } from "./duplicates.ts";
import { findPastEvent } from "./past_event.ts";
import { Waits } from "./waits.ts";
import { missingFormAt } from "../../../lib/events/missing_forms.ts";
import { inVersion } from "../../../lib/events/payload_versions.ts";
import { hasVersion, ownHeadersOf } from "../model/event_request.ts";
import type { PayloadVersion } from "../../../lib/store/rows/payload_versions.ts";
import { payloadBytes } from "../../../lib/store/events/payload/extras.ts";
import { addProviderHeaders, forwardedOf, originalOf } from "../model/forwarded_request.ts";
import { ProviderKeys } from "../../../lib/sources/provider_keys.ts";
import { keepsSignature, type Provider, signsUrl } from "../../../lib/sources/provider.ts";
import { isLogin } from "../../../lib/sources/secrets.ts";
import { providerOf } from "../../../lib/sources/providers.ts";
import type { SourceRow } from "../../../lib/store/rows/sources.ts";

export interface Listener {
  tenant: TenantId;
  /** The same one always has the same secret. */
  name: string;
  /** As an endpoint has them. */
  events: readonly string[];
  channels?: readonly string[] | undefined;
  /** Null: it sees the events of all. */
  identity: IdentityId | null;
  /** Absent: the envelope, without `svix-*` headers. */
  format?: Format;
  /** Absent: the installation has none. */
  version?: PayloadVersion | undefined;
  /** It gets only this source's events, signed in the provider's format with the listener's own secret. */
  source?: SourceRow | undefined;
  /** Where it hands the requests on, for a provider that signs the URL. */
  target?: string | undefined;
  /** The tenant's `policy.endpoint_events`. */
  serviceEvents?: boolean | undefined;
  /** It is told of the duplicates that sources drop. That costs one more read in each look. */
  hearsDuplicates?: boolean;
}

/** The request that an endpoint would get. `body` is text: it is UTF-8, so its bytes are the same. */
export interface ListenedRequest {
  type: string;
  headers: Record<string, string>;
  body: string;
  /** Replaces `body` where a provider's bytes are not UTF-8. */
  body_base64?: string;
  /** The provider signs the body through this query parameter, which is appended to the target. */
  query?: string;
}

export interface Heard {
  signing_secret: string;
  requests: ListenedRequest[];
  /** Absent: none. */
  duplicates?: Duplicate[];
  /** The source's provider signs the URL, and the listener has named no target. */
  needs_target?: true;
  /** Some of the provider's signatures are forwarded as they came, so `signing_secret` does not verify those. */
  keeps_signature?: true;
  /** The place to go on from. */
  after: string;
}

export interface ListenersDeps {
  kv: Kv;
  now(): number;
  signingTime(): number;
  /** Monotonic ms. */
  clock(): number;
  timers: Timers;
  hashKey: Uint8Array;
  userAgent: string;
  /** Instances that live on the store. What another one commits wakes nobody here. */
  instances(): number;
}

/** How long a listener's request waits for events. Proxies cut off what is silent for 30 s. */
export const LISTEN_MS = 25 * SECOND_MS;
/** Requests in an answer. */
const MAX_HEARD = 10;
/** They end with the one that passes this. */
const MAX_HEARD_BYTES = 262_144;
/** Events that one look passes over. */
const MAX_PASSED = 500;
/** Between two looks, however many events come that the listener does not want (F1). */
const PACE_MS = SECOND_MS / 4;
/** How often to look for what other instances commit. Each look is a read, which some stores bill. */
const LOOK_MS = 3 * SECOND_MS;

export class Listeners {
  readonly #waits: Waits;

  constructor(readonly d: ListenersDeps) {
    this.#waits = new Waits(d.timers);
  }

  /** Events of a tenant are committed. */
  wake(tenant: TenantId | null): void {
    this.#waits.wake(tenant);
  }

  /** Answers all who wait. */
  stop(): void {
    this.#waits.stop();
  }

  /**
   * What has come since a place. Waits up to 25 s for it. Null: from now on, and the place is answered at once.
   * @throws ApiError 400 or 410 for the place; 429 while too many listen
   */
  async hear(listener: Listener, after: string | null): Promise<Heard> {
    const { now, clock, timers } = this.d, secret = this.#secretOf(listener);
    const provider = listener.source && providerOf(listener.source);
    let place = after === null ? placeNow(now()) : parsePlace(after, now());
    const answer = (requests: ListenedRequest[], duplicates: Duplicate[] = []): Heard => ({
      signing_secret: secretText(secret, provider),
      requests,
      ...provider && signsUrl(provider) && listener.target === undefined && { needs_target: true },
      ...provider && keepsSignature(provider) && { keeps_signature: true },
      ...duplicates.length > 0 && { duplicates },
      after: placeText(place),
    });
    if (after === null) return answer([]);
    const sign = v1Signer(secret), until = clock() + LISTEN_MS;
    for (;;) {
      const wait = this.#waits.begin(listener.tenant);
      try {
        const found = await this.#look(listener, place, sign);
        place = found.place;
        const leftMs = until - clock();
        if (found.requests.length + found.duplicates.length > 0 || leftMs <= 0 || wait.ended === "stopped") {
          return answer(found.requests, found.duplicates);
        }
        if (found.all) await wait.over(this.d.instances() > 1 ? Math.min(LOOK_MS, leftMs) : leftMs);
        if (wait.ended === "crowded") throw crowded();
        if (wait.ended === null) await pause(PACE_MS, timers);
      } finally {
        wait.leave();
      }
    }
  }

  /** One past event as the request that it would be now, with the current place. @throws ApiError 400, 404, 409 */
  async replay(listener: Listener, id: string): Promise<Heard> {
    const start = await this.hear(listener, null);
    const event = await findPastEvent(this.d.kv, listener, id, (row) => wants(listener, row));
    return { ...start, requests: [this.#requestOf(event, listener, v1Signer(this.#secretOf(listener)))] };
  }

  /** `all`: there is no more now. */
  async #look(
    listener: Listener,
    place: Place,
    sign: Signer,
  ): Promise<{ requests: ListenedRequest[]; duplicates: Duplicate[]; place: Place; all: boolean }> {
    const { kv, now } = this.d, family = eventKeys.eventsOfTenant(listener.tenant);
    let passed: EventKey[] = [], all = true;
    const wanted: EventKey[] = [];
    // An event from a clock that was ahead would move the place past all new events.
    const range = { from: behind(place.upTo), to: ulidFloor(now() + MINUTE_MS) };
    for await (const entry of eventsIn(kv, family, range)) {
      if (place.done.has(entry.key)) continue;
      if (wanted.length === MAX_HEARD || passed.length === MAX_PASSED) {
        all = false;
        break;
      }
      passed.push(entry.key);
      if (wants(listener, entry)) wanted.push(entry.key);
    }
    const requests: ListenedRequest[] = [];
    if (wanted.length > 0) {
      const { events, taken } = await loadLeadingEvents(kv, wanted),
        deleted = await ofDeletedOwners(kv, events.values());
      let bytes = 0;
      for (const [i, key] of wanted.entries()) {
        if (bytes > MAX_HEARD_BYTES || i === taken) {
          passed = passed.slice(0, passed.indexOf(key));
          all = false;
          break;
        }
        const event = events.get(key);
        if (!event?.body || deleted.has(key)) continue; // erased
        if (listener.serviceEvents === false && isServiceEvent(event)) continue;
        if (listener.source && !originalOf(event, listener.source)) continue;
        if (missingFormAt(event, listener.version?.rank ?? Infinity)) continue;
        requests.push(this.#requestOf(event, listener, sign));
        bytes += payloadBytes(event);
      }
    }
    // The key of a duplicate must not move the place past events that are still to come.
    const to = all ? range.to : passed.at(-1)!;
    const { duplicates, keys } = listener.hearsDuplicates
      ? await duplicatesAfter(kv, listener.tenant, { ...place, to }, (event) => wants(listener, event))
      : { duplicates: [], keys: [] };
    return { requests, duplicates, place: advance(place, [...keys, ...passed], all, now()), all };
  }

  #requestOf(event: StoredEvent, listener: Listener, sign: Signer): ListenedRequest {
    const { format = {}, version, source } = listener,
      at = this.d.signingTime(),
      original = originalOf(event, source);
    const provider = source && providerOf(source), { target = "" } = listener;
    const keys = provider && new ProviderKeys(provider, [secretText(this.#secretOf(listener), provider)]);
    const forwarded = original && forwardedOf(event, original, keys!, at, target);
    const body = forwarded?.body ?? bodyFor(format, inVersion(event, version?.rank ?? Infinity));
    const headers = headersOf({ id: original?.id ?? event.id, body }, [sign], at, this.d.userAgent);
    addFormatHeaders(headers, format, event);
    if (forwarded) addProviderHeaders(headers, forwarded);
    return {
      type: typeSent(event),
      // A test has the version of the endpoint that it was for.
      headers: event.type === "webhook.test" ? { ...headers, "webhook-test": "true" } : {
        ...ownHeadersOf(
          { ...event, version: hasVersion({}, event) ? version?.name : undefined },
          !!forwarded,
        ),
        ...headers,
      },
      body: original?.base64 ? "" : new TextDecoder("utf-8", { ignoreBOM: true }).decode(body),
      ...original?.hash_in_url && { query: forwarded!.url.split(/[?&]/).at(-1)! },
      ...original?.base64 && { body_base64: body.toBase64() },
    };
  }

  #secretOf({ tenant, name }: Listener): Uint8Array {
    return createHmac("sha256", this.d.hashKey).update(JSON.stringify(["listener", tenant, name])).digest();
  }
}

/** A listener's secret in the shape that the provider's handlers take. */
function secretText(secret: Uint8Array, provider: Provider | undefined): string {
  const hex = secret.toHex();
  if (provider?.signatures.some(isLogin)) return `listen:${hex}`;
  return provider?.signatures.some(({ keyForms }) => keyForms?.includes("hex")) ? hex : formatSecret(secret);
}

/** As an endpoint of the tenant with these settings would. Tests of any endpoint are for who listens, too. */
function wants(
  { tenant, events, channels, identity, source }: Listener,
  entry: Omit<IndexEntry, "key">,
): boolean {
  if (source && entry.owner !== source.id) return false;
  if (entry.type === "webhook.test") return identity === null;
  const event = { ...entry, tenant, partner: null, about: null };
  return filtered(event, {
    id: "" as EndpointId,
    tenant_id: tenant,
    partner_id: null,
    events,
    channels,
    identity_ids: identity === null ? null : [identity],
    enabled: true,
    deleted_at: null,
  }) === null;
}

const RETRY_S = 5;
const crowded = () =>
  new ApiError(
    "rate_limited",
    "Cannot wait for events any longer: there are too many listeners.",
    `Retry in ${RETRY_S} s.`,
    undefined,
    { "retry-after": String(RETRY_S) },
  );
