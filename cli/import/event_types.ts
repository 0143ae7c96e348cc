/** Imports the event types, and lets endpoints subscribe to archived ones as they do in Svix. */
import {
  MAX_CUSTOM_TYPES,
  MAX_DESCRIPTION_CHARS,
  nameProblem,
  shortened,
} from "../../actors/event_types/custom_types.ts";
import { catalogue } from "../../actors/owner_kinds.ts";
import { isUnset } from "../../lib/svix/unset.ts";
import { definitionOf, eventTypeIn } from "../../routes/svix/event_types/schemas.ts";
import { type Json, segment } from "../api.ts";
import { Refused } from "../command.ts";
import { exactCanonical } from "../files/exact_numbers.ts";
import { listTypes, type Registered, type RegisteredType } from "../types/registry.ts";
import { problemOf, write } from "./context.ts";
import { required } from "./fields.ts";
import { Findings, FIX_IN_SVIX } from "./findings.ts";
import { digestOf, type Digests, Merge } from "./merge.ts";
import type { RecordedContext } from "./records.ts";
import type { Problem } from "./report.ts";
import { unknownFieldsOf } from "./source/known_fields.ts";

const TYPES = "/v1/event-types";
const MAX_NAMES_LISTED = 10;
const RENAME_FIX =
  "Use another name in Svix, in the subscriptions and in your code, then run the import again.";
/** No customer has this feature flag. It hides a type whose audience in Svix cannot be copied. */
const HIDING_FLAG = "hidden-by-import";
const hasRefusedName = (name: string): boolean => nameProblem(name, catalogue) !== null;
const pathOf = (name: string): string => `${TYPES}/${segment(name)}`;

export class EventTypeImport {
  /** Every type that the service has after this import, and whether it is archived. */
  readonly #isArchived: Map<string, boolean>;
  /** Each with its record from before. */
  readonly #restored = new Map<string, Promise<Digests | undefined>>();

  constructor(readonly ctx: RecordedContext, readonly registered: Registered) {
    this.#isArchived = new Map(Array.from(registered, ([name, { archived }]) => [name, archived]));
  }

  static async open(ctx: RecordedContext): Promise<EventTypeImport> {
    return new EventTypeImport(ctx, await listTypes(ctx.api, TYPES, true));
  }

  /** @param isFirstImport Svix's values then replace those of the types that exist here */
  async importAll(rows: readonly Json[], isFirstImport: boolean): Promise<void> {
    const { report } = this.ctx;
    for (const row of rows) {
      try {
        await this.#import(row, isFirstImport);
      } catch (error) {
        report.problem({ event_type: row.name }, {
          ...problemOf(error),
          ...hasRefusedName(row.name) && { fix: RENAME_FIX },
        });
        report.count("event_types", "failed");
      }
    }
    const inSvix = new Set(rows.map(({ name }) => name));
    const kept = [...this.registered.keys()].filter((name) => !inSvix.has(name));
    if (kept.length === 0) return;
    const more = kept.length > MAX_NAMES_LISTED ? ` and ${kept.length - MAX_NAMES_LISTED} more` : "";
    report.note(
      {},
      `Kept event types that are not in Svix: ${kept.slice(0, MAX_NAMES_LISTED).join(", ")}${more}.`,
    );
  }

