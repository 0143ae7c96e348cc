/**
 * An endpoint's other names: the application's own `external_id`, and the `svix_id` of an imported one. Both share one
 * namespace per scope, kept unique by an index row that is checked in the endpoint's commit.
 *
 * An index row counts only while its endpoint is live: a store may have the row of a deleted one.
 */
import type * as z from "zod";
import { ApiError } from "../../../lib/errors.ts";
import { type EndpointId, parseId } from "../../../lib/ids.ts";
import { idText } from "../../../lib/json/id_schemas.ts";
import { invisibleProblem } from "../../../lib/json/invisible.ts";
import { type Kv, setRow } from "../../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { type Scope, scopeName } from "../../../lib/store/rows/tenants.ts";
import type { Commit } from "./settings/setting.ts";

/** An endpoint's `external_id` or `svix_id`. */
const MAX_ENDPOINT_NAME_CHARS = 256;
const NAME_FIELDS = ["external_id", "svix_id"] as const;
type NameField = (typeof NAME_FIELDS)[number];

function problemOf(name: string): string | null {
  if (name === "" || name.length > MAX_ENDPOINT_NAME_CHARS) {
    return `must be 1 to ${MAX_ENDPOINT_NAME_CHARS} characters`;
  }
  return name.isWellFormed() ? invisibleProblem(name) : "must be valid Unicode";
}

/** Any name. A `svix_id` may look like one of our ids, since an import may read another instance of this service. */
export const endpointName: z.ZodType<string, string> = idText.superRefine((name, context) => {
  const message = problemOf(name);
  if (message !== null) context.addIssue({ code: "custom", message });
}).meta({ minLength: 1, maxLength: MAX_ENDPOINT_NAME_CHARS });

export const endpointExternalId: z.ZodType<string, string> = endpointName.refine(
  (name) => parseId("endpoint", name) === null,
  "must not be an endpoint id (whk_ and a ULID)",
).meta({ minLength: 1, maxLength: MAX_ENDPOINT_NAME_CHARS });

/** The scope's live endpoint with this id, `external_id` or `svix_id`. Null when there is none, whatever the text. */
export async function findEndpoint(kv: Kv, scope: Scope, name: string): Promise<EndpointRow | null> {
  const byId = await liveEndpoint(kv, scope, parseId("endpoint", name));
  if (byId !== null || problemOf(name) !== null) return byId;
  return await liveEndpoint(kv, scope, (await kv.get(endpointKeys.endpointNamed(scope, name))).value);
}

async function liveEndpoint(kv: Kv, scope: Scope, id: EndpointId | null): Promise<EndpointRow | null> {
  if (id === null) return null;
  const { value: row } = await kv.get(endpointKeys.endpoint(id));
  const isLive = row !== null && row.deleted_at === null;
  return isLive && scopeName(scopeOfEndpoint(row)) === scopeName(scope) ? row : null;
}

const namesOf = (row: EndpointRow | undefined): string[] =>
  row === undefined || row.deleted_at !== null ? [] : NAME_FIELDS.flatMap((field) => row[field] ?? []);

/**
 * Makes the index follow the change from `old` to `row`. The commit must also check the row of `old`. Nothing is read
 * when no name is new.
 * @throws ApiError 409 `already_exists` with `details.field`
 */
export async function claimNames(
  row: EndpointRow,
  { d: { kv }, old, checks, writes }: Pick<Commit, "d" | "old" | "checks" | "writes">,
): Promise<EndpointRow> {
  const scope = scopeOfEndpoint(row), before = namesOf(old), after = namesOf(row);
  for (const name of new Set(before)) {
    if (!after.includes(name)) writes.push({ op: "delete", key: endpointKeys.endpointNamed(scope, name) });
  }
  for (const name of new Set(after)) {
    if (before.includes(name)) continue;
    const key = endpointKeys.endpointNamed(scope, name), { value, versionstamp } = await kv.get(key);
    const holder = await liveEndpoint(kv, scope, value) ??
      await liveEndpoint(kv, scope, parseId("endpoint", name));
    // The endpoint itself holds it when `old` is stale. The check of its row then fails.
    if (holder !== null && holder.id !== row.id) {
      throw nameTaken(row.external_id === name ? "external_id" : "svix_id", holder.id);
    }
    checks.push({ key, versionstamp });
    writes.push(setRow(key, row.id));
  }
  return row;
}

const nameTaken = (field: NameField, holder: EndpointId): ApiError =>
  new ApiError(
    "already_exists",
    `Cannot use this ${field}: the endpoint ${holder} already has it.`,
    `Change that endpoint, or choose another ${field}.`,
    { field, webhook_id: holder },
  );
