/**
 * Hides credentials in URLs and free text. Of a URL, only the host and what reads as ordinary words stay. Pure, and
 * bounded in time (L1).
 *
 *   https://ana:pw@example.com/hooks/v2/8fK2x/run?token=abc#x  →  https://***@example.com/hooks/v2/***?token=***#***
 */
import { MASK } from "../../lib/http/auth/credentials.ts";
import { isCommonWord, readsAsName } from "./path_words.ts";

/** More than the longest URL. The rest of a text is dropped. */
const MAX_TEXT_CHARS = 4_096;
const MAX_PARAMETER_CHARS = 24, MAX_SEGMENT_CHARS = 48, MAX_NAME_CHARS = 15, MAX_UNKNOWN_CHARS = 7;

const SECRET_NAME = /secret|token|passw|passphrase|pwd|credential|authorization|signature|cookie|hmac/i;
const SECRET_WORD = /^(\w*key|auth|pass|pw|sig|jwt|bearer|pin|dsn)s?$/i;
/** Whether the value under such a name is probably a credential, as under `db_pass` or `apiKey2`. */
export const isSecretName = (name: string): boolean =>
  SECRET_NAME.test(name) ||
  name.split(/[^A-Za-z]+|(?<=[a-z])(?=[A-Z])/).some((word) => SECRET_WORD.test(word));

/** `orders`, `Orders`, `v2` or `42`. Random letters soon have five consonants in a row. */
const isWord = (text: string): boolean =>
  /^([A-Za-z][a-z]{0,13}\d?|\d{0,4})$/.test(text) && !/[^aeiouy\d]{5}/i.test(text);

const wordsOf = (text: string): string[] => text.split(/[-_.]|(?<=[a-z]{3})(?=[A-Z][a-z]{3})/);

const isWords = (text: string): boolean => text.length <= MAX_PARAMETER_CHARS && wordsOf(text).every(isWord);

/** Random letters may pass `isWord`. So beside common words a segment may have only a few characters, or a name. */
function isHarmless(segment: string, freeChars: number = MAX_UNKNOWN_CHARS): boolean {
  const words = wordsOf(segment);
  if (segment.length > MAX_SEGMENT_CHARS || !words.every(isWord)) return false;
  const unknown = words.filter((word) => !isCommonWord(word) && !/^v\d$/.test(word)),
    { length } = unknown.join("-");
  return length <= freeChars ||
    length <= MAX_NAME_CHARS && unknown.length <= 2 &&
      unknown.every((word) => readsAsName(word.toLowerCase()));
}

/** Services where the whole path is the credential, however it reads. */
const SECRET_PATH_HOST =
  /(^|\.)(zapier\.com|ifttt\.com|make\.com|ntfy\.sh|smee\.io|webhook\.site|hkdk\.events)$/i;

/** Hides the segments that may be a token, and all from one that announces a token. Neighbours share one mask. */
function maskPath(path: string): string {
  const segments = path.split("/");
  const announces = (segment: string, i: number): boolean =>
    isSecretName(segment) && !(i === segments.length - 1 && /^(token|auth)$/.test(segment));
  const kept: string[] = [];
  for (const [i, segment] of segments.entries()) {
    // A token may have slashes, so a short piece after a hidden one is not harmless.
    const followsMask = kept.at(-1) === MASK, isAnnounced = announces(segment, i);
    const isShown = followsMask
      ? isHarmless(segment, 0) && (segment.length > 4 || isCommonWord(segment) || /^v\d$/.test(segment))
      : isHarmless(segment);
    if (isShown && !isAnnounced) kept.push(segment);
    else if (!followsMask) kept.push(MASK);
    if (isAnnounced) break;
  }
  return kept.join("/");
}

/** A parameter without a value may itself be the token. */
function maskParameter(parameter: string): string {
  const [name = "", value] = parameter.split("=", 2);
  return value && isWords(name) ? `${name}=${MASK}` : MASK;
}

