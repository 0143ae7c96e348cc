/** Verifies a provider's request with a source's secrets, and signs it again in the same format. Pure. */
import { Buffer } from "node:buffer";
import { createHmac, hash } from "node:crypto";
import { SECOND_MS } from "../limits.ts";
import { type Hmac, makeHmac } from "../signing/signing.ts";
import { type Provider, PROVIDERS, type SignatureFormat } from "./providers.ts";
import { SignatureTemplate } from "./signature_template.ts";

/** A signed timestamp may differ from our clock by this much, as in the providers' own libraries. */
export const TOLERANCE_MS = 300 * SECOND_MS;
export const TOKEN = "{secret}";
/** A timestamp with this many digits counts milliseconds. */
const MS_DIGITS = 13;
const TIMESTAMP = /^\d{1,13}$/, SIGNED_ID = /^[ -~]{1,1024}$/;

/** Takes a header's name in any case. */
export type HeaderOf = (name: string) => string | null;

/** How a request was signed. It is stored with the event, and holds no signature. */
export interface Signed {
  /** The signature headers of the provider's row that the request lacked. */
  without?: string[];
  id?: string;
  in_ms?: true;
}

/** `cause` quotes nothing of the request, so that a flood of refusals is one entry under Rejected. */
export type Verdict = { signed: Signed; key: Uint8Array } | { cause: string };

interface Scheme {
  format: SignatureFormat;
  template: SignatureTemplate;
  /** One for each secret. */
  hmacs: Hmac[];
}

/** The time that it takes tells nothing of either text, because it compares their hashes. */
export const isSameSecret = (a: string, b: string): boolean => hash("sha256", a) === hash("sha256", b);

/** For digests, whose length is public. */
function isSameDigest(a: string, b: string): boolean {
  let difference = a.length ^ b.length;
  for (let i = 0; i < a.length; i++) difference |= a.charCodeAt(i) ^ b.charCodeAt(i);
  return difference === 0;
}

const headOf = ({ signs = "{body}" }: SignatureFormat, timestamp: string, id: string): string =>
  signs.slice(0, -"{body}".length).replaceAll("{timestamp}", timestamp).replace("{id}", () => id);

export class ProviderKeys {
  readonly #keys: Uint8Array[];
  readonly #schemes: Scheme[];

  /** @param secrets at least one */
  constructor(readonly provider: Provider, readonly secrets: readonly string[]) {
    this.#keys = secrets.map((secret) =>
      provider.isStandard ? Buffer.from(secret.replace(/^whsec_/, ""), "base64") : Buffer.from(secret)
    );
    this.#schemes = provider.signatures.map((format) => {
      const template = new SignatureTemplate(format.value), { algorithm = "sha256" } = format;
      const hmacs = this.#keys.map((key): Hmac =>
        algorithm === "sha256"
          ? makeHmac(key, template.encoding)
          : (head, body) => createHmac(algorithm, key).update(head).update(body).digest(template.encoding)
      );
      return { format, template, hmacs };
    });
  }

  /** @param now Unix ms */
  verify(header: HeaderOf, body: Uint8Array, now: number): Verdict {
    const without = this.provider.signatures.map((format) => format.header).filter((name) => !header(name));
    let refusal: Verdict | undefined;
    for (const scheme of this.#schemes) {
      if (scheme.format.isObsolete || without.includes(scheme.format.header)) continue;
      const verdict = this.#verifyWith(scheme, header, body, now);
      if ("cause" in verdict) refusal ??= verdict;
      else {
        if (without.length > 0 && !this.provider.isStandard) verdict.signed.without = without;
        return verdict;
      }
    }
    return refusal ?? { cause: whyUnsigned(this.provider, header) };
  }

  #verifyWith({ format, template, hmacs }: Scheme, header: HeaderOf, body: Uint8Array, now: number): Verdict {
    const name = format.header, value = header(name)!;
    if (format.value.includes(TOKEN)) {
      const key = this.#keys.find((_, i) => isSameSecret(value, this.#tokenOf(format, i)));
      return key ? { signed: {}, key } : { cause: `${name} does not hold the source's token` };
    }
    const read = template.read(value), { timestamp_header, id_header } = format;
    if (read.digests.length === 0 || read.timestamp === undefined && format.value.includes("{timestamp}")) {
      return { cause: `${name} does not have the form ${format.value}` };
    }
    const timestamp = read.timestamp ?? (timestamp_header && header(timestamp_header) || "");
    const id = id_header && header(id_header) || "";
    if (timestamp_header && !TIMESTAMP.test(timestamp)) {
      return { cause: `${timestamp_header} is missing, or is not a Unix time` };
    }
    if (id_header && !SIGNED_ID.test(id)) return { cause: `${id_header} is missing, or is not ASCII` };
    const key = this.#keys.find((_, i) => {
      const expected = hmacs[i]!(headOf(format, timestamp, id), body);
      return read.digests.some((digest) => isSameDigest(expected, digest));
    });
    if (key === undefined) {
      const { length } = hmacs[0]!("", body.subarray(0, 0));
      if (read.digests.every((digest) => digest.length !== length)) {
        return {
          cause: `the signature in ${name} has another length than one of ${format.algorithm ?? "sha256"}`,
        };
      }
      return {
        cause:
          `the signature does not match, so the secret is probably wrong, or a proxy changed the body. ` +
          `The secret is ${this.provider.secretHelp}`,
      };
    }
    const isInMs = timestamp.length === MS_DIGITS, age = now - Number(timestamp) * (isInMs ? 1 : SECOND_MS);
    if (format.signs?.includes("{timestamp}") && Math.abs(age) > TOLERANCE_MS) {
      const offset = `the signature is right, but its timestamp is over ${TOLERANCE_MS / SECOND_MS} s`;
      return {
        cause: age > 0
          ? `${offset} old. The request is a replay, or this server's clock is ahead`
          : `${offset} in the future. This server's clock is probably behind`,
      };
    }
    return { signed: { ...id && { id }, ...isInMs && { in_ms: true } }, key };
  }

  #tokenOf({ value }: SignatureFormat, secret: number): string {
    return value.replace(TOKEN, () => this.secrets[secret]!);
  }

  /** The signature's headers, in lower case. @param now Unix ms */
  sign({ without, id = "", in_ms }: Signed, body: Uint8Array, now: number): Record<string, string> {
    const headers: Record<string, string> = {}, timestamp = String(Math.floor(in_ms ? now : now / SECOND_MS));
    for (const { format, template, hmacs } of this.#schemes) {
      const { header, value, timestamp_header, id_header, separator } = format;
      if (without?.includes(header)) continue;
      const digestOf = (hmac: Hmac): string => hmac(headOf(format, timestamp, id), body);
      headers[header.toLowerCase()] = value.includes(TOKEN)
        ? this.#tokenOf(format, 0)
        : template.write((separator ? hmacs : hmacs.slice(0, 1)).map(digestOf), timestamp, separator);
      if (timestamp_header) headers[timestamp_header.toLowerCase()] = timestamp;
      if (id_header) headers[id_header.toLowerCase()] = id;
    }
    return headers;
  }
}

function whyUnsigned(provider: Provider, header: HeaderOf): string {
  const other = Object.values<Provider>(PROVIDERS).find((one) =>
    one !== provider && one.signatures.some((format) => header(format.header))
  );
  return `it has no ${provider.signatures[0]!.header} header. ` +
    (other
      ? `It has the signature of ${other.title}, so this source has the wrong provider, or the sender has another source's URL`
      : "The sender has no secret set, or a proxy removed the header");
}
