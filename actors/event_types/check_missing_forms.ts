/**
 * Finds the forms that an event lacks: a version has none, and the next later form fails that version's schema. Versions
 * without an endpoint are checked too, because a resend or a new endpoint may come later. Only the events of types with `schemas` come here, and in the usual case all that it needs is cached.
 */
import { ApiError, type FieldError } from "../../lib/errors.ts";
import { type MatchEndpoint, type MatchEvent, mismatch } from "../../lib/events/match.ts";
import { appliesToRank, type MissingForm, missingFormFaults } from "../../lib/events/missing_forms.ts";
import { type PayloadVersion, type Pinned, rankAt } from "../../lib/events/payload_versions.ts";
import { rawJsonOf } from "../../lib/events/raw_json.ts";
import type { TenantId } from "../../lib/ids.ts";
import { plainOf } from "../../lib/json/json.ts";
import { type Budget, untimed } from "../../lib/runtime/budget.ts";
import type { NewExtras } from "../../lib/store/events/payload/extras.ts";
import { type ScopeName, scopeNamed, type TenantRow } from "../../lib/store/rows/tenants.ts";
import type { CheckedExtras, ExtrasDeps } from "./check_extras.ts";
import { checkForm } from "./check_form.ts";
import { shortened } from "./custom_types.ts";
import { maskedPath } from "./masked_path.ts";

/** What the check needs of the endpoint directory. */
export interface Receivers {
  readonly generation: number;
  candidates(
    event: Pick<MatchEvent, "tenant" | "partner">,
  ): Promise<readonly { row: MatchEndpoint & Pinned }[]>;
}

export interface AudienceDeps {
  directory(): Receivers;
  tenantOf(tenant: TenantId): Promise<Pick<TenantRow, "partner_id">>;
}

/** An event whose `data` and `versions` have passed their own checks. */
export interface FormedEvent extends CheckedExtras {
  type: string;
  data: unknown;
  channels?: readonly string[] | null | undefined;
  raw_type?: string | undefined;
}

type Gap = Omit<MissingForm, "error" | "unused">;
type Deps = ExtrasDeps & { audience: AudienceDeps };

const MAX_ERROR_CHARS = 200;
const NOT_KNOWN_TO_FIT = {
  unchecked: "its check takes too long",
  unusable: "that schema is invalid, so no form can be checked",
};

/**
 * @param described the names in the type's `schemas`
 * @returns the event's extras and warnings, with what it lacks
 */
export async function checkMissingForms(
  d: Deps,
  whose: ScopeName,
  event: FormedEvent,
  { described, path, budget }: { described: readonly string[]; path: string; budget: Budget },
): Promise<CheckedExtras> {
  const { type, extras } = event, directory = d.audience.directory(), forms = extras?.forms ?? [];
  const list = await d.versionList.inGeneration(directory.generation);
  const gaps = gapsOf(list.versions, described, forms), warnings = [...event.warnings ?? []];
  const needed = new Set(await withEndpoints(d.audience, whose, event, gaps)), missing: MissingForm[] = [];
  // The needed ones get the budget first.
  for (const gap of needed.union(new Set(gaps))) {
    const verdict = await checkSubstitute(d, whose, event, gap, budget), isNeeded = needed.has(gap);
    if (verdict === "valid") continue;
    // A form that is not known to fit is not sent either.
    const error = verdict instanceof ApiError ? summaryOf(verdict) : NOT_KNOWN_TO_FIT[verdict];
    missing.push({ ...gap, error, ...!isNeeded && { unused: true } });
  }
  warnings.push(...missingFormFaults(type, missing, path));
  return {
    extras: missing.length === 0 ? extras : { headers: extras?.headers, forms, missing },
    warnings: warnings.length > 0 ? warnings : undefined,
  };
}

/** The versions that have a schema and no form. An endpoint has the schema of its version, else of the next later one. */
function gapsOf(
  listed: readonly PayloadVersion[],
  described: readonly string[],
  forms: NewExtras["forms"],
): Gap[] {
  const gaps: Gap[] = [];
  let after = -1;
  for (const { name, rank } of listed) {
    const hasForm = forms.some((form) => form.rank === rank);
    if (!hasForm && !described.includes(name)) continue;
    if (!hasForm) gaps.push({ version: name, after, rank });
    after = rank;
  }
  return gaps;
}

/** Filters do not count, because they cannot judge a form that is missing. */
async function withEndpoints(
  { directory, tenantOf }: AudienceDeps,
  whose: ScopeName,
  { type, channels }: FormedEvent,
  gaps: Gap[],
): Promise<Gap[]> {
  if (gaps.length === 0) return gaps;
  const scope = scopeNamed(whose), tenant = scope.level === "tenant" ? scope.tenant : null;
  const partner = scope.level === "partner" ? scope.partner : tenant && (await tenantOf(tenant)).partner_id;
  const event = {
    type,
    tenant,
    partner,
    identity: null,
    about: null,
    kind: "custom",
    channels: channels ?? undefined,
  } as const;
  const ranks = new Set<number>();
  for (const { row } of await directory().candidates(event)) {
    if (mismatch(event, row) === null) ranks.add(rankAt(row));
  }
  return gaps.filter((gap) => ranks.values().some((rank) => appliesToRank(gap, rank)));
}

/** Checks the form that stands in for the missing one. */
async function checkSubstitute(
  { cache }: Deps,
  whose: ScopeName,
  { type, data, raw_type, extras }: FormedEvent,
  gap: Gap,
  budget: Budget,
): Promise<Awaited<ReturnType<typeof checkForm>> | "unusable"> {
  const known = await cache.findVersion(whose, type, gap.version, budget).catch((error: unknown) => {
    // The schema is older than the list, and invalid.
    if (error instanceof ApiError && !error.retryable) return "unusable" as const;
    throw error;
  });
  if (known === "unusable") return known;
  if (known === null) return "valid"; // The type has just been deleted, and its schemas with it.
  const form = extras?.forms.find(({ rank }) => rank > gap.rank);
  if (form !== undefined) return await checkForm(known.schema, form.data, `versions.${form.name}`, budget);
  const verdict = await checkForm(known.schema, data, "data", budget);
  // The schema of a raw payload may describe its text, or the JSON in that text.
  const json = verdict instanceof ApiError && await rawJsonOf(plainOf(data), raw_type, untimed(budget).run);
  return json ? await checkForm(known.schema, json, "data", budget) : verdict;
}

function summaryOf(error: ApiError): string {
  const first = (error.details!.errors as FieldError[])[0]!;
  return shortened(`${maskedPath(first, error.declaredNames)} ${first.message}`, MAX_ERROR_CHARS);
}
