/**
 * Typed keys: a key's type names the value stored under it, so a read needs no cast and a wrong write does not
 * compile. At run time a key is a plain array. The files in `rows/` build all of them:
 *
 *   tenant: (id: TenantId): Key<TenantRow> => ["tenant", id],
 *   tenants: (): Prefix<TenantRow> => ["tenant"],
 */
export type KvKeyPart = Uint8Array | string | number | bigint | boolean | symbol;
/** Any key. Reading it gives `unknown`, and it cannot be written. */
export type KvKey = readonly KvKeyPart[];

declare const VALUE: unique symbol;
declare const VALUES: unique symbol;

/** The key of one row with a value of type `T`. */
export interface Key<T> extends KvKey {
  readonly [VALUE]?: T;
}
/** What the keys of several rows with values of type `T` begin with. */
export interface Prefix<T> extends KvKey {
  readonly [VALUES]?: T;
}
/** One end of a range of rows with values of type `T`: a key, a prefix, or a position between keys. */
export interface Bound<T> extends Key<T>, Prefix<T> {}

/** The position after `key` and after all keys that extend it with a string. */
export const after = <T>(key: Bound<T>): Bound<T> => [...key, 0];
/** The position under `prefix` where the next part of the keys is `part`. */
export const within = <T>(prefix: Bound<T>, part: string | number): Bound<T> => [...prefix, part];
