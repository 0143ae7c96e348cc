/** Setting and removing single headers of an endpoint, while the others stay. */
import { CONFIGURATIONS } from "../../../../lib/destinations/schemas.ts";
import { ApiError, invalidRequest } from "../../../../lib/errors.ts";
import { MASK } from "../../../../lib/http/auth/credentials.ts";
import {
  checkHeaders,
  type EndpointHeaders,
  isSent,
  spelledName,
  type ValueRule,
} from "../../../../lib/http/endpoint_headers.ts";
import type { Sealer } from "../../../../lib/runtime/seal.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { secretAad } from "../../../delivery/endpoints/secrets.ts";

/** Name, in any case → its new value, or null to remove it. */
export type HeaderChanges = Record<string, string | null>;

/** Undefined: the rule for HTTP headers. */
export const valueRuleOf = (
  { destination }: { destination?: { kind: string } | null },
): ValueRule | undefined => CONFIGURATIONS.get(destination?.kind ?? "")?.attributes.values;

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
    .filter(([name]) => !changed.has(name) && isSent(row, name))
    .map(([name, value]) => [spelledName(row, name), value]);
  const headers = Object.fromEntries([
    ...kept,
    ...Object.entries(changes).filter(([, value]) => value !== null),
  ]);
  return await unmaskedHeaders(sealer, row, checked(row, headers));
}

/**
 * A stored header that is given as `***` keeps its value, because programs send back what they read. They read its name
 * in lower case, so that keeps the spelling too.
 * @throws ApiError 400, 503
 */
export async function unmaskedHeaders(
  sealer: Pick<Sealer, "open">,
  row: EndpointRow,
  given: EndpointHeaders,
): Promise<EndpointHeaders> {
  const isKept = (name: string): boolean =>
    given[name] === MASK && (row.header_names ?? []).includes(name.toLowerCase());
  if (!Object.keys(given).some(isKept)) return given;
  const stored = await storedHeaders(sealer, row);
  const entries = Object.entries(given).map(([name, value]) =>
    isKept(name) ? [spelledName(row, name), stored[name.toLowerCase()]] : [name, value]
  );
  return checked(row, Object.fromEntries(entries));
}

function checked(row: EndpointRow, headers: EndpointHeaders): EndpointHeaders {
  const errors = checkHeaders(headers, valueRuleOf(row), undefined, true);
  if (errors.length > 0) throw invalidRequest(errors);
  return headers;
}

/** By lower-case name. Null: no master key decrypts them. */
export async function openHeaders(
  sealer: Pick<Sealer, "open">,
  row: EndpointRow,
): Promise<EndpointHeaders | null> {
  if (row.headers_enc === undefined) return {};
  try {
    const json = await sealer.open(row.headers_enc, secretAad("headers_enc", row.id));
    return JSON.parse(new TextDecoder().decode(json));
  } catch {
    return null;
  }
}

async function storedHeaders(sealer: Pick<Sealer, "open">, row: EndpointRow): Promise<EndpointHeaders> {
  const headers = await openHeaders(sealer, row);
  if (headers !== null) return headers;
  throw new ApiError(
    "unavailable",
    "Cannot change single headers: no master key of this service decrypts the stored ones.",
    "Restore the master key, or replace all headers.",
  );
}
