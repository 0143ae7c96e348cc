/** What the `config` commands and the service exchange. A configuration is a list of entries, each in a section. */
import * as z from "zod";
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
] as const;
export type SectionName = typeof SECTION_NAMES[number];

export const MAX_ENTRIES_PER_REQUEST = 50;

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
    (entries) => entries.filter(({ section }) => section === "endpoints").length <= 1,
    "must hold at most one endpoint",
  ),
  types: z.array(z.string().max(MAX_TYPE_NAME_CHARS)).max(MAX_CUSTOM_TYPES).default([]).meta({
    description: "The event types of the same file. An endpoint is checked as if they were registered.",
  }),
  payload_versions: z.array(versionName).max(MAX_PAYLOAD_VERSIONS).optional().meta({
    description: "Those of the same file. A diff checks the entries as if they were listed.",
  }),
});

const findings = z.array(z.object({ path: z.string(), message: z.string() }));

const result = z.object({
  action: z.enum(["create", "update", "delete", "none"]),
  fields: z.array(z.object({ field: z.string(), old: z.unknown().optional(), new: z.unknown().optional() }))
    .meta({ description: "What an update changes, masked as in the audit log. Empty for a type." }),
  errors: findings,
  warnings: findings,
  missing_permission: z.string().nullable().meta({ description: "What the key lacks to apply the entry." }),
});
export type EntryResult = z.output<typeof result>;

export const resultsShown = z.object({ results: z.array(result) });

export const configShown = z.object({
  scope: z.enum(["platform", "partner"]),
  branding: settings,
  portal_options: settings,
  payload_versions: settings.optional(),
  default_policy: settings.meta({ description: "A new tenant's policy, as far as this key may set it." }),
  endpoints: settings.meta({ description: 'By name. Each secret is `{ "withheld": true }`.' }),
});
export type ConfigShown = z.output<typeof configShown>;
