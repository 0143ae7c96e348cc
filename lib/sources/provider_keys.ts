/** Verifies a provider's request with a source's secrets, and signs it again in the same formats. Pure. */
import { isField, type Provider, signsUrl } from "./provider.ts";
import { PROVIDERS } from "./providers.ts";
import { isToken } from "./secrets.ts";
import {
  type HeaderOf,
  type Received,
  SignatureScheme,
  type Signed,
  type Verdict,
} from "./signature_scheme.ts";

/** Whether verifying needs `Received.document`. */
export const readsFields = ({ signatures }: Provider): boolean =>
  signatures.some(({ header, sentAt }) => isField(header) || sentAt);

export class ProviderKeys {
  /** The provider's formats, for each combination of variant and key form that has been needed. */
  readonly #schemes: SignatureScheme[][] = [];

  /** @param secrets at least one */
  constructor(readonly provider: Provider, readonly secrets: readonly string[]) {}

  #schemesOf({ variant, second_form }: Signed): SignatureScheme[] {
    return this.#schemes[(variant ? 2 : 0) + (second_form ? 1 : 0)] ??= this.provider.signatures.map(
      (format) => {
        const { keyForms = ["text"] } = format, used = variant ? { ...format, ...format.variant } : format;
        return new SignatureScheme(used, this.secrets, second_form ? keyForms.slice(-1) : keyForms);
      },
    );
  }

  /** @param now Unix ms */
  verify(
    header: HeaderOf,
    body: Uint8Array,
    now: number,
    more?: Pick<Received, "urls" | "document">,
  ): Verdict {
    const { provider } = this, { variant, signatures } = provider, request = { header, body, ...more };
    const how: Signed = variant?.pattern.test(header(variant.header) ?? "") ? { variant: true } : {};
    const verdict = this.#verifyAs(how, request, now);
    if (!("cause" in verdict) || !verdict.isMismatch) return verdict;
    const hasSecondForm = signatures.some(({ keyForms }) => keyForms?.[1]);
    const second = hasSecondForm ? this.#verifyAs({ ...how, second_form: true }, request, now) : verdict;
    if (!("cause" in second) || !second.isMismatch) return second;
    const wrong = signsUrl(provider) ? "the secret or PM_PUBLIC_URL" : "the secret";
    return {
      cause: `${second.cause}, so ${wrong} is probably wrong, or a proxy changed the body. ` +
        `The secret is ${provider.secretHelp}`,
      isMismatch: true,
    };
  }

  #verifyAs(how: Signed, request: Received, now: number): Verdict {
    const schemes = this.#schemesOf(how), present = schemes.filter((one) => one.isIn(request));
    let refusal: Verdict | undefined;
    for (const scheme of present) {
      if (scheme.format.isObsolete || !scheme.hasSecret) continue;
      const verdict = scheme.verify(request, now);
      if ("cause" in verdict) {
        refusal ??= verdict;
        if (scheme.format.isDecisive) break;
        continue;
      }
      Object.assign(verdict.signed, how);
      // One secret must not obtain a signature with another, so a further format has to pass by itself.
      const passes = (other: SignatureScheme): boolean =>
        other === scheme || this.provider.signsAll ||
        present.includes(other) &&
          (other.format.isObsolete || other.hasSecret && "signed" in other.verify(request, now));
      const without = schemes.filter((other) => !passes(other)).map(({ format }) => format.header);
      if (without.length > 0) verdict.signed.without = without;
      return verdict;
    }
    const unusable = present.find(({ hasSecret }) => !hasSecret)?.format.header;
    return refusal ?? {
      cause: unusable
        ? `no secret of the source fits ${unusable}. The secret is ${this.provider.secretHelp}`
        : whyUnsigned(this.provider, request.header),
    };
  }

  /** The signature's headers, in lower case. @param now Unix ms @param url to which the request goes */
  sign(signed: Signed, body: Uint8Array, now: number, url: string = ""): Record<string, string> {
    const headers: Record<string, string> = {};
    for (const scheme of this.#schemesOf(signed)) {
      if (!signed.without?.includes(scheme.format.header)) {
        Object.assign(headers, scheme.sign(signed, { body, url }, now));
      }
    }
    return headers;
  }
}

function whyUnsigned(provider: Provider, header: HeaderOf): string {
  const own = provider.signatures.map((format) => format.header);
  const others = Object.values<Provider>(PROVIDERS).filter(({ signatures }) =>
    // Anybody may send Authorization, so a token names no provider.
    signatures.some((format) =>
      !isField(format.header) && !isToken(format) && !format.isObsolete && !own.includes(format.header) &&
      header(format.header)
    )
  );
  const first = own[0]!;
  return (isField(first) ? "its body is no JSON or form with a signature. " : `it has no ${first} header. `) +
    (others.length > 0
      ? `It has the signature of ${
        others[0]!.title
      }, so this source has the wrong provider, or the sender has another source's URL`
      : "The sender has no secret set, or a proxy removed the header");
}
