/**
 * V8's serialization format, in the one version that every runtime reads.
 *
 * A value begins with 0xff and the version. Deno KV writes 16, which Node 24 and 26 refuse. Version 16 only
 * widens the lengths of buffers over 4 GB, so a stored value is the same in both: it is written as 15, and read
 * as 15 if it says 16.
 *
 * Typed arrays inside a value have two forms. A Deno KV file has V8's own. A PostgreSQL row has the host objects
 * of `v8.serialize`, which Deno KV cannot read.
 */
import { DefaultDeserializer, DefaultSerializer, Serializer } from "node:v8";

const PORTABLE_VERSION = 15, SAME_AS_PORTABLE = 16;

/** For a Deno KV file. @throws what V8 throws for a function. */
export const serializeForKv = (value: unknown): Uint8Array => serializeWith(new Serializer(), value);

/** For a PostgreSQL row. @throws what V8 throws for a function. */
export const serializeForPostgres = (value: unknown): Uint8Array =>
  serializeWith(new DefaultSerializer(), value);

function serializeWith(serializer: Serializer, value: unknown): Uint8Array {
  serializer.writeHeader();
  serializer.writeValue(value);
  const bytes = serializer.releaseBuffer();
  if (bytes[1] === SAME_AS_PORTABLE) bytes[1] = PORTABLE_VERSION;
  return bytes;
}

/** Reads both forms. It may change the version in `bytes`; the value shares no memory with them. */
export function deserializeValue(bytes: Uint8Array): unknown {
  if (bytes[1] === SAME_AS_PORTABLE) bytes[1] = PORTABLE_VERSION;
  const deserializer = new DefaultDeserializer(bytes);
  deserializer.readHeader();
  return deserializer.readValue();
}
