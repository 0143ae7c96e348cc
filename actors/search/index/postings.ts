/**
 * The rows of one batch of the search index. Pure.
 *
 * A term is the hash of an owner or a type in its loose form. It selects one of 64 partitions, and a batch has one row in
 * each. A row is text: the position where the batch ends, then for each term a space, the term, and
 *
 *   =  and for each event its tag and key             3f9a0c=k2b7x01K6…Ak2b7x01K6…B
 *   *  and the tags alone, if many events have it     77d1e4*k2b7xk2c0m
 *
 * A tag is a hash of the event's partner (two characters) and of its tenant (three). Hashes may collide, so a reader checks
 * each event's row.
 */
import type { EventKey } from "../../../lib/ids.ts";
import { looseName } from "../../../lib/search/fold.ts";
import { MAX_BLOCK_BYTES, MAX_COMMIT_BYTES } from "../../../lib/store/kv.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import type { ScopedEvent } from "./all_events.ts";

export const PARTITIONS = 64;
/** A term of more events is frequent enough to be found by reading the batch's events. */
const MAX_KEYS_PER_TERM = 64;
const TERM_CHARS = 6,
  PARTNER_CHARS = 2,
  TENANT_CHARS = 3,
  TAG_CHARS = PARTNER_CHARS + TENANT_CHARS,
  KEY_CHARS = 26;

export interface Term {
  partition: number;
  text: string;
}

/** An event as a batch holds it. */
export interface Posted {
  key: EventKey;
  tag: string;
  terms: Term[];
}

/** A multiplicative hash with MurmurHash3's finalizer. */
function hash(seed: number, text: string): number {
  let h = seed;
  for (let i = 0; i < text.length; i++) {
    h = Math.imul(h ^ text.charCodeAt(i), 0x5bd1e995);
    h ^= h >>> 15;
  }
  h = Math.imul(h ^ h >>> 16, 0x85ebca6b);
  h = Math.imul(h ^ h >>> 13, 0xc2b2ae35);
  return (h ^ h >>> 16) >>> 0;
}

const digits = (value: number, chars: number): string =>
  (value % 32 ** chars).toString(32).padStart(chars, "0");

export function termOf(seed: number, name: string): Term {
  const loose = looseName(name);
  return { partition: hash(~seed, loose) % PARTITIONS, text: digits(hash(seed, loose), TERM_CHARS) };
}

/** Returns a function for the events of one batch, which hashes each type and tenant once. */
export function poster(seed: number): (event: ScopedEvent) => Posted {
  const types = new Map<string, Term>(), tags = new Map<string | null, string>();
  return ({ key, tenant, partner, names: { type, owner } }) => {
    const typeTerm = types.getOrInsertComputed(type, () => termOf(seed, type));
    const tag = tags.getOrInsertComputed(
      tenant ?? partner,
      () => digits(hash(seed, partner ?? ""), PARTNER_CHARS) + digits(hash(seed, tenant ?? ""), TENANT_CHARS),
    );
    return { key, tag, terms: owner === "" ? [typeTerm] : [typeTerm, termOf(seed, owner)] };
  };
}

/** The row of each partition, "" for none. Null: they are too large for the store. */
export function encodeBatch(events: readonly Posted[], to: string): string[] | null {
  const partitions = Array.from({ length: PARTITIONS }, () => new Map<string, Posted[]>());
  for (const event of events) {
    for (const { partition, text } of event.terms) {
      const ofTerm = partitions[partition]!.get(text);
      if (ofTerm === undefined) partitions[partition]!.set(text, [event]);
      else ofTerm.push(event);
    }
  }
  const rows = partitions.map((terms) => {
    const pieces = [to];
    for (const [term, events] of terms) {
      if (events.length > MAX_KEYS_PER_TERM) {
        pieces.push(
          " ",
          term,
          "*",
          ...new Set(events.map(({ tag }) => tag)),
        );
      } else pieces.push(" ", term, "=", ...events.map(({ tag, key }) => tag + key));
    }
    return terms.size === 0 ? "" : pieces.join("");
  });
  const bytes = rows.map(({ length }) => length);
  const fits = Math.max(...bytes) <= MAX_BLOCK_BYTES &&
    bytes.reduce((a, b) => a + b) <= 0.9 * MAX_COMMIT_BYTES;
  return fits ? rows : null;
}

/** Whether an event with a tag may be in the scope. */
export function tagFilter(seed: number, scope: Scope): (tag: string) => boolean {
  if (scope.level === "platform") return () => true;
  if (scope.level === "partner") {
    const partner = digits(hash(seed, scope.partner), PARTNER_CHARS);
    return (tag) => tag.startsWith(partner);
  }
  const tenant = digits(hash(seed, scope.tenant), TENANT_CHARS);
  return (tag) => tag.endsWith(tenant);
}

/** The events that may have the term, newest first. For a frequent term: the position where the batch ends. */
export function lookUp(
  row: string,
  term: Term,
  inScope: (tag: string) => boolean,
): EventKey[] | { to: string } {
  const at = row.indexOf(` ${term.text}`), keys: EventKey[] = [];
  if (at < 0) return keys;
  const isFrequent = row[at + 1 + TERM_CHARS] === "*", width = TAG_CHARS + (isFrequent ? 0 : KEY_CHARS);
  for (let i = at + TERM_CHARS + 2; i < row.length && row[i] !== " "; i += width) {
    if (!inScope(row.slice(i, i + TAG_CHARS))) continue;
    if (isFrequent) return { to: row.slice(0, row.indexOf(" ")) };
    keys.push(row.slice(i + TAG_CHARS, i + width) as EventKey);
  }
  return keys.sort().reverse();
}
