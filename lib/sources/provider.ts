/** What a row of `providers.ts` says about a provider: its signatures, ids, headers, and the responses that it reads. */

/** A header by its name, a field of the body by its path (`.items.0.id`), or a query parameter (`?hub.mode`). */
export type Place = string;

/** How a secret's text becomes a key. */
export type KeyForm = "text" | "base64" | "hex";

export interface SignatureFormat {
  /** A header, or the path of a field. A signature in a field is forwarded as it came, as a part of the body. */
  header: Place;
  /** A template of `legacy_signing.ts`. A token has `{secret}` instead, or `{login}` for the base64 of `user:password`. */
  value: string;
  /** A template of `signed_text.ts`. Default: `{body}`. */
  signs?: string;
  /** Default: `sha256`. With `ecdsa`, the secret is a public key, and the signature is forwarded as it came. */
  algorithm?: string;
  /** The signature is a plain hash of a text that contains the secret, and no HMAC. */
  isPlainHash?: true;
  /** Alternatives, of which the one that verified a request also signs it. Default: `text`. */
  keyForms?: readonly KeyForm[];
  /** Only a secret that matches verifies and signs in this format. */
  secretPattern?: RegExp;
  timestamp_header?: string | null;
  /** Where a provider has two kinds of secrets, the first that matches signs. If none matches, the first of all does. */
  preferredSecret?: RegExp;
  /** The timestamp is in ISO 8601, and no Unix time. */
  isIsoTime?: true;
  /** The field that says when the body was sent, in Unix ms. We check that time, but cannot renew it. */
  sentAt?: Place;
  /**
   * How old the signed time may be, where a retry may keep the time of the first attempt. It covers the provider's whole
   * retry schedule. Default: `TOLERANCE_MS`.
   */
  maxAgeMs?: number;
  id_header?: string;
  /** The path of a list whose items each have a signature. The other paths begin at the item. */
  each?: Place;
  /** Stands between the signatures of several secrets. Absent: only the first secret signs. */
  separator?: string;
  /** Older handlers check this signature, so it is sent. It proves nothing on the way in. */
  isObsolete?: true;
  /** A request that fails this signature is refused, even if it passes another. */
  isDecisive?: true;
  /** Replaces fields of this format for the requests that `Provider.variant` picks. */
  variant?: Partial<SignatureFormat>;
}

/** A response with the status 200. Its default content type is plain text. */
export interface Reply {
  text: string;
  headers?: Record<string, string>;
}

/** A request that checks the URL, and is no event. */
export interface Handshake {
  /** Default: POST. */
  method?: "GET";
  /** The value in each place. True stands for any value, and false for none. */
  when: Record<Place, string | boolean>;
  /** The request needs no signature, so its response must not depend on a secret. */
  isUnsigned?: true;
  /** This place must hold the source's handshake token or one of its secrets. */
  token?: Place;
  /** This place holds a secret that the provider has chosen. A person reads it, and sets it as the source's. */
  offer?: Place;
  /**
   * Default: an empty response.
   * @param at reads a place of `when` @param key the one that verified the request
   */
  reply?(at: (place: Place) => string, key: Uint8Array): Reply;
}

export interface Provider {
  title: string;
  /** The store version from which every running release knows this provider. Absent: the previous release does. */
  since?: number;
  /** A request needs one of these, and is forwarded with those that it passed. */
  signatures: readonly SignatureFormat[];
  /** Picks the requests whose signatures have the `variant` of their format. */
  variant?: { header: string; pattern: RegExp };
  /** Alternatives. The first that has a value in each of its places counts, with those values joined. */
  id: readonly Place[][];
  /** Different events may have the same id in their body, so it counts only together with the rest of the body. */
  reusesIds?: true;
  /**
   * Fields that each make a body unique, such as a time in ms or a message's id. Requests with the same such body are one delivery, whatever their
   * unsigned headers say.
   */
  uniqueBy?: readonly Place[];
  /** Tells apart deliveries that have the same body and the same `id`. It must be one of `headers`. */
  deliveryHeader?: string;
  /** Alternatives. The first whose first place has a value counts, with the values of its other places appended. */
  type: readonly Place[][];
  /** The headers that are stored with an event and forwarded. A name that ends with `*` is a prefix. */
  headers: readonly string[];
  /** The exceptions to `headers`, which no source can name either. */
  withheld?: readonly string[];
  /** Completes "The secret is …". */
  secretHelp: string;
  secretPattern?: RegExp;
  /** The response to an accepted request. Default: JSON with the event's id. */
  acknowledgement?: Reply;
  handshakes?: readonly Handshake[];
  /** Its handlers verify the URL at which they are called, so that one is signed: a bare host gets its slash. */
  signsSentUrl?: true;
  /** Matches what its retries change in the body. */
  changedByRetry?: RegExp;
  /** Every format is forwarded, whichever of them the request had. */
  signsAll?: true;
  /** It sends each request once, so a refusal loses the event. */
  neverRetries?: true;
  /** The exception to `neverRetries`. Completes "It retries only …". */
  retriesOnly?: string;
  /** What a person does at the provider about refused requests, once their cause is corrected. Whole sentences. */
  recovery: string;
}

export const isField = (place: Place): boolean => place.startsWith(".");

/** The headers that a signature sets, as the provider spells them. */
export const signatureHeadersOf = ({ signatures }: Provider): string[] =>
  signatures.flatMap(({ header, timestamp_header, id_header }) =>
    [isField(header) ? [] : header, timestamp_header ?? [], id_header ?? []].flat()
  );

/** Whether the provider's signature covers the URL to which it sends. */
export const signsUrl = ({ signatures }: Provider): boolean =>
  signatures.some(({ signs }) => signs?.includes("url}"));

/** Whether the provider has a signature that we cannot make anew. */
export const keepsSignature = ({ signatures }: Provider): boolean =>
  signatures.some(({ header, algorithm }) => isField(header) || algorithm === "ecdsa");
