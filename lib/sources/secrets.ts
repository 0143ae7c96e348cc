/** Turns a source's secrets into keys and tokens, and compares them in constant time. Pure. */
import { Buffer } from "node:buffer";
import { createPublicKey, hash, type KeyObject } from "node:crypto";
import type { KeyForm, SignatureFormat } from "./provider.ts";

export const TOKEN = "{secret}";
const LOGIN = "{login}";
export const BASE64_SECRET = /^(whsec_)?[A-Za-z0-9+/]{8,}={0,2}$/, HEX_SECRET = /^([0-9a-f]{2}){8,}$/i;

/** The time that it takes tells nothing of either text, because it compares their hashes. */
export const isSameSecret = (a: string, b: string): boolean => hash("sha256", a) === hash("sha256", b);

/** Null: the secret is not in this form. Decoding it anyway could give an empty key, with which anybody can sign. */
export function keyOf(secret: string, form: KeyForm): Uint8Array | null {
  if (form === "text") return Buffer.from(secret);
  if (!(form === "hex" ? HEX_SECRET : BASE64_SECRET).test(secret)) return null;
  return Buffer.from(secret.replace(/^whsec_/, ""), form);
}

/** @returns null unless the secret is the base64 of an elliptic-curve public key */
export function publicKeyOf(secret: string): KeyObject | null {
  try {
    const key = createPublicKey({ key: Buffer.from(secret, "base64"), format: "der", type: "spki" });
    return key.asymmetricKeyType === "ec" ? key : null;
  } catch {
    return null;
  }
}

export const isLogin = ({ value }: SignatureFormat): boolean => value.includes(LOGIN);
export const isToken = (format: SignatureFormat): boolean => format.value.includes(TOKEN) || isLogin(format);

/** The header's value. A login without a colon is in base64 already. */
export const tokenOf = ({ value }: SignatureFormat, secret: string): string =>
  value.replace(
    /\{(?:secret|login)\}/,
    (place) => place === LOGIN && secret.includes(":") ? Buffer.from(secret).toString("base64") : secret,
  );
