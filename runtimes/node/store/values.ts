/** Values as a Deno KV file holds them: the columns `v` and `v_encoding`. */
import { Buffer } from "node:buffer";
import { deserializeValue, serializeForKv } from "../../../lib/store/drivers/v8_values.ts";
import { serializeFlat } from "./flat_values.ts";

const V8 = 1, U64 = 2, BYTES = 3;

/** A `Deno.KvU64`. The service stores none, but an application that shares the file may. */
export class KvU64 {
  constructor(readonly value: bigint) {}
}

export interface StoredValue {
  bytes: Uint8Array;
  encoding: number;
}

/** @throws what the serializer throws for a function. */
export function encodeValue(value: unknown): StoredValue {
  if (value instanceof Uint8Array) return { bytes: value, encoding: BYTES };
  if (!(value instanceof KvU64)) {
    return { bytes: serializeFlat(value) ?? serializeForKv(value), encoding: V8 };
  }
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(value.value);
  return { bytes, encoding: U64 };
}

/** The value shares no memory with `bytes`. */
export function decodeValue({ bytes, encoding }: StoredValue): unknown {
  if (encoding === V8) return deserializeValue(bytes);
  if (encoding === BYTES) return new Uint8Array(bytes);
  if (encoding === U64) return new KvU64(Buffer.from(bytes).readBigUInt64LE());
  throw new TypeError(`The value encoding ${encoding} is unknown.`);
}

/** Infinity: no row of a file can have this versionstamp. */
export const versionOf = (versionstamp: string): number =>
  versionstamp.endsWith("0000") ? parseInt(versionstamp.slice(0, 16), 16) : Infinity;
