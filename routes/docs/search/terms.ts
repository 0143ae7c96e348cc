/**
 * Turns text into search terms: stems of words, without stop words. An identifier gives its parts, and also one term
 * for the whole, so that it is found with any separator or none.
 *
 *   "the Retry-After header"    parts: retri, after, header    wholes: retryaft
 */
import { stemmer } from "stemmer";
import { fold } from "../../../lib/search/fold.ts";

const WORD = /[\p{L}\p{N}]+(?:[_.-][\p{L}\p{N}]+)*/gu;
const SEPARATOR = /[_.-]/g;
/** Anything longer is a key or a hash, and is not stemmed or indexed (L1). */
const MAX_WORD_CHARS = 64;

const STOP_WORDS: ReadonlySet<string> = new Set(
  ("a an and are as at be been by can do does for from has have how i if in into is it its me my of on or our s " +
    "should t that the their there these this to was we what when where which who why will with you your")
    .split(" "),
);

/** Words that people use for the same thing. A word may be in several lines. */
const SYNONYMS: readonly string[] = [
  "verify verification",
  "retry backoff",
  "resend redeliver replay",
  "delete remove erase purge",
  "modify change transform rewrite",
  "create add register",
  "send publish emit",
  "rotate roll",
  "setting configuration config env",
  "tenant customer",
  "endpoint destination",
  "payload body",
  "duplicate deduplicate dedupe idempotency",
  "allowlist whitelist firewall",
  "static fixed",
  "rate throttle",
  "limit maximum quota",
  "order fifo sequence",
  "alert notification",
  "console dashboard ui",
  "sdk library client",
  "migrate import",
  "local localhost",
  "auth authentication",
  "cli command",
  "kubernetes k8s helm",
  "postgres postgresql",
  "tls ssl",
  "mtls mutual",
  "start quickstart tutorial",
  "opentelemetry otel",
  "batch bulk",
  "color colour",
  "catalog catalogue",
];

export interface Terms {
  /** In the order of the text. */
  parts: string[];
  wholes: string[];
}

export function termsOf(text: string): Terms {
  const terms: Terms = { parts: [], wholes: [] };
  for (const [word] of text.toLowerCase().matchAll(WORD)) {
    if (word.length > MAX_WORD_CHARS) continue;
    const parts = fold(word).split(SEPARATOR);
    if (parts.length > 1) terms.wholes.push(stemmer(parts.join("")));
    for (const part of parts) if (!STOP_WORDS.has(part)) terms.parts.push(stemmer(part));
  }
  return terms;
}

const SYNONYM_TERMS = SYNONYMS.map((line) => termsOf(line).parts);

export const synonymsOf = (term: string): string[] =>
  SYNONYM_TERMS.filter((terms) => terms.includes(term)).flat().filter((other) => other !== term);
