/** What the `config` commands and the service exchange. A configuration is a list of entries, each in a section. */
import * as z from "zod";
import { SOURCES_TENANT } from "../../../actors/accounts/sources/default_tenant.ts";
import { MAX_CUSTOM_TYPES } from "../../../actors/event_types/custom_types.ts";
import { MAX_TYPE_NAME_CHARS } from "../../../lib/events/type_names.ts";
import { MAX_PAYLOAD_VERSIONS, versionName } from "../../../lib/events/payload_versions.ts";

/** In the order of a file, in which they are also applied: an endpoint may subscribe to a new type. */
export const SECTION_NAMES = [
  "types",
  "branding",
  "portal_options",
  "policies",
  "payload_versions",
  "endpoints",
  "sources",
] as const;
export type SectionName = typeof SECTION_NAMES[number];

export const MAX_ENTRIES_PER_REQUEST = 50;
/** More than a scope can have. */
const MAX_LISTED_ENDPOINTS = 1_000;

/** A request has at most one entry of these sections, because checking it takes DNS lookups. */
export const travelsAlone = (section: SectionName): boolean =>
  section === "endpoints" || section === "sources";

/** Which source an entry means. `stripe@acme` is the same as `stripe` with `tenant: acme`. */
export function sourceAddress(entryName: string, settings: unknown): { name: string; tenant: string } {
  const [name, ...rest] = entryName.split("@"), { tenant } = (settings ?? {}) as { tenant?: unknown };
  return {
    name: name!,
    tenant: rest.length > 0 ? rest.join("@") : typeof tenant === "string" ? tenant : SOURCES_TENANT,
  };
}

const settings = z.record(z.string(), z.unknown());

const entry = z.strictObject({
  section: z.enum(SECTION_NAMES),
  name: z.string().meta({ description: "Empty for `branding`, `portal_options` and `payload_versions`." }),
  settings: z.unknown().meta({
    description: "As in the file, with its variables replaced. Null deletes the entry. " +
      'In a diff, an endpoint\'s credential that is `{ "withheld": true }` is not compared.',
  }),
});
export type Entry = z.output<typeof entry>;

export const entriesGiven = z.strictObject({
  entries: z.array(entry).max(MAX_ENTRIES_PER_REQUEST).refine(
    (entries) => entries.filter(({ section }) => travelsAlone(section)).length <= 1,
    "must hold at most one endpoint or source",
  ),
  types: z.array(z.string().max(MAX_TYPE_NAME_CHARS)).max(MAX_CUSTOM_TYPES).default([]).meta({
    description: "The event types of the same file. An endpoint is checked as if they were registered.",
  }),
  changed_types: z.array(z.string().max(MAX_TYPE_NAME_CHARS)).max(MAX_CUSTOM_TYPES).default([]).meta({
    description:
      "Those of `types` that are new or differ. A diff leaves the filter of an endpoint with such a type to the caller.",
  }),
  payload_versions: z.array(versionName).max(MAX_PAYLOAD_VERSIONS).optional().meta({
    description: "Those of the same file. A diff checks the entries as if they were listed.",
  }),
  policy: z.unknown().optional().meta({
    description:
      "What the same file sets in the policy of a source's tenant. A diff checks its endpoints as if it were set.",
  }),
  endpoints: z.array(z.string()).max(MAX_LISTED_ENDPOINTS).default([]).meta({
    description:
      "The names in the same file's section `endpoints`. A new entry with the URL of any other is refused.",
  }),
  prune: z.boolean().optional().meta({
    description: "Delete those of a source's endpoints that its `endpoints` omits.",
  }),
});

const findings = z.array(z.object({ path: z.string(), message: z.string() }));

const fields = z.array(
  z.object({ field: z.string(), old: z.unknown().optional(), new: z.unknown().optional() }),
)
  .meta({ description: "What an update changes, masked as in the audit log. Empty for a type." });

const quota = z.object({
  subject: z.string().meta({ description: 'What is counted, such as `endpoints of the tenant "acme"`.' }),
  used: z.int(),
  limit: z.int(),
  member: z.string().meta({ description: "What the entry adds. Entries that add the same count once." }),
});
export type Quota = z.output<typeof quota>;

const result = z.object({
  action: z.enum(["create", "update", "delete", "none"]),
  fields,
  endpoints: z.array(
    z.object({ name: z.string(), action: z.enum(["create", "update", "delete", "keep"]), fields }),
  )
    .optional().meta({ description: "Those of a source that differ. `keep`: only `prune` would delete it." }),
  quotas: z.array(quota).meta({ description: "The limits that the entry shares with the file's others." }),
  errors: findings,
  warnings: findings,
  missing_permission: z.string().nullable().meta({ description: "What the key lacks to apply the entry." }),
});
export type EntryResult = z.output<typeof result>;

export const resultsShown = z.object({ results: z.array(result) });

export const configShown = z.object({
  scope: z.enum(["platform", "partner"]),
  partner_id: z.string().nullable(),
  branding: settings,
  portal_options: settings,
  payload_versions: settings.optional(),
  default_policy: settings.meta({ description: "A new tenant's policy, as far as this key may set it." }),
  endpoints: settings.meta({ description: 'By name. Each secret is `{ "withheld": true }`.' }),
  sources: settings.optional().meta({
    description: "The same for sources, without their URLs. Only for a platform key.",
  }),
});
export type ConfigShown = z.output<typeof configShown>;
