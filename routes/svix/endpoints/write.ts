/**
 * Creates and changes an endpoint from a request of Svix's API.
 *
 * A field that is sent as it is shown changes nothing. So what that API shows only roughly (a wildcard, a fractional
 * rate, the reason for being disabled) survives a read-modify-write, and so does what it does not show at all.
 */
import { withWholeUrl } from "../../../actors/accounts/endpoints/chat/sealed_url.ts";
import {
  isSameOrigin,
  storedCredentials,
} from "../../../actors/accounts/endpoints/credentials/url_credentials.ts";
import { createEndpoint, type EndpointPatch } from "../../../actors/accounts/endpoints/endpoints.ts";
import { ApiError, invalidRequest } from "../../../lib/errors.ts";
import { splitUserinfo } from "../../../lib/http/auth/userinfo.ts";
import type { HeaderReader } from "../../../lib/listen/plain_messages.ts";
import type { Budget } from "../../../lib/runtime/budget.ts";
import { type EndpointRow, MAX_ENDPOINT_TYPES } from "../../../lib/store/rows/endpoints.ts";
import { type ChangeDeps, changeEndpoint } from "../../api/endpoints/change.ts";
import { renamingFields } from "../dialect/errors.ts";
import { sdkOf, urlFor } from "../dialect/sdks.ts";
import { aliased, isSame } from "./aliases.ts";
import { scopeOfApp } from "./find.ts";
import { effectiveUrl, type EndpointFields, type EndpointIn, hasAuthorization } from "./input.ts";
import { type ShowContext, showWithTypes, typesFor } from "./show.ts";
import { eventsOf, subscriptionsOf, typesOf } from "./subscriptions.ts";

/** In one error message. */
const MAX_NAMED_TYPES = 20;

export interface WriteContext extends ShowContext {
  services: ChangeDeps & ShowContext["services"];
  budget: Budget;
  headers: HeaderReader;
}

/** Applications that were written for Svix pass on their customers' URLs and headers with their own token. */
export const passingOn = (ctx: WriteContext): WriteContext & { key: { passesOnInput: true } } => ({
  ...ctx,
  key: { ...ctx.key, passesOnInput: true },
});

/** @throws ApiError 400, 409 for a uid that is taken, 422 at the application's limit */
export function create(ctx: WriteContext, body: EndpointIn): Promise<EndpointRow> {
  return inSvixTerms(body, async () => {
    const events = eventsOf(orAll(aliased("eventTypes", body, null, true)), null);
    await checkTypes(ctx, events, []);
    const input = {
      url: effectiveUrl(body.url, Object.keys(body.headers ?? {})),
      svix_version: body.version ?? undefined,
      events,
      external_id: body.uid,
      description: body.description || null,
      enabled: !body.disabled,
      channels: body.channels,
      max_per_second: aliased("throttleRate", body, null, true),
      metadata: body.metadata,
      secret: body.secret ?? undefined,
      headers: body.headers,
      defaults: { body: "data", svix_headers: true },
    } as const;
    return (await createEndpoint(ctx.services, scopeOfApp(ctx.tenant), input, passingOn(ctx).key, ctx.budget))
      .row;
  });
}

/** @param replaces true for PUT, which resets what is left out. @throws ApiError 400, 404, 409 */
export function update(
  ctx: WriteContext,
  stored: EndpointRow,
  body: EndpointFields,
  replaces: boolean,
): Promise<EndpointRow> {
  return inSvixTerms(body, async () => {
    const old = await withWholeUrl(ctx.services, stored);
    const types = await typesFor(ctx, [old]), shown = showWithTypes(old, ctx.key, types);
    const given = <T>(value: T | undefined): T | null | undefined => replaces ? value ?? null : value;
    const eventTypes = given(aliased("eventTypes", body, shown, replaces));
    const rate = given(aliased("throttleRate", body, shown, replaces));
    const uid = given(body.uid), description = given(body.description);
    const disabled = body.disabled ?? (replaces ? false : shown.disabled);
    // A PUT also writes what it leaves as it is. Else two at once could leave a mix of both.
    const unchanged = replaces &&
      {
        url: old.url,
        events: old.events,
        external_id: old.external_id ?? null,
        max_per_second: old.max_per_second ?? null,
      };
    const url = body.url &&
      effectiveUrl(body.url, body.headers ? Object.keys(body.headers) : old.header_names ?? []);
    const patch: EndpointPatch = {
      ...unchanged,
      ...url && url !== urlFor(sdkOf(ctx.headers), shown.url) && movedTo(url, old, body),
      svix_version: body.version ?? (replaces ? 1 : undefined),
      ...uid !== shown.uid && { external_id: uid },
      ...description !== undefined && { description: description || null },
      ...disabled !== shown.disabled && { enabled: !disabled },
      ...rate !== shown.throttleRate && { max_per_second: rate },
      channels: given(body.channels),
      metadata: given(body.metadata),
      headers: body.headers ?? undefined,
      replaces: true,
      ...replacedPassword(body.headers, old),
    };
    if (eventTypes !== undefined && !isSame(eventTypes, shown.eventTypes)) {
      const before = subscriptionsOf(old.events, types);
      patch.events = eventsOf(orAll(eventTypes), before);
      await checkTypes(ctx, patch.events, [...old.events, ...typesOf(before)]);
    }
    return await changeEndpoint(passingOn(ctx), old, patch);
  });
}

