/** Compares a file with the service, which checks every entry in a dry run. Only a plan without faults is applied. */
import { MAX_CUSTOM_TYPES } from "../../actors/event_types/custom_types.ts";
import type { FieldError } from "../../lib/errors.ts";
import { MASK } from "../../lib/http/auth/credentials.ts";
import type { Entry, EntryResult, SectionName } from "../../routes/api/config/protocol.ts";
import type { Api } from "../api.ts";
import { Refused } from "../command.ts";
import { type BreakingChange, breakingChanges } from "../types/breaking/changes.ts";
import {
  differingFields,
  fieldsOf,
  listTypes,
  type Registered,
  type RegisteredType,
  TYPE_DEFAULTS,
} from "../types/registry.ts";
import { entriesOf, pathOf } from "./entries.ts";
import { erasedOfType, erasedSettings } from "./erased.ts";
import { FilterReview, takesChangedType } from "./filter_review.ts";
import { QuotaTotals } from "./quotas.ts";
import type { ConfigFile } from "./read_config.ts";
import { readService, sendEntries } from "./service.ts";
import { sourceFaults, unlistedSources } from "./sources.ts";
import { changedForms, removedVersions, schemaNameWarnings } from "./version_changes.ts";

/** A difference as it is printed. It holds no secret. */
export interface Change extends Pick<Entry, "section" | "name">, Pick<EntryResult, "fields"> {
  /** `keep`: only the service has the entry, and there is no `--prune`. */
  action: "create" | "update" | "delete" | "keep";
  breaking: BreakingChange[];
  /** What the service has, and would lose: `description`, `order.paid of events`. */
  erased: string[];
  /** A new endpoint gets every tenant's events, and its entry does not say so. */
  has_unnamed_scope?: true;
}

export interface Plan {
  changes: Change[];
  warnings: FieldError[];
  /** Deletions come last, so that no event falls between an endpoint and its replacement. */
  writes: Entry[];
  prunes: boolean;
  /** Each permission that the key lacks for the writes, at a section that needs it. */
  missingPermissions: FieldError[];
}

type Fields = Record<string, unknown>;

const isFilter = (path: string): boolean => /^filter\b/.test(path);

/** @throws Refused with every fault */
export async function planConfig(api: Api, file: ConfigFile, prunes: boolean): Promise<Plan> {
  const service = await readService(api);
  const seen: Registered = file.sections.includes("types")
    ? await listTypes(api, "/v1/event-types", true)
    : new Map();
  const own = new Map([...seen].filter(([, { scope }]) => scope === service.scope));
  const stored = {
    ...service,
    payload_versions: service.payload_versions ?? {},
    types: Object.fromEntries(own),
    policies: {},
    sources: {},
  };
  const declared = new Set(file.entries.map((entry) => pathOf(entry)));
  const unlisted = unlistedSources(file, service);
  const extra = file.sections.toReversed().flatMap((section) => entriesOf(section, stored[section]))
    .filter((entry) => !declared.has(pathOf(entry))).map((entry) => ({ ...entry, settings: null })).concat(
      unlisted,
    );
  file.refuse([
    ...tooManyTypes([...file.entries, ...extra]),
    ...sourceFaults(file, service, prunes ? unlisted : []),
  ]);

  const plan: Plan = {
      changes: [],
      warnings: [...file.warnings],
      writes: [],
      prunes,
      missingPermissions: [],
    },
    faults: FieldError[] = [],
    totals = new QuotaTotals(),
    lacking = new Map<string, SectionName>();
  /** The endpoints whose filter the service cannot judge, and whether that filter is new. */
  const unreviewed = new Map<Entry, boolean>(), unset = new Set(file.variables.unset.map(({ path }) => path));
  const open = file.entries.filter((entry) =>
    entry.section !== "types" || !isRegisteredAs(entry, own.get(entry.name))
  );
  for await (
    const [entry, result] of sendEntries(api, file, "diff", prunes ? [...open, ...extra] : open, prunes)
  ) {
    const { section, name } = entry, { action } = result;
    faults.push(...placed(file, entry, result.errors), ...totals.add(pathOf(entry), result.quotas));
    const isUnreviewed = result.errors.length === 0 && takesChangedType(entry, open);
    if (isUnreviewed) {
      unreviewed.set(
        entry,
        action === "create" || result.fields.some(({ field }) => isFilter(field)),
      );
    }
    const warnings = result.warnings.filter(({ path }) => !(isUnreviewed && isFilter(path)));
    plan.warnings.push(...placed(file, entry, warnings).filter(({ path }) => !unset.has(path)));
    const handlers = (result.endpoints ?? []).map((one): Change => {
      const handler = { ...entry, name: `${name}.endpoints.${one.name}` };
      return {
        section,
        name: handler.name,
        action: one.action,
        fields: maskedFields(file, handler, one),
        breaking: [],
        erased: erasedSettings(
          one.fields,
          (entry.settings as Record<string, Fields> | null)?.endpoints?.[one.name] as Fields ?? {},
        ),
      };
    });
    if (result.missing_permission) lacking.set(result.missing_permission, section);
    const details = section === "types"
      ? typeDetails(entry, seen.get(name), stored.payload_versions.versions as string[] | undefined)
      : settingDetails(file, entry, result);
    const changes = action === "none" ? handlers : [{ section, name, action, ...details }, ...handlers];
    plan.changes.push(...changes);
    if (changes.some((one) => one.action !== "keep")) plan.writes.push(entry);
  }
  file.refuse(faults);
  for (const [name, path] of lacking) {
    plan.missingPermissions.push({ path, message: `needs a key with the permission ${name}` });
  }
  const review = new FilterReview(file.entries, seen);
  file.refuse([...unreviewed].flatMap(([entry, isNew]) => isNew ? review.faults(entry) : []));
  addWarnings(plan, [...unreviewed.keys()].flatMap((entry) => review.warnings(entry)));
  addWarnings(
    plan,
    schemaNameWarnings(file.entries, stored.payload_versions.versions as string[] | undefined),
  );
  for (const { section, name } of prunes ? [] : extra) {
    plan.changes.push({ section, name, action: "keep", fields: [], breaking: [], erased: [] });
  }
  return plan;
}

