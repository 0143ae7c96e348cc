/** Keeps the secret part of a chat's URL out of an exchange. Error pages and redirects often repeat it. Pure. */
import { maskedUrl, secretsOfUrl } from "../../../lib/destinations/chat/masking.ts";
import { type Kept, without } from "./exchange.ts";

export function withMaskedUrl(kept: Kept, integration?: string): Kept {
  const target = { url: kept.url, integration }, url = maskedUrl(target);
  if (url === kept.url) return kept;
  const secrets = secretsOfUrl(target);
  const answer = kept.answer && {
    ...kept.answer,
    headers: Object.fromEntries(
      Object.entries(kept.answer.headers).map(([name, value]) => [name, without(secrets, value)]),
    ),
    body: without(secrets, kept.answer.body),
  };
  return { ...kept, url, answer };
}