/** svix-react sends `[]` when nothing is selected. */
const orAll = (eventTypes: string[] | null | undefined): string[] | null =>
  eventTypes?.length ? eventTypes : null;

/**
 * Svix shows a password as part of the URL, so it survives an edit of that URL. Here it is hidden, and so it stays while
 * the origin does. No credentials follow to another origin.
 */
function movedTo(url: string, old: EndpointRow, body: EndpointFields): EndpointPatch {
  if (isSameOrigin(url, old.url)) return { url };
  const isBasic = old.auth?.type === "basic", stored = storedCredentials(old);
  if (stored.includes("headers") && !body.headers) {
    throw invalidRequest([{
      path: "url",
      message: "cannot move to another scheme, host or port while the endpoint has headers: " +
        "remove them first, and set them again after the move",
    }]);
  }
  if (stored.includes("tls") || stored.includes("auth") && !isBasic) {
    throw invalidRequest([{
      path: "url",
      message: "cannot move to another scheme, host or port while the endpoint has credentials: " +
        `change both in the portal, or with PATCH /v1/webhooks/${old.id}`,
    }]);
  }
  return isBasic && splitUserinfo(url) === null ? { url, auth: null } : { url };
}

/** An `Authorization` header replaces basic credentials, which this API does not show. */
export function replacedPassword(
  headers: Record<string, string | null> | null | undefined,
  old: EndpointRow,
): EndpointPatch {
  const set = Object.keys(headers ?? {}).filter((name) => headers![name] !== null);
  return hasAuthorization(set) && old.auth?.type === "basic" ? { auth: null } : {};
}

/** Stricter than the engine, which takes any name where types are registered on first use. */
async function checkTypes(ctx: WriteContext, events: string[], subscribed: string[]): Promise<void> {
  const refuse = (message: string) => invalidRequest([{ path: "events", message }]);
  if (events.length > MAX_ENDPOINT_TYPES) throw refuse(`must have at most ${MAX_ENDPOINT_TYPES} items`);
  const accepted = new Set(["*", ...subscribed]), added = events.filter((name) => !accepted.has(name));
  const known = await ctx.services.eventTypes.registered(ctx.tenant.id, added);
  const unknown = added.filter((name) => !known.has(name));
  if (unknown.length === 0) return;
  const names = unknown.slice(0, MAX_NAMED_TYPES).join(", ") +
    (unknown.length > MAX_NAMED_TYPES ? ", …" : "");
  throw refuse(`has event types that do not exist or are archived: ${names}`);
}

/** Names the fields of an error as the request did. */
async function inSvixTerms<T>(body: EndpointFields, work: () => Promise<T>): Promise<T> {
  const types = body.eventTypes === undefined && body.filterTypes !== undefined
    ? "filterTypes"
    : "eventTypes";
  try {
    // Credentials come only from the URL here.
    return await renamingFields({ events: types, external_id: "uid", auth: "url" }, work);
  } catch (error) {
    if (!isUidTaken(error)) throw error;
    throw new ApiError(
      "already_exists",
      "Cannot use this uid: another endpoint of the application has it.",
      "Change that endpoint, or choose another uid.",
    );
  }
}

export const isUidTaken = (error: unknown): boolean =>
  error instanceof ApiError && error.code === "already_exists";
