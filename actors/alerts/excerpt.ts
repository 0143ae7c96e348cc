/** The part of a receiver's response that an e-mail quotes. Error pages often repeat the URL, which may be a secret. Pure. */
import { MASK } from "../../lib/http/auth/credentials.ts";
import { capUtf8 } from "../../lib/text/text.ts";

const ALERT_EXCERPT_BYTES = 500;
/** A shorter query value is masked only behind its name. */
const SECRET_VALUE_CHARS = 6;
/** A path segment this long, or half as long with a digit, may be a token. */
const SECRET_SEGMENT_CHARS = 16;
const MAX_LINES = 12;

/** @param body as it is stored, with the request's header values masked already */
export function excerptOf(body: string, urls: readonly string[]): string {
  let text = body;
  for (const secret of urls.flatMap(secretsOf).sort((a, b) => b.length - a.length)) {
    text = text.replaceAll(secret, MASK);
  }
  text = text.replace(/whsec_[\w+/=-]+/g, MASK)
    .replace(/(:\/\/)[^\s/@]+@/g, `$1${MASK}@`)
    .replace(/([?&](?:amp;)?[\w.%-]{1,64}=)[^\s&"'<]+/g, `$1${MASK}`);
  const { text: capped } = capUtf8(text.split("\n", MAX_LINES).join("\n"), ALERT_EXCERPT_BYTES);
  return capped.length < text.length ? `${capped} …` : capped;
}

function secretsOf(text: string): string[] {
  if (!URL.canParse(text)) return [];
  const { pathname, search, searchParams } = new URL(text);
  const segments = pathname.split("/").filter((one) =>
    one.length >= SECRET_SEGMENT_CHARS / (/\d/.test(one) ? 2 : 1)
  );
  const written = search.slice(1).split("&").map((pair) => pair.slice(pair.indexOf("=") + 1));
  const values = [...written, ...searchParams.values()].filter((one) => one.length >= SECRET_VALUE_CHARS);
  return [
    ...segments,
    ...values.flatMap((one) => [one, encodeURIComponent(one), one.replaceAll("/", "\\/")]),
  ];
}
