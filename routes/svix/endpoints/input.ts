/** The request bodies of the endpoint routes. Pure. */
import * as z from "zod";
import { svixVersion } from "../../../actors/accounts/endpoints/settings/labels.ts";
import { channelName, MAX_CHANNELS } from "../../../lib/events/channels.ts";
import { splitUserinfo } from "../../../lib/http/auth/userinfo.ts";
import { MAX_ENDPOINT_HEADERS } from "../../../lib/http/endpoint_headers.ts";
import { withoutFragment } from "../../../lib/http/fragment.ts";
import { MAX_URL_BYTES } from "../../../lib/limits.ts";
import { metadataInput } from "../../../lib/metadata.ts";
import { MAX_SECRET_CHARS, parseSecret } from "../../../lib/signing/signing.ts";
import {
  MAX_ENDPOINT_DESCRIPTION_CHARS,
  MAX_ENDPOINT_TYPES,
  MAX_PER_SECOND,
} from "../../../lib/store/rows/endpoints.ts";
import { MAX_TYPE_NAME_CHARS } from "../../../lib/events/type_names.ts";
import { echoed, unsupported } from "../dialect/inputs.ts";
import { freeText } from "../dialect/schemas.ts";
import { isUid } from "./find.ts";

/** Spaces are tolerated as a URL parser does: dropped at the ends, and percent-encoded within. A fragment is dropped. */
const url = z.string().trim().min(1).max(MAX_URL_BYTES, {
  error: `must be at most ${MAX_URL_BYTES} bytes`,
  abort: true,
})
  .overwrite((text) => withoutFragment(text).replaceAll(" ", "%20"));

export const hasAuthorization = (headerNames: readonly string[]): boolean =>
  headerNames.some((name) => name.toLowerCase() === "authorization");

/** Svix ignores a URL's user name and password while the endpoint has an `Authorization` header. */
export const effectiveUrl = (url: string, headerNames: readonly string[]): string =>
  hasAuthorization(headerNames) ? splitUserinfo(url)?.url ?? url : url;

const UID_RULE =
  "must be 1 to 256 of A-Z, a-z, 0-9 and - _ ., and must not be or begin like an endpoint's id";
const endpointUid = z.string().refine(isUid, UID_RULE);

/** Wider than Svix's grammar by `/` and `:`, which a type that was registered through /v1 may have. */
export const typeName = z.string().max(MAX_TYPE_NAME_CHARS, { abort: true })
  .regex(/^[\w.:/-]+$/, "must be the name of an event type, of A-Z, a-z, 0-9 and - _ .");
/** Its length is checked first: one error for each of 100,000 items would block the event loop (L1). */
const listOf = (item: z.ZodType<string>, max: number) =>
  z.preprocess(
    (input) => Array.isArray(input) ? input.slice(0, max + 1) : input,
    z.array(item).max(max, `must have at most ${max} items`),
  );
/** A list that was read may be longer than one that can be stored: it spells out wildcards. */
const MAX_LISTED_TYPES = 10 * MAX_ENDPOINT_TYPES;
const typeNames = listOf(typeName, MAX_LISTED_TYPES);
/** An empty list reads as "no message", and would mean every message. */
const selection = (list: z.ZodType<string[]>): z.ZodOptional<z.ZodNullable<z.ZodType<string[]>>> =>
  list.refine(({ length }) => length > 0, "must not be empty: null stands for all").nullish();
const eventTypes = selection(typeNames);

const RATE_RULE = `must be a whole number from 1 to ${MAX_PER_SECOND}, or null for no limit`;
const rate = z.int(RATE_RULE).min(1, RATE_RULE).max(MAX_PER_SECOND, RATE_RULE).nullish();

const SECRET_RULE = "must be 24 to 75 bytes in base64, with or without whsec_ before them";
/** Any accepted spelling becomes `whsec_` and padded base64. */
export const secret = z.string().max(MAX_SECRET_CHARS, { error: SECRET_RULE, abort: true })
  .refine((text) => !/^wh[sp]k1?_/.test(text), {
    error: "must be a symmetric secret (whsec_): Ed25519 keys cannot be imported",
    abort: true,
  })
  .overwrite((text) => {
    const base64 = text.replace(/^whsec_/, "");
    return `whsec_${base64.padEnd(4 * Math.ceil(base64.length / 4), "=")}`;
  })
  .refine((text) => parseSecret(text) !== null, SECRET_RULE);

/** HTTP drops white space around a value. The engine judges names and values. */
const headerValue = z.string().trim();
/** More than an endpoint can have, since a PATCH may also name headers to remove. */
const MAX_NAMED_HEADERS = 200;
/** Counted first, as `listOf` does. */
const headersOf = <T>(value: z.ZodType<T>) =>
  z.unknown().refine(
    (input) => typeof input !== "object" || Object.keys(input ?? {}).length <= MAX_NAMED_HEADERS,
    `must be at most ${MAX_ENDPOINT_HEADERS}`,
  ).pipe(z.record(z.string(), value));
export const headers = headersOf(headerValue);
export const headersPatch = z.object({
  headers: headersOf(headerValue.nullable()).nullish(),
  deleteHeaders: listOf(z.string(), MAX_NAMED_HEADERS).nullish(),
});

/** The fields of all three requests that write an endpoint. Older SDKs send `secret` in a PATCH, too. */
export const endpointPatch = z.object({
  url: url.nullish(),
  uid: endpointUid.nullish(),
  description: freeText(MAX_ENDPOINT_DESCRIPTION_CHARS)
    .overwrite((text) => text.replace(/[^\P{Cc}\t\n\r]/gu, " ")).nullish(),
  disabled: z.boolean().nullish(),
  eventTypes,
  filterTypes: eventTypes,
  channels: selection(listOf(channelName, MAX_CHANNELS)),
  channelsQuery: unsupported("list the endpoint's channels in channels"),
  throttleRate: rate,
  rateLimit: rate,
  metadata: metadataInput.nullish(),
  secret: secret.nullish(),
  headers: headers.nullish(),
  /** Only stored. With `updatedAt` it tells that the body is an endpoint that was read (`aliases.ts`). */
  version: svixVersion.nullish(),
  updatedAt: z.unknown().optional(),
  id: echoed,
  createdAt: echoed,
  otherSettings: echoed,
});
export type EndpointFields = z.output<typeof endpointPatch>;

export const endpointIn = endpointPatch.extend({ url });
export type EndpointIn = z.output<typeof endpointIn>;

/** svix-react's form for a new endpoint sends `filterTypes: []` for all types. */
export const newEndpoint = endpointIn.extend({ filterTypes: typeNames.nullish() });
