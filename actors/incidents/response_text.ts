/** Extracts the message from a receiver's response. Pure. */

/**
 * What a response body says to a person: the message of a JSON error, or the text of a page.
 *
 *   {"error":"Internal Server Error","message":"relation \"events\" does not exist"}   relation "events" does not exist
 *   <html><h1>502 Bad Gateway</h1></html>                                              502 Bad Gateway
 */
export function wordsOf(body: string): string {
  const text = messageIn(body) ?? body.replace(/<(style|script|title)\b.*?<\/\1>|<[^<>]*>/gis, " ");
  return text.replace(/\s+/g, " ").trim().slice(0, MAX_WORDS);
}
const MAX_WORDS = 300;
/** The plainest first. */
const MESSAGES = ["message", "detail", "error_description", "error", "title"] as const;

function messageIn(body: string): string | null {
  let found: unknown;
  try {
    found = JSON.parse(body);
  } catch {
    return null; // no JSON, or cut off
  }
  for (let depth = 0; depth < 3 && typeof found === "object" && found !== null; depth++) {
    const fields = found as Record<string, unknown>;
    const name = MESSAGES.find((name) => Object.hasOwn(fields, name) && fields[name]);
    if (name === undefined) return null;
    found = fields[name];
  }
  return typeof found === "string" ? found : null;
}
