/**
 * A chat's URL is a credential, so from store version 8 its endpoint is stored as:
 *
 *   { url: "https://hooks.slack.com/services/T01/B02/***", url_enc: "pm1.…", url_traits: { service: "slack", … } }
 *
 * Most readers need only the masked URL. A delivery gets the whole one with the endpoint's other secrets.
 */
import { maskedUrl } from "../../../../lib/destinations/chat/masking.ts";
import { serviceOf, serviceOfUrl, traitsOfUrl } from "../../../../lib/destinations/chat/services.ts";
import { type Sealer, SealError } from "../../../../lib/runtime/seal.ts";
import { type EndpointRow, withUrlAs } from "../../../../lib/store/rows/endpoints.ts";
import { secretAad } from "../../../delivery/endpoints/secrets.ts";

export interface UrlSealDeps {
  sealer: Pick<Sealer, "seal" | "open">;
}

/** The row as it is stored. A row that needs no change is returned itself. */
export async function withSealedUrl(d: UrlSealDeps, row: EndpointRow): Promise<EndpointRow> {
  const masked = maskedUrl(row);
  if (row.url_enc !== undefined) return masked === row.url ? row : withUrlAs(row, masked);
  if (serviceOf(row) === null) {
    // An older release may have left a copy of the chat's URL that the endpoint had before.
    return [row.platform_url, row.throttle?.url].some((url) => url && serviceOfUrl(url))
      ? withUrlAs(row, row.url)
      : row;
  }
  const url_enc = await d.sealer.seal(new TextEncoder().encode(row.url), secretAad("url_enc", row.id));
  return { ...withUrlAs(row, masked), url_enc, url_traits: traitsOfUrl(row.url) };
}

/** The row with its whole URL. One whose master key is lost stays masked, so that it can be given its URL again. */
export async function withWholeUrl({ sealer }: UrlSealDeps, row: EndpointRow): Promise<EndpointRow> {
  if (row.url_enc === undefined) return row;
  try {
    return withUrlAs(
      row,
      new TextDecoder().decode(await sealer.open(row.url_enc, secretAad("url_enc", row.id))),
    );
  } catch (error) {
    if (error instanceof SealError) return row;
    throw error;
  }
}