  /** For an endpoint that subscribes to these types. */
  subscriptionProblems(names: readonly string[]): Problem[] {
    const unknown = names.filter((name) => name !== "*" && !this.#isArchived.has(name));
    const problem = (some: string[], what: string, fix: string): Problem[] =>
      some.length === 0
        ? []
        : [{ reason: `It subscribes to event types that ${what}: ${some.join(", ")}. It keeps them.`, fix }];
    return [
      ...problem(unknown.filter(hasRefusedName), "cannot have their names here", RENAME_FIX),
      ...problem(
        unknown.filter((name) => !hasRefusedName(name)),
        "are not registered",
        "Register them in Svix or here, or remove them from the endpoint.",
      ),
    ];
  }

  /** An archived type takes no new subscription, so it is restored until `archiveAgain`, or the next import. */
  async allowSubscribing(names: readonly string[]): Promise<void> {
    for (const name of names.filter((name) => this.#isArchived.get(name))) {
      if (!this.#restored.has(name)) this.#restored.set(name, this.#restore(name));
      await this.#restored.get(name);
    }
  }

  async archiveAgain(): Promise<void> {
    for (const [name, restored] of this.#restored) {
      const record = await restored.catch(() => null);
      if (record === null) continue;
      await write(this.ctx, "PATCH", pathOf(name), { archived: true });
      if (record !== undefined) await this.ctx.records.save({ event_type: name }, record);
    }
  }

  /** The record changes first, so that the next run after an interrupted one does not take this for a change here. */
  async #restore(name: string): Promise<Digests | undefined> {
    const { records } = this.ctx, subject = { event_type: name }, record = records.of(subject);
    if (record !== undefined) await records.save(subject, { ...record, archived: digestOf(false) });
    await write(this.ctx, "PATCH", pathOf(name), { archived: false });
    return record;
  }

  async #import(row: Json, isFirstImport: boolean): Promise<void> {
    const { report, records } = this.ctx, { name } = row, subject = { event_type: name };
    const here = this.registered.get(name), found = new Findings();
    if (here === undefined && records.keepsDeleted(subject)) return report.count("event_types", "unchanged");
    const wanted = bodyOf(row, found), unknown = unknownFieldsOf("event_type", row);
    found.addUnknownFields(unknown, "The type is hidden from customers meanwhile.");
    if (row.featureFlagsQuery || !unknown.every((field) => report.accepts(field))) {
      wanted.feature_flags = [HIDING_FLAG];
    }
    const values: Json = here ? { ...here, ...here.details } : {};
    const merge = here === undefined ? Merge.ofNew() : new Merge({
      last: records.of(subject),
      isUntouched: isFirstImport || isBare(here),
      overwrites: records.isOverwritten(subject),
    });
    const patch = merge.changes(values, wanted), merged = { ...values, ...patch };
    if (here === undefined) {
      this.#predictRefusal(name);
      await write(this.ctx, "PUT", pathOf(name), wanted);
      report.count("event_types", "created");
    } else {
      const fields = Object.keys(patch);
      if (fields.length > 0) await this.#update(name, patch, wanted);
      report.compared("event_types", subject, fields);
      if (hasEnforcedSchema(here)) {
        found.notes.push("Kept its schema. Unlike Svix, it refuses messages that do not match it.");
      }
    }
    if (row.featureFlagsQuery && merged.feature_flags.includes(HIDING_FLAG)) {
      found.losses.push(["featureFlagsQuery", {
        reason:
          `It is hidden from all customers, because its featureFlagsQuery is not supported: ${row.featureFlagsQuery}.`,
        fix: `List the flags that show it: PATCH ${pathOf(name)} with {"feature_flags":["FLAG"]}.`,
      }]);
    }
    this.#isArchived.set(name, merged.archived);
    merge.addTo(report, subject);
    found.addTo(report, subject);
    await records.save(subject, merge.digests);
  }

  async #update(name: string, patch: object, wanted: object): Promise<void> {
    try {
      await write(this.ctx, "PATCH", pathOf(name), patch);
    } catch (error) {
      // A partner's key also lists the platform's types. It gets one of its own.
      if (!(error instanceof Refused) || error.code !== "event_type_not_found") throw error;
      await write(this.ctx, "PUT", pathOf(name), wanted);
    }
  }

  /** @throws Refused in a dry run, where the service is not asked */
  #predictRefusal(name: string): void {
    if (!this.ctx.options.dryRun) return;
    const problem = nameProblem(name, catalogue), isFull = this.#isArchived.size >= MAX_CUSTOM_TYPES;
    const cause = problem ? `its name ${problem}` : isFull && `at most ${MAX_CUSTOM_TYPES} can be registered`;
    if (cause) throw new Refused("invalid_request", `Cannot import the event type: ${cause}.`, FIX_IN_SVIX);
  }
}

const hasEnforcedSchema = ({ schema }: RegisteredType): boolean => exactCanonical(schema ?? {}) !== "{}";

/** Such as a type that a message has registered. Svix's values erase nothing of it. */
const isBare = ({ description, archived, details }: RegisteredType): boolean =>
  [description, archived, ...Object.values(details)].every(isUnset);

/** @throws Refused */
function bodyOf(row: Json, found: Findings): Record<string, unknown> {
  const text = String(row.description ?? "");
  if (text.length > MAX_DESCRIPTION_CHARS) found.addCutText("description", MAX_DESCRIPTION_CHARS);
  if (!isUnset(row.descriptionTranslations)) {
    found.losses.push(["descriptionTranslations", {
      reason: "The translations of its description are not copied.",
      fix: "Here a type has one description.",
    }]);
  }
  const input = required(eventTypeIn, {
    name: row.name,
    description: shortened(text, MAX_DESCRIPTION_CHARS),
    archived: row.archived,
    deprecated: row.deprecated,
    schemas: row.schemas,
    groupName: row.groupName,
    featureFlag: row.featureFlag,
    featureFlags: isUnset(row.featureFlags) ? null : row.featureFlags,
  }, "event type");
  const { description, archived, deprecated, group, feature_flags } = definitionOf(
    row.name,
    input,
    undefined,
  );
  return {
    description,
    archived: archived ?? false,
    deprecated: deprecated ?? false,
    group: group ?? null,
    feature_flags: feature_flags ?? [],
    schemas: row.schemas ?? null,
  };
}
