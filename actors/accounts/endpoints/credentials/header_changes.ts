/** Setting and removing single headers of an endpoint, while the others stay. */
import { ApiError, invalidRequest } from "../../../../lib/errors.ts";
import { isDenied } from "../../../../lib/http/denied_headers.ts";
import { checkHeaders, type EndpointHeaders, spelledName } from "../../../../lib/http/endpoint_headers.ts";
import type { Sealer } from "../../../../lib/runtime/seal.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { secretAad } from "../../../delivery/endpoints/secrets.ts";

/** Name, in any case → its new value, or null to remove it. */
export type HeaderChanges = Record<string, string | null>;

/**
 * All headers of the row after the changes. Stored ones that are no longer sent are dropped.
 * @throws ApiError 400; 503 when the stored headers cannot be decrypted
 */
export async function changedHeaders(
  sealer: Pick<Sealer, "open">,
  row: EndpointRow,
  changes: HeaderChanges,
): Promise<EndpointHeaders> {
  const changed = new Set(Object.keys(changes).map((name) => name.toLowerCase()));
  const kept = Object.entries(await storedHeaders(sealer, row))
    .filter(([name]) => !changed.has(name) && !isDenied(name))
    .map(([name, value]) => [spelledName(row, name), value]);
  const headers = Object.fromEntries([
    ...kept,
    ...Object.entries(changes).filter(([, value]) => value !== null),
  ]);
  const errors = checkHeaders(headers);
  if (errors.length > 0) throw invalidRequest(errors);
  return headers;
}

async function storedHeaders(sealer: Pick<Sealer, "open">, row: EndpointRow): Promise<EndpointHeaders> {
  if (row.headers_enc === undefined) return {};
  try {
    const json = await sealer.open(row.headers_enc, secretAad("headers_enc", row.id));
    return JSON.parse(new TextDecoder().decode(json));
  } catch {
    throw new ApiError(
      "unavailable",
      "Cannot change single headers: no master key of this service decrypts the stored ones.",
      "Restore the master key, or replace all headers.",
    );
  }
}
