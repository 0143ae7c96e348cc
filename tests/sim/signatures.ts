/**
 * Secrets and signatures in the simulation. Sealing is instant and readable, so that runs stay deterministic.
 * Receivers verify with code of their own (Standard Webhooks: HMAC-SHA256 over `{id}.{timestamp}.{body}`).
 */
import { Buffer } from "node:buffer";
import { createHmac } from "node:crypto";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import type { Sealer } from "../../lib/runtime/seal.ts";
import type { Receipt } from "./net.ts";

/** A sealer that opens at once. `broken` says which sealed values do not open. It is called each time. */
export function simSealer(broken: (sealed: string) => boolean): Pick<Sealer, "seal" | "open"> {
  return {
    seal: (plain, aad) => Promise.resolve(`sim|${Buffer.from(plain).toString("base64")}|${aad}`),
    open: (sealed, aad) => {
      if (!sealed.endsWith(`|${aad}`)) return Promise.reject(new Error("sealed for another row or column"));
      if (broken(sealed)) return Promise.reject(new Error("does not open"));
      return Promise.resolve(readsSecret(sealed)!.secret);
    },
  };
}

export function readsSecret(sealed: string): { secret: Uint8Array<ArrayBuffer>; endpoint: string } | null {
  const parts = sealed.split("|");
  if (parts[0] !== "sim") return null;
  return { secret: new Uint8Array(Buffer.from(parts[1]!, "base64")), endpoint: parts.at(-1)! };
}

function previousSecrets(row: EndpointRow): { secret: Uint8Array; until: number }[] {
  if (row.prev_secret_enc === null) return [];
  const older: { secret: string }[] = row.prev_older_enc === undefined
    ? []
    : JSON.parse(new TextDecoder().decode(readsSecret(row.prev_older_enc)!.secret));
  return [
    { secret: readsSecret(row.prev_secret_enc)!.secret, until: row.prev_secret_expires_at! },
    ...older.map(({ secret }, i) => ({
      secret: Buffer.from(secret, "base64"),
      until: row.prev_older_expire_at![i]!,
    })),
  ];
}

/** What is wrong with a request's signatures, or null. `rows`: the endpoint as it lately was. */
export function signedBy(receipt: Receipt, rows: readonly EndpointRow[], now: number): string | null {
  const signatures = receipt.signature.split(" ");
  const sign = (secret: Uint8Array) =>
    "v1," + createHmac("sha256", secret)
      .update(`${receipt.webhookId}.${receipt.timestamp}.`).update(receipt.body).digest("base64");
  for (const row of rows) {
    if (signatures[0] !== sign(readsSecret(row.secret_enc)!.secret)) continue;
    const previous = previousSecrets(row).map(({ secret, until }) => ({ signature: sign(secret), until }));
    if (previous.some(({ signature, until }) => until > now && !signatures.includes(signature))) {
      return "a signature is missing during its overlap";
    }
    const isKnown = (one: string): boolean => previous.some(({ signature }) => signature === one);
    return signatures.slice(1).every(isKnown) ? null : "a further signature of no one";
  }
  return "not signed with a secret of the endpoint";
}
