/** Checks an event's headers, and each older form of its data against its type's schema of that version. */
import { ApiError, type FieldError, invalidRequest } from "../../lib/errors.ts";
import { checkEventHeaders, type EventHeaders } from "../../lib/http/event_headers.ts";
import { MAX_VERSION_CHARS, versionNamed } from "../../lib/events/payload_versions.ts";
import type { JsonText } from "../../lib/json/json.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import type { NewExtras } from "../../lib/store/events/payload/extras.ts";
import type { VersionList } from "../../lib/store/events/version_list.ts";
import type { ScopeName } from "../../lib/store/rows/tenants.ts";
import { shortened } from "./custom_types.ts";
import { checkForm } from "./check_form.ts";
import type { TypeCache } from "./type_cache.ts";

/** As a producer sent them. */
export interface SentExtras {
  headers?: EventHeaders | undefined;
  versions?: ReadonlyMap<string, JsonText> | undefined;
}

/** What the checks of an event add to it. */
export interface CheckedExtras {
  extras?: NewExtras | undefined;
  /** For its sender. Absent: none. */
  warnings?: FieldError[] | undefined;
}

export interface ExtrasDeps {
  cache: TypeCache;
  versionList: VersionList;
}

/**
 * @param path prefix of the paths in errors
 * @throws ApiError 400
 */
export async function checkExtras(
  { cache, versionList }: ExtrasDeps,
  whose: ScopeName,
  { type, headers, versions }: SentExtras & { type: string },
  path: string,
  budget: Budget,
): Promise<CheckedExtras> {
  const errors = headers ? checkEventHeaders(headers) : [];
  if (errors.length > 0) throw invalidRequest(errors.map((error) => ({ ...error, path: path + error.path })));
  const forms: NewExtras["forms"] = [],
    warnings: FieldError[] = [],
    listed = versions ? await versionList.withNames([...versions.keys()]) : [];
  for (const [given, data] of versions ?? []) {
    const name = shortened(given, 2 * MAX_VERSION_CHARS), at = `${path}versions.${name}`;
    forms.push({ ...versionNamed(listed, name, at), data });
    const known = await cache.findVersion(whose, type, name, budget);
    if (known === null) continue;
    const verdict = await checkForm(known.schema, data, at, budget);
    if (verdict instanceof ApiError) throw verdict;
    if (verdict === "unchecked") {
      warnings.push({
        path: at,
        message: `is not checked, because that version's schema of ${type} takes too long`,
      });
    }
  }
  const extras = { headers, forms: forms.sort((a, b) => a.rank - b.rank) };
  return { extras, warnings: warnings.length > 0 ? warnings : undefined };
}
