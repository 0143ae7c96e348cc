/**
 * Messages of the extended query protocol that ask for binary results, which `pg` cannot read.
 * A message is a letter, its length without that letter, and its body.
 */
import { Buffer } from "node:buffer";

/** A value of a statement: text as PostgreSQL reads it, or bytes in its binary form. */
export type Parameter = string | Uint8Array | null;

const BIND = 0x42, TEXT_FORMAT = 0, BINARY_FORMAT = 1;

function message(type: string, body: string): Buffer {
  const bytes = Buffer.from(`${type}\0\0\0\0${body}`);
  bytes.writeInt32BE(bytes.length - 1, 1);
  return bytes;
}

export const SYNC: Buffer = message("S", "");
/** Ends a Bind message: one format for all columns. */
const ALL_BINARY = Uint8Array.of(0, 1, 0, BINARY_FORMAT);
const EXECUTE = message("E", "\0\0\0\0\0");
const RUN = Buffer.concat([ALL_BINARY, EXECUTE, SYNC]);
const DESCRIBE_AND_RUN = Buffer.concat([ALL_BINARY, message("D", "P\0"), EXECUTE, SYNC]);

/** Prepares a statement, and replaces any of that name. @param name empty for the unnamed statement */
export function parseRequest(name: string, sql: string): Buffer {
  const parse = message("P", `${name}\0${sql}\0\0\0`);
  return name === "" ? parse : Buffer.concat([message("C", `S${name}\0`), parse]);
}

/**
 * Bind, Execute and Sync, in one buffer.
 * @param name in ASCII
 * @param describe also ask for the types of the columns
 */
export function callRequest(name: string, values: readonly Parameter[], describe: boolean): Buffer {
  const tail = describe ? DESCRIBE_AND_RUN : RUN;
  let size = 11 + name.length;
  for (const value of values) {
    size += 6 + (typeof value === "string" ? Buffer.byteLength(value) : value?.length ?? 0);
  }
  const out = Buffer.allocUnsafe(size + tail.length);
  out[0] = BIND;
  let at = out.writeInt32BE(size - 1 + ALL_BINARY.length, 1);
  out[at++] = 0; // the unnamed portal
  for (let i = 0; i < name.length; i++) out[at++] = name.charCodeAt(i);
  out[at++] = 0;
  at = out.writeInt16BE(values.length, at);
  for (const value of values) {
    at = out.writeInt16BE(typeof value === "string" ? TEXT_FORMAT : BINARY_FORMAT, at);
  }
  at = out.writeInt16BE(values.length, at);
  for (const value of values) {
    const bytes = typeof value === "string" ? Buffer.from(value) : value;
    at = out.writeInt32BE(bytes?.length ?? -1, at);
    if (bytes === null) continue;
    out.set(bytes, at);
    at += bytes.length;
  }
  out.set(tail, at);
  return out;
}