/** Some services put the token in a subdomain: letters with digits, a UUID, or Pipedream's `eo…`. */
const TOKEN_LABEL = /^(?=.*\d)[a-z\d]{15,}$|[\da-f]{8}(-[\da-f]{4}){3}|^eo[a-z]{13}$/i;
const maskHost = (host: string): string =>
  host.split(".").map((label, i, { length }) => i < length - 2 && TOKEN_LABEL.test(label) ? MASK : label)
    .join(".");

const URL_PARTS = /^([a-z][a-z\d+.-]{0,30}:\/\/)?([^/?#]*)([^?#]*)(?:\?([^#]*))?(#.*)?$/is;
const HOST = /^([\p{L}\p{N}_.*-]+|\[[\da-f:.]+\])(:\d{1,5})?$/iu;

/** The scheme may be missing. A URL that is malformed is hidden whole. */
export function maskUrl(url: string): string {
  const [, scheme = "", authority = "", path = "", query, fragment] = URL_PARTS.exec(url)!;
  const host = authority.slice(authority.lastIndexOf("@") + 1);
  // A password may have an unescaped slash.
  if (!HOST.test(host) || !host.includes(".") && path.includes("@")) return scheme + MASK;
  return [
    scheme,
    host === authority ? "" : `${MASK}@`,
    maskHost(host),
    SECRET_PATH_HOST.test(host) ? `/${MASK}` : maskPath(path),
    query ? `?${query.split("&").map(maskParameter).join("&")}` : "",
    fragment ? `#${MASK}` : "",
  ].join("");
}

/** A scheme, `user:password@`, or a host that a path, query or fragment follows. */
const URL_START =
  /[a-z][a-z\d+.-]{0,30}(:\\?\/|%3A%2F)|(?<![\w.%@-])([\w.%@-]+:[^@:]+@|[\w.@-]{1,253}\.([a-z]{2,24}|\d{1,3})(:\d+)?[/?#].)/i;
/** This service's own credentials, and well-known ones of others. */
const KNOWN_TOKEN =
  /\b(whsec_|whsk_|pm[a-z]_|[sr]k[_-](?=live|test|proj)|xox[a-z]-|gh[a-z]_|github_pat_|glpat-|AIza|A[KS]IA|eyJ)[\w+/=.-]{12,}/g;
const BEARER = /(?<=\bBearer )\S+/gi;
const LABEL = /(?<![\w-])([\w-]+)["']?[ \t]*(?:=>?|:)\s*/g;
const VALUE = /^(?:"[^"]*"|'[^']*'|(?:(?:Basic|Bearer|Token|ApiKey) +)?\S+)/i;
/** A value that is hidden already, or the end of a permission, scope or type, such as `keys:manage`. */
const HARMLESS = /^=\*{3}|^:(read|write|manage|created?|updated?|deleted?|revoked?)\b/;

/** Hides the value in `secret_key = …`, `'token': '…'` and `Authorization: Basic …`. */
function maskLabelled(text: string): string {
  let masked = "", done = 0;
  for (const { 0: label, 1: name, index } of text.matchAll(LABEL)) {
    const start = index + label.length;
    if (index < done || !isSecretName(name!) || HARMLESS.test(text.slice(start - 1))) continue;
    masked += text.slice(done, start) + MASK;
    done = start + (VALUE.exec(text.slice(start))?.[0].length ?? 0);
  }
  return masked + text.slice(done);
}

function maskWord(word: string): string {
  const start = word.search(URL_START);
  if (start < 0) return word;
  const end = word.search(/[.,;!)>"']{0,3}$/);
  return word.slice(0, start) + maskUrl(word.slice(start, end)) + word.slice(end);
}

export function maskText(text: string): string {
  // Half of a URL could not be told from a harmless one, so the cut is between words.
  const kept = text.length <= MAX_TEXT_CHARS
    ? text
    : `${text.slice(0, text.lastIndexOf(" ", MAX_TEXT_CHARS) + 1)}…`;
  return maskLabelled(kept.replace(/\S+/g, maskWord)).replace(BEARER, MASK).replace(KNOWN_TOKEN, MASK);
}
