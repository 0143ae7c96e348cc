/** Settings that would lose a header or every event, or expose a credential, beside another setting. Pure. */
import { kindOf } from "../../../../lib/destinations/kinds.ts";
import { type FieldError, invalidRequest } from "../../../../lib/errors.ts";
import { legacyNames, spelledName } from "../../../../lib/http/endpoint_headers.ts";
import { isCredentialName } from "../../../../lib/http/provider_headers.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";

export function settingConflicts(row: EndpointRow): FieldError[] {
  const { title, configuration } = kindOf(row), conflicts: FieldError[] = [];
  for (const name of row.header_names ?? []) {
    const path = `headers.${spelledName(row, name)}`;
    if (legacyNames(row).includes(name)) {
      const message = "is not sent while legacy_signature sets a header of that name. Remove one of them";
      conflicts.push({ path, message });
    } else if (configuration && isCredentialName(name)) {
      const message = `is named like a credential, and everybody who reads the events from ${title} ` +
        "can see it. Remove it, or rename it if it is no secret";
      conflicts.push({ path, message });
    }
  }
  if (row.source && row.channels) {
    conflicts.push({
      path: "channels",
      message: "match nothing, because a source's events have no channels",
    });
  }
  return conflicts;
}

/** A conflict that the endpoint already had blocks no edit. @throws ApiError 400 */
export function checkConflicts(row: EndpointRow, old: EndpointRow | undefined): void {
  const idOf = ({ path, message }: FieldError): string => path.toLowerCase() + message;
  const known = new Set(old && settingConflicts(old).map(idOf));
  const added = settingConflicts(row).filter((conflict) => !known.has(idOf(conflict)));
  if (added.length > 0) throw invalidRequest(added);
}
