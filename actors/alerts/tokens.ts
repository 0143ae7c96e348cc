/**
 * The tokens in the links of e-mails: `<scope>.<address key>.<mailbox key>.<time>.<MAC>`. They are not stored, hold no address,
 * and allow only what they were made for.
 */
import { Buffer } from "node:buffer";
import { createHmac } from "node:crypto";
import { mailboxOf } from "../../lib/email_address.ts";
import { isSameDigest } from "../../lib/signing/constant_time.ts";
import type { ScopeName } from "../../lib/store/rows/tenants.ts";

/** `open` only selects the branding of the page that says how to sign in. */
export type TokenPurpose = "confirm" | "unsubscribe" | "open";

export interface TokenClaims {
  scope: ScopeName;
  /** The address's key. */
  to: string;
  /** The key of its mailbox. */
  mailbox: string;
  /** When its e-mail was queued, Unix ms. */
  at: number;
}

/** 132 bits. */
const HASH_CHARS = 22;

export const keyedHash = (hashKey: Uint8Array, ...parts: string[]): string =>
  createHmac("sha256", hashKey).update(["alerts", ...parts].join("\n")).digest("base64url").slice(
    0,
    HASH_CHARS,
  );

/** Stands for an address in queues and links. */
export const addressKey = (hashKey: Uint8Array, address: string): string =>
  keyedHash(hashKey, "address", address);

/** Stands for all addresses that reach one mailbox, in limits and links. */
export const mailboxKey = (hashKey: Uint8Array, address: string): string =>
  keyedHash(hashKey, "mailbox", mailboxOf(address));

export function makeToken(
  hashKey: Uint8Array,
  purpose: TokenPurpose,
  { scope, to, mailbox, at }: TokenClaims,
): string {
  const claims = `${scope}.${to}.${mailbox}.${at.toString(36)}`;
  // Hex, because mail programs leave a final `-` or `_` out of a link.
  return `${claims}.${Buffer.from(keyedHash(hashKey, purpose, claims), "base64url").toString("hex")}`;
}

/** Null: it is not a token of ours for this purpose. */
export function readToken(hashKey: Uint8Array, purpose: TokenPurpose, token: string): TokenClaims | null {
  const [scope = "", to = "", mailbox = "", time = ""] = token.split(".", 4);
  const claims = { scope: scope as ScopeName, to, mailbox, at: parseInt(time, 36) };
  return isSameDigest(token, makeToken(hashKey, purpose, claims)) ? claims : null;
}

export const linkPath = (purpose: TokenPurpose): string => `/console/email-alerts/${purpose}`;