function addWarnings({ warnings }: Plan, more: readonly FieldError[]): void {
  warnings.push(
    ...more.filter((one) =>
      !warnings.some(({ path, message }) => path === one.path && message === one.message)
    ),
  );
}

/**
 * Adds the warnings that the service finds only once the file's types are stored.
 * @throws Refused with how far it came
 */
export async function applyPlan(api: Api, file: ConfigFile, plan: Plan): Promise<void> {
  const { writes } = plan;
  let done = 0;
  try {
    for await (const [entry, { errors, warnings }] of sendEntries(api, file, "apply", writes, plan.prunes)) {
      const [fault] = placed(file, entry, errors);
      if (fault) {
        throw new Refused(
          "invalid_state",
          `Cannot finish: ${fault.path} ${fault.message}.`,
          "The service has changed since the check.",
        );
      }
      addWarnings(plan, placed(file, entry, warnings));
      done++;
    }
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    const progress =
      `At least ${done} of ${writes.length} changes were applied. Apply the file again for the rest.`;
    throw new Refused(error.code, error.message, `${error.fix} ${progress}`);
  }
}

/** Unchanged types are not sent to the service, so they are counted here. */
function tooManyTypes(entries: readonly Entry[]): FieldError[] {
  const count = entries.filter(({ section }) => section === "types").length;
  if (count <= MAX_CUSTOM_TYPES) return [];
  return [{
    path: "types",
    message:
      `would be ${count} with those of the service, and the limit is ${MAX_CUSTOM_TYPES}: delete some before you add others`,
  }];
}

type Details = Omit<Change, "section" | "name" | "action">;

function settingDetails(file: ConfigFile, entry: Entry, result: EntryResult): Details {
  const { section } = entry, stated = (entry.settings ?? {}) as Fields;
  // A policy keeps what it omits, and a removed version is a breaking change.
  const isWhole = section !== "policies" && section !== "payload_versions";
  const isWide = section === "endpoints" && result.action === "create";
  return {
    fields: maskedFields(file, entry, result),
    breaking: section === "payload_versions" ? removedVersions(result) : [],
    erased: isWhole ? erasedSettings(result.fields, stated) : [],
    ...isWide && stated.all_tenants !== true && { has_unnamed_scope: true },
  };
}

/** A type with an unknown field is sent to the service, which refuses it. */
const isRegisteredAs = ({ settings }: Entry, type: RegisteredType | undefined): boolean =>
  type !== undefined && differingFields(fieldsOf(type), settings as Fields).length === 0 &&
  Object.keys(settings as Fields).every((name) => Object.hasOwn(TYPE_DEFAULTS, name));

/** @param old for a partner's new type, the platform's type that it hides */
function typeDetails(
  { settings }: Entry,
  old: RegisteredType | undefined,
  versions: readonly string[] = [],
): Details {
  if (old === undefined) return { fields: [], breaking: [], erased: [] };
  if (settings === null) {
    return { fields: [], breaking: [{ field: "type", change: "is deleted", breaks: "both" }], erased: [] };
  }
  const before = fieldsOf(old), after = settings as Fields;
  return {
    fields: differingFields(before, after).map((field) =>
      /^(schemas?|example)$/.test(field)
        ? { field }
        : { field, old: before[field], new: after[field] ?? TYPE_DEFAULTS[field] }
    ),
    breaking: [
      ...breakingChanges(old.schema, after.schema ?? {}),
      ...changedForms(versions, before.schemas, after.schemas),
    ],
    erased: erasedOfType(before, after),
  };
}

/** The service masks what it knows to be secret. Any text from a variable may be secret too. */
function maskedFields(
  { variables }: ConfigFile,
  entry: Entry,
  { fields }: Pick<EntryResult, "fields">,
): Change["fields"] {
  const isSupplied = (field: string): boolean => variables.supplies(pathOf(entry, field));
  return fields.map((one) =>
    // A URL follows from the destination, if there is one.
    isSupplied(one.field) && !["number", "boolean"].includes(typeof one.new) ||
      one.field === "url" && isSupplied("destination")
      ? { field: one.field, old: one.old === null ? null : MASK, new: MASK }
      : one
  );
}

export const placed = (
  { variables }: ConfigFile,
  entry: Entry,
  findings: readonly FieldError[],
): FieldError[] =>
  findings.map(({ path, message }) => ({ path: pathOf(entry, path), message: variables.redact(message) }));
