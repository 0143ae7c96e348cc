/** Setting and removing single headers of an endpoint, while the others stay. */
import { CONFIGURATIONS } from "../../../../lib/destinations/schemas.ts";
import { ApiError, type FieldError, invalidRequest } from "../../../../lib/errors.ts";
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

/** The part of a request that changes the headers. */
export interface HeaderPatch {
  headers?: HeaderChanges | null | undefined;
  replaces?: boolean | undefined;
}

export const valuesIn = (changes: HeaderChanges): EndpointHeaders =>
  Object.fromEntries(Object.entries(changes).filter((entry): entry is [string, string] => entry[1] !== null));

/**
 * The lower-case names of the stored headers that keep their values. One that is given as `***` does, because programs
 * send back what they read. Stored ones that are no longer sent are dropped.
 */
function keptNames(row: EndpointRow, { headers, replaces }: HeaderPatch): string[] {
  if (headers === null) return [];
  const given = new Map(Object.entries(headers ?? {}).map(([name, value]) => [name.toLowerCase(), value]));
  const keepsOthers = headers === undefined || !replaces;
  return (row.header_names ?? []).filter((name) =>
    given.has(name) ? given.get(name) === MASK : keepsOthers && isSent(row, name)
  );
}

/** An error for each stored header that a change would take along. @param move completes "when …" */
export const followingHeaders = (old: EndpointRow, patch: HeaderPatch, move: string): FieldError[] =>
  keptNames(old, patch).map((name) => ({
    path: `headers.${spelledName(old, name)}`,
    message: `must be given again, or be null, when ${move}`,
  }));

/**
 * All headers of the row after the change.
 * @throws ApiError 400; 503 when stored headers stay and cannot be decrypted
 */
export async function changedHeaders(
  sealer: Pick<Sealer, "open">,
  row: EndpointRow,
  patch: HeaderPatch,
): Promise<EndpointHeaders> {
  const kept = keptNames(row, patch), stored = kept.length > 0 ? await storedHeaders(sealer, row) : {};
  const given = Object.entries(valuesIn(patch.headers ?? {})).filter(([name]) =>
    !kept.includes(name.toLowerCase())
  );
  const headers = Object.fromEntries([
    ...kept.map((name) => [spelledName(row, name), stored[name]]),
    ...given,
  ]);
  const errors = [
    ...checkHeaders(headers, valueRuleOf(row), undefined, true),
    ...given.filter(([, value]) => value === MASK).map(([name]) => ({
      path: `headers.${name}`,
      message: `is ${MASK}, which only stands for a stored value. Give the value itself`,
    })),
  ];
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
    "Restore the master key, or give each header a new value or null.",
  );
}
