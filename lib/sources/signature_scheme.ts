/** One signature format with a source's secrets: it verifies a request's signature, and makes it anew. Pure. */
import { Buffer } from "node:buffer";
import { createHash, createHmac, type KeyObject, verify } from "node:crypto";
import { invariant } from "../errors.ts";
import { DAY_MS, SECOND_MS } from "../limits.ts";
import { isSameDigest } from "../signing/constant_time.ts";
import { type Hmac, makeHmac } from "../signing/signing.ts";
import { isField, type KeyForm, type SignatureFormat } from "./provider.ts";
import { isSameSecret, isToken, keyOf, publicKeyOf, tokenOf } from "./secrets.ts";
import { SignatureTemplate } from "./signature_template.ts";
import { fieldOf, hasBodyHash, type SignedParts, signedText } from "./signed_text.ts";

/** A signed timestamp may differ from our clock by this much, as in most providers' own libraries. */
export const TOLERANCE_MS = 300 * SECOND_MS;
/** The duplicate check stops a replay for at least this long, which is the shortest retention. */
export const REMEMBERED_MS = DAY_MS;
/** A timestamp with this many digits counts milliseconds. */
const MS_DIGITS = 13;
const UNIX_TIME = /^\d{1,13}$/, ISO_TIME = /^\d{4}-\d\d-\d\dT[\d:]{8}(\.\d{1,9})?(Z|[+-]\d\d:?\d\d)$/;
const SIGNED_ID = /^[ -~]{1,1024}$/;
const DER_SIGNATURE = /^[A-Za-z0-9+/]{40,200}={0,2}$/;

/** Takes a header's name in any case. */
export type HeaderOf = (name: string) => string | null;

export interface Received {
  header: HeaderOf;
  body: Uint8Array;
  /** The spellings of the source's URL that the provider may have signed. */
  urls?: readonly string[] | undefined;
  /** For a provider that `readsFields`: those that were found, or the parsed body if its items each have a signature. */
  document?: unknown;
}

/** How a request was signed. It is stored with the event, and holds nothing that could sign another request. */
export interface Signed {
  /** The signature headers of the provider's row that the request lacked, or did not pass. */
  without?: string[];
  id?: string;
  in_ms?: true;
  /** Its format's second key form verified it. */
  second_form?: true;
  /** See `Provider.variant`. */
  variant?: true;
  /** The URL had the body's hash, so the signature covered the body only through the URL. */
  hash_in_url?: true;
  /** The headers of a signature that we cannot make anew. */
  kept?: Record<string, string>;
}

/** `cause` quotes nothing of the request, so that a flood of refusals is one entry under Rejected. */
export type Verdict = { signed: Signed; key: Uint8Array } | { cause: string; isMismatch?: true };

const MISMATCH: Verdict = { cause: "the signature does not match", isMismatch: true };

interface Signer {
  secret: string;
  key: Uint8Array;
  digest: Hmac;
  publicKey: KeyObject | null;
}

function digestOf(format: SignatureFormat, key: Uint8Array, encoding: "hex" | "base64"): Hmac {
  const { algorithm = "sha256", isPlainHash } = format;
  if (algorithm === "sha256" && !isPlainHash) return makeHmac(key, encoding);
  return (head, rest) =>
    (isPlainHash ? createHash(algorithm) : createHmac(algorithm, key)).update(head).update(rest).digest(
      encoding,
    );
}

function staleness(ageMs: number, maxAgeMs: number = TOLERANCE_MS): Verdict | null {
  if (ageMs >= -TOLERANCE_MS && ageMs <= maxAgeMs) return null;
  const offset = `the signature is right, but its timestamp is over ${
    (ageMs > 0 ? maxAgeMs : TOLERANCE_MS) / SECOND_MS
  } s`;
  return {
    cause: ageMs > 0
      ? `${offset} old. The request is a replay, or this server's clock is ahead`
      : `${offset} in the future. This server's clock is probably behind`,
  };
}

export class SignatureScheme {
  readonly #template: SignatureTemplate;
  /** One for each secret that fits the format. */
  readonly #signers: Signer[];

