/**
 * The wire format of a transfer: a page of rows in key order. Keys and values are tagged JSON, followed by a line of
 * base64 where they hold bytes. A cursor is a key in that form.
 *
 *   { "after": null, "next": "[\"job\",3]", "checksum": "9f…",
 *     "rows": [{ "key": "[\"ev\",\"01K6…\"]", "value": "{\"$\":\"bytes\",\"v\":[0,2]}\nAQI=" }] }
 */
import { Buffer } from "node:buffer";
import { hash } from "node:crypto";
import * as z from "zod";
import { encodeKey } from "../drivers/key_bytes.ts";
import { fromTaggedJson, toTaggedJson } from "../drivers/tagged_json.ts";
import type { KvKey } from "../key.ts";
import { jobKeys } from "../rows/jobs.ts";
import { storeKeys } from "../rows/store.ts";
import { MAX_CURSOR_CHARS, MAX_PAGE_ROWS } from "./limits.ts";

/** Rows about the store itself, and about the processes on it. */
const OWN = [
  storeKeys.schema(),
  storeKeys.localSecrets(),
  storeKeys.lastImport(),
  jobKeys.heartbeats(),
  storeKeys.probe(),
  storeKeys.witness("", 0),
].map(([family]) => family);

/** Whether a row stays behind when its store is copied. */
export const staysBehind = ([family]: KvKey): boolean => OWN.includes(family as string);

export const cursor = z.string().max(MAX_CURSOR_CHARS);

const pageRow = z.strictObject({
  key: cursor,
  /** In a page of digests: the SHA-256 of the value. */
  value: z.string(),
  /** When the store removes the row, Unix ms. */
  ends_at: z.number().optional(),
});
/** `unpacked` stands in for `value` in a page that stays in its process. The schema refuses it on the wire. */
export type PageRow = z.infer<typeof pageRow> & { unpacked?: unknown };

export const page = z.strictObject({
  /** The cursor that it was asked for with. Null: it is the first page. */
  after: cursor.nullable(),
  /** Null: it is the last page. Any page may be without rows. */
  next: cursor.nullable(),
  /** When it was read, Unix ms by its store's clock. */
  read_at: z.number(),
  rows: z.array(pageRow).max(MAX_PAGE_ROWS),
  checksum: z.string().max(64),
});
export type Page = Omit<z.infer<typeof page>, "rows"> & { rows: PageRow[] };

export const digestOf = (text: string): string => hash("sha256", text, "base64url");

export const checksumOf = ({ after, next, read_at, rows }: Omit<Page, "checksum">): string =>
  digestOf(
    JSON.stringify([after, next, read_at, rows.map(({ key, value, ends_at }) => [key, value, ends_at])]),
  );

/** @throws TypeError for a value that has no tagged JSON form */
export function pack(value: unknown): string {
  const { json, bytes } = toTaggedJson(value);
  return bytes === null ? json : `${json}\n${Buffer.from(bytes).toString("base64")}`;
}

/** @throws Error for a text that `pack` did not write */
export function unpack(packed: string): unknown {
  const [json = "", base64] = packed.split("\n", 2);
  return fromTaggedJson({ json, bytes: base64 === undefined ? null : Buffer.from(base64, "base64") });
}

/** Null: the text is not a packed key. */
export function unpackKey(packed: string): KvKey | null {
  try {
    const key = unpack(packed);
    return Array.isArray(key) && encodeKey(key) !== "" ? key : null;
  } catch {
    return null;
  }
}
