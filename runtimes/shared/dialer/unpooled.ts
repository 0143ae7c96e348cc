/** A small `Buffer` is a slice of a shared pool, and keeps all of it in memory: 64 KB on Node 26. */
import { Buffer } from "node:buffer";

/** Gives each `Buffer` that `create` allocates memory of its own. It is for buffers that outlive a request. */
export function unpooled<T>(create: () => T): T {
  const { poolSize } = Buffer;
  Buffer.poolSize = 0;
  try {
    return create();
  } finally {
    Buffer.poolSize = poolSize;
  }
}
