/**
 * Answers that are the same for everybody: made once, and kept with their tag and a compressed form. Whoever asks
 * again costs next to nothing.
 */
import { Buffer } from "node:buffer";
import { hash } from "node:crypto";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import type { PlainRequest } from "../../lib/listen/plain_messages.ts";

type Bytes = Uint8Array<ArrayBuffer>;

export interface Kept {
  readonly plain: Bytes;
  /** Null for what is compressed in itself. */
  readonly zipped: Bytes | null;
  readonly headers: Readonly<Record<string, string>>;
}

const compress = promisify(gzip); // off the event loop

/** @param type the media type */
export async function keep(type: string, text: string, headers: Record<string, string> = {}): Promise<Kept> {
  const plain = Buffer.from(text) as Bytes;
  const zipped = await compress(plain) as Bytes;
  return {
    plain,
    zipped,
    headers: { ...headers, "content-type": type, etag: tagOf(plain), vary: "accept-encoding" },
  };
}

/** The same for an archive, which is compressed in itself. */
export const keepArchive = (type: string, plain: Bytes, headers: Record<string, string>): Kept => ({
  plain,
  zipped: null,
  headers: { ...headers, "content-type": type, etag: tagOf(plain) },
});

/** Weak, for the plain and the compressed form have the same one. */
const tagOf = (plain: Bytes): string => `W/"${hash("sha256", plain, "hex").slice(0, 16)}"`;

/** A document that anybody may read and any cache may keep for a while. */
export const PUBLIC = {
  "cache-control": "public, max-age=300",
  "x-content-type-options": "nosniff",
} as const;

/** The answer to one request, as it accepts it. */
export function keptAnswer(kept: Kept, request: PlainRequest): Response {
  const { plain, zipped, headers } = kept;
  const tags = request.headers.get("if-none-match")?.split(",").map((tag) => tag.trim());
  if (tags?.includes(headers.etag!)) return new Response(null, { status: 304, headers });
  if (zipped === null || !acceptsGzip(request)) return new Response(plain, { headers });
  return new Response(zipped, { headers: { ...headers, "content-encoding": "gzip" } });
}

const acceptsGzip = (request: PlainRequest): boolean =>
  /(^|,)\s*gzip\s*(;\s*q=(1|0\.0*[1-9])[\d.]*\s*)?(,|$)/i.test(request.headers.get("accept-encoding") ?? "");
