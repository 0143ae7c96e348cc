/** A version as Deno KV shows one: 10 bytes in hex. */
import { Buffer } from "node:buffer";

/** @param version a `bigint` in decimal */
export const stampOf = (version: string): string => BigInt(version).toString(16).padStart(20, "0");
/** @returns the `bigint` in binary form */
export const versionOf = (stamp: string): Buffer => Buffer.from(stamp.slice(4), "hex");
