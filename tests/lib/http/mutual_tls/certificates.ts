/** Issues certificates in memory, with any dates and in either X.509 version. */
import { Buffer } from "node:buffer";
import { createPublicKey, generateKeyPairSync, type KeyObject, sign, X509Certificate } from "node:crypto";
import { DAY_MS } from "../../../../lib/limits.ts";
import { encode } from "../../../../lib/x509/der.ts";

export interface Issued {
  name: string;
  /** PEM, as is `key`. */
  cert: string;
  key: string;
  privateKey: KeyObject;
}

export interface Order {
  /** By default it signs itself. */
  issuer?: Issued;
  isAuthority?: boolean;
  isVersion1?: boolean;
  /** Unix ms. By default it is valid from 2020 to 2049. */
  from?: number;
  until?: number;
  privateKey?: KeyObject;
  hash?: "sha1" | "sha256";
  /** Its extended key usage allows servers alone. */
  isForServers?: boolean;
  /** A further extension, as hex of its encoding. */
  extension?: string;
}

const hex = (text: string): Buffer => Buffer.from(text, "hex");
const sequence = (...parts: Buffer[]): Buffer => encode(0x30, ...parts);
const oid = (id: string): Buffer => encode(0x06, hex(id));
const nameOf = (name: string): Buffer =>
  sequence(encode(0x31, sequence(oid("550403"), encode(0x0c, Buffer.from(name)))));
const time = (ms: number): Buffer =>
  encode(0x17, Buffer.from(`${new Date(ms).toISOString().replace(/\D/g, "").slice(2, 14)}Z`));
const extension = (id: string, value: Buffer): Buffer => sequence(oid(id), encode(0x04, value));
const ECDSA = { sha1: "2a8648ce3d0401", sha256: "2a8648ce3d040302" };

export const ecKey = (namedCurve = "prime256v1"): KeyObject =>
  generateKeyPairSync("ec", { namedCurve }).privateKey;
export const inDays = (days: number, now = Date.now()): number => now + days * DAY_MS;

/** @param name its common name, and its DNS name where it can have one. An issuer's key must be on a curve. */
export function issue(name: string, order: Order = {}): Issued {
  const { privateKey = ecKey(), hash = "sha256", issuer = { name, privateKey } } = order;
  const { from = Date.UTC(2020, 0), until = Date.UTC(2049, 0) } = order,
    algorithm = sequence(oid(ECDSA[hash]));
  const extensions = sequence(
    extension("551d13", order.isAuthority ? sequence(hex("0101ff")) : sequence()),
    ...name.includes(".") ? [extension("551d11", sequence(encode(0x82, Buffer.from(name))))] : [],
    ...order.isForServers ? [extension("551d25", sequence(oid("2b06010505070301")))] : [],
    hex(order.extension ?? ""),
  );
  const signed = sequence(
    hex(order.isVersion1 ? "020101" : "a003020102020101"),
    algorithm,
    nameOf(issuer.name),
    sequence(time(from), time(until)),
    nameOf(name),
    createPublicKey(privateKey).export({ type: "spki", format: "der" }),
    ...order.isVersion1 ? [] : [encode(0xa3, extensions)],
  );
  const der = sequence(signed, algorithm, encode(0x03, Buffer.of(0), sign(hash, signed, issuer.privateKey)));
  const key = String(privateKey.export({ type: "pkcs8", format: "pem" }));
  return { name, cert: `${new X509Certificate(der).toString().trim()}\n`, key, privateKey };
}
