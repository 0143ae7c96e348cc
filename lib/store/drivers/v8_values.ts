/**
 * V8's serialization format, in the one version that every runtime reads.
 *
 * A value begins with 0xff and the version. Deno KV writes 16, which Node refuses. Version 16 only
 * widens the lengths of buffers over 4 GB, so a stored value is the same in both: it is written as 15, and read
 * as 15 if it says 16.
 *
 * Typed arrays inside a value have two forms. A Deno KV file has V8's own. A PostgreSQL row has the host objects
 * of `v8.serialize`, which Deno KV cannot read.
 */
import { Buffer } from "node:buffer";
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

/** Node's types lack this documented hook. */
type HostObjectReader = { _readHostObject(this: DefaultDeserializer): ArrayBufferView };
type ViewConstructor = new (buffer: ArrayBufferLike) => ArrayBufferView;
const { _readHostObject: readView } = DefaultDeserializer.prototype as unknown as HostObjectReader;

/**
 * Node returns a host object as a view of the input, which may lie in a buffer pool. Written to a file, the view
 * would take the whole pool with it.
 */
class CopyingDeserializer extends DefaultDeserializer {
  _readHostObject(): ArrayBufferView {
    const view = readView.call(this);
    const copy = view.buffer.slice(view.byteOffset, view.byteOffset + view.byteLength);
    return Buffer.isBuffer(view) ? Buffer.from(copy) : new (view.constructor as ViewConstructor)(copy);
  }
}

/** Reads both forms. It may change the version in `bytes`; the value shares no memory with them. */
export function deserializeValue(bytes: Uint8Array): unknown {
  if (bytes[1] === SAME_AS_PORTABLE) bytes[1] = PORTABLE_VERSION;
  const deserializer = new CopyingDeserializer(bytes);
  deserializer.readHeader();
  return deserializer.readValue();
}