  /** @param forms each secret is read in the first of these that fits it */
  constructor(readonly format: SignatureFormat, secrets: readonly string[], forms: readonly KeyForm[]) {
    invariant((format.maxAgeMs ?? 0) + TOLERANCE_MS < REMEMBERED_MS, "a replay that verifies is a duplicate");
    const { encoding } = this.#template = new SignatureTemplate(format.value);
    const own = secrets.filter((secret) => format.secretPattern?.test(secret) ?? true);
    this.#signers = own.flatMap((secret) => {
      const [key] = forms.flatMap((form) => keyOf(secret, form) ?? []);
      const publicKey = format.algorithm === "ecdsa" ? publicKeyOf(secret) : null;
      return key === undefined ? [] : { secret, key, publicKey, digest: digestOf(format, key, encoding) };
    });
  }

  get hasSecret(): boolean {
    return this.#signers.length > 0;
  }

  isIn({ header, document }: Received): boolean {
    const { header: place, each = place } = this.format;
    return isField(place) ? fieldOf(document, each) !== undefined : Boolean(header(place));
  }

  /** The request must have the signature, and the scheme a secret. @param now Unix ms */
  verify(request: Received, now: number): Verdict {
    const { format } = this, { header: name, each } = format;
    if (isToken(format)) {
      const signer = this.#signers.find(({ secret }) =>
        isSameSecret(request.header(name)!, tokenOf(format, secret))
      );
      return signer ? { signed: {}, key: signer.key } : { cause: `${name} does not hold the source's token` };
    }
    if (format.algorithm === "ecdsa") return this.#verifyWithPublicKey(request);
    if (!isField(name)) return this.#verifyHmac(request.header(name)!, request, now);
    const items = each === undefined ? [request.document] : fieldOf(request.document, each);
    let verdict: Verdict = { cause: `its body has no item in ${each?.slice(1)}` };
    for (const document of Array.isArray(items) ? items : []) {
      const value = fieldOf(document, name);
      if (typeof value !== "string") return { cause: `its body has no signature in ${name.slice(1)}` };
      verdict = this.#verifyHmac(value, { ...request, document }, now);
      if ("cause" in verdict) break;
    }
    return verdict;
  }

  #verifyHmac(value: string, { header, body, urls = [""], document }: Received, now: number): Verdict {
    const { format } = this, { timestamp_header, id_header, isIsoTime, sentAt, signs = "{body}" } = format;
    const name = format.header.replace(/^\./, ""), read = this.#template.read(value);
    if (read.digests.length === 0 || read.timestamp === undefined && format.value.includes("{timestamp}")) {
      return { cause: `${name} does not have the form ${format.value}` };
    }
    const timestamp = read.timestamp ?? (timestamp_header && header(timestamp_header) || "");
    const id = id_header && header(id_header) || "", isInMs = timestamp.length === MS_DIGITS;
    const signedAt = isIsoTime ? Date.parse(timestamp) : Number(timestamp) * (isInMs ? 1 : SECOND_MS);
    if (timestamp_header && (!(isIsoTime ? ISO_TIME : UNIX_TIME).test(timestamp) || isNaN(signedAt))) {
      return {
        cause: `${timestamp_header} is missing, or is not ${isIsoTime ? "an ISO 8601" : "a Unix"} time`,
      };
    }
    if (id_header && !SIGNED_ID.test(id)) return { cause: `${id_header} is missing, or is not ASCII` };
    let signer: Signer | undefined;
    const url = urls.find((url) => {
      const text = signedText(signs, { body, timestamp, id, url, secret: "", document });
      return signer = text === null ? undefined : this.#signers.find(({ digest }) => {
        const expected = digest(...text);
        return read.digests.some((one) => isSameDigest(expected, one));
      });
    });
    if (url === undefined || signer === undefined) {
      const { length } = this.#signers[0]!.digest("", body.subarray(0, 0));
      if (read.digests.some((digest) => digest.length === length)) return MISMATCH;
      return {
        cause: `the signature in ${name} has another length than one of ${format.algorithm ?? "sha256"}`,
      };
    }
    const sent = sentAt ? Number(fieldOf(document, sentAt)) : 0;
    if (sentAt && isNaN(sent)) {
      return { cause: `its body has no time in ${sentAt.slice(1)}` };
    }
    const stale = sentAt
      ? staleness(now - sent, format.maxAgeMs)
      : signs.includes("{timestamp}") && staleness(now - signedAt, format.maxAgeMs);
    const signed: Signed = { ...id && { id }, ...isInMs && { in_ms: true } };
    if (signs.includes("{form}") && hasBodyHash(url)) signed.hash_in_url = true;
    return stale || { signed, key: signer.key };
  }

  /** The timestamp's age is left to the handler, which gets the same timestamp. */
  #verifyWithPublicKey({ header, body }: Received): Verdict {
    const { header: name, timestamp_header, signs } = this.format;
    const value = header(name)!, timestamp = header(timestamp_header!) ?? "";
    if (!UNIX_TIME.test(timestamp)) return { cause: `${timestamp_header} is missing, or is not a Unix time` };
    if (!DER_SIGNATURE.test(value)) return { cause: `${name} does not have the form {base64}` };
    const [head, rest] = signedText(signs!, { body, timestamp, id: "", url: "", secret: "" })!;
    const data = Buffer.concat([Buffer.from(head), rest]), signature = Buffer.from(value, "base64");
    const signer = this.#signers.find(({ publicKey }) => {
      try {
        return publicKey !== null && verify("sha256", data, publicKey, signature);
      } catch {
        return false; // some runtimes throw for bytes that are no DER
      }
    });
    const kept = { [name.toLowerCase()]: value, [timestamp_header!.toLowerCase()]: timestamp };
    return signer ? { signed: { kept }, key: signer.key } : MISMATCH;
  }

  /** The signature's headers, in lower case. @param now Unix ms */
  sign(
    { id = "", in_ms, kept }: Signed,
    request: Pick<SignedParts, "body" | "url">,
    now: number,
  ): Record<string, string> {
    const { format } = this, { header, timestamp_header, id_header, separator, signs = "{body}" } = format;
    if (format.algorithm === "ecdsa") return kept ?? {};
    if (isField(header) || !this.hasSecret) return {};
    const first = this.#signers.find(({ secret }) => format.preferredSecret?.test(secret)) ??
      this.#signers[0]!;
    if (isToken(format)) return { [header.toLowerCase()]: tokenOf(format, first.secret) };
    const timestamp = format.isIsoTime
      ? new Date(now).toISOString().replace(/\.\d+/, "")
      : String(Math.floor(in_ms ? now : now / SECOND_MS));
    const digests = (separator ? this.#signers : [first]).flatMap(({ secret, digest }) => {
      const text = signedText(signs, { ...request, timestamp, id, secret });
      return text === null ? [] : digest(...text);
    });
    return {
      [header.toLowerCase()]: this.#template.write(digests, timestamp, separator),
      ...timestamp_header && { [timestamp_header.toLowerCase()]: timestamp },
      ...id_header && { [id_header.toLowerCase()]: id },
    };
  }
}
