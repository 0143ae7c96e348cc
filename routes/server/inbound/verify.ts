/** Verifies a request to a source, in pieces that stay short for the largest body (L1). */
import type { OpenSource } from "../../../actors/delivery/endpoints/source_cache.ts";
import { ApiError } from "../../../lib/errors.ts";
import { read, type Run } from "../../../lib/json/large.ts";
import { MAX_ENVELOPE_BYTES } from "../../../lib/limits.ts";
import type { PlainRequest } from "../../../lib/listen/plain_messages.ts";
import { type Content, PASSED_BYTES_PER_MS } from "../../../lib/sources/content.ts";
import { type Provider, signsUrl } from "../../../lib/sources/provider.ts";
import { isLogin } from "../../../lib/sources/secrets.ts";
import type { HeaderOf, Signed, Verdict } from "../../../lib/sources/signature_scheme.ts";
import { fieldOf } from "../../../lib/sources/signed_text.ts";
import { HASHED_BYTES_PER_MS } from "../pipeline.ts";
import type { Services } from "../services.ts";
import { demandKeys, signedUrls } from "./find_source.ts";

export interface Unverified {
  request: PlainRequest;
  source: OpenSource;
  header: HeaderOf;
  body: Uint8Array;
}

/** Parsed values take many times their bytes, so an unverified body may have only as many as a small one can. */
const MAX_UNVERIFIED_VALUES = MAX_ENVELOPE_BYTES / 2;
const ITEMS_PER_PIECE = 500;
const COMMA = 0x2c, OPEN_ARRAY = 0x5b, OPEN_OBJECT = 0x7b;

export const unverified = (cause: string, headers?: Record<string, string>): ApiError =>
  new ApiError(
    "unauthenticated",
    `Cannot verify the request: ${cause}.`,
    "Correct that cause, and send the request again.",
    undefined,
    headers,
  );

/** @param content the parsed body, if the provider `readsFields` @throws ApiError 401, 503 */
export async function verify(
  { request, source, header, body }: Unverified,
  content: Content | undefined,
  run: Run,
  services: Services,
): Promise<{ signed: Signed; key: Uint8Array }> {
  const keys = demandKeys(source), { provider } = keys;
  const urls = signsUrl(provider) ? signedUrls(request, services.config) : [""];
  const documents = await documentsOf(provider, content, body, run);
  let verdict: Verdict = { cause: "the service has no URL that the provider can have signed" };
  for (const url of urls) {
    for (const document of documents) {
      verdict = await run(
        body.length / HASHED_BYTES_PER_MS,
        () => keys.verify(header, body, services.signingTime(), { urls: [url], document }),
      );
      if ("cause" in verdict) break;
    }
    if (!("cause" in verdict && verdict.isMismatch)) break;
  }
  if ("cause" in verdict) {
    // Some clients send a login only after this challenge.
    const challenge = provider.signatures.some(isLogin)
      ? { "www-authenticate": 'Basic realm="source"' }
      : undefined;
    throw unverified(verdict.cause, challenge);
  }
  return verdict;
}

/** See `Received.document`. A long list whose items each have a signature is cut into several, which must all pass. */
async function documentsOf(
  { signatures }: Provider,
  content: Content | undefined,
  body: Uint8Array,
  run: Run,
): Promise<unknown[]> {
  const list = signatures.find(({ each }) => each)?.each;
  if (list === undefined) return [content?.fields];
  if (await run(body.length / PASSED_BYTES_PER_MS, () => countValues(body)) > MAX_UNVERIFIED_VALUES) {
    return [undefined];
  }
  const document = await read(content!.data.text, 0, run), items = fieldOf(document, list);
  if (!Array.isArray(items) || items.length <= ITEMS_PER_PIECE) return [document];
  return Array.from(
    { length: Math.ceil(items.length / ITEMS_PER_PIECE) },
    (_, i) => new Map([[list, items.slice(i * ITEMS_PER_PIECE, (i + 1) * ITEMS_PER_PIECE)]]),
  );
}

/** An upper bound, because it also counts inside strings. */
function countValues(json: Uint8Array): number {
  let count = 0;
  for (let i = 0; i < json.length; i++) {
    const byte = json[i];
    if (byte === COMMA || byte === OPEN_ARRAY || byte === OPEN_OBJECT) count++;
  }
  return count;
}
