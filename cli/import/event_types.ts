/** Imports the event types, and lets endpoints subscribe to archived ones as they do in Svix. */
import {
  MAX_CUSTOM_TYPES,
  MAX_DESCRIPTION_CHARS,
  nameProblem,
  shortened,
} from "../../actors/event_types/custom_types.ts";
import { catalogue } from "../../actors/owner_kinds.ts";
import { definitionOf, eventTypeIn } from "../../routes/svix/event_types/schemas.ts";
import { type Json, segment } from "../api.ts";
import { Refused } from "../command.ts";
import { exactCanonical } from "../files/exact_numbers.ts";
import { listTypes, type Registered, type RegisteredType } from "../types/registry.ts";
import { type ImportContext, problemOf, write } from "./context.ts";
import { differences, required } from "./fields.ts";
import { FIX_IN_SVIX } from "./findings.ts";
import type { Problem } from "./report.ts";

const TYPES = "/v1/event-types";
const MAX_NAMES_LISTED = 10;
const RENAME_FIX =
  "Use another name in Svix, in the subscriptions and in your code, then run the import again.";
const hasRefusedName = (name: string): boolean => nameProblem(name, catalogue) !== null;
const pathOf = (name: string): string => `${TYPES}/${segment(name)}`;

export class EventTypeImport {
  /** Every type that the service has after this import, and whether it is archived. */
  readonly #isArchived: Map<string, boolean>;
  readonly #restored = new Map<string, Promise<unknown>>();

  constructor(readonly ctx: ImportContext, readonly registered: Registered) {
    this.#isArchived = new Map(Array.from(registered, ([name, { archived }]) => [name, archived]));
  }

  static async open(ctx: ImportContext): Promise<EventTypeImport> {
    return new EventTypeImport(ctx, await listTypes(ctx.api, TYPES, true));
  }

  async importAll(rows: readonly Json[]): Promise<void> {
    const { report } = this.ctx;
    for (const row of rows) {
      try {
        await this.#import(row);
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
      if (!this.#restored.has(name)) {
        this.#restored.set(name, write(this.ctx, "PATCH", pathOf(name), { archived: false }));
      }
      await this.#restored.get(name);
    }
  }

  async archiveAgain(): Promise<void> {
    for (const [name, restored] of this.#restored) {
      const wasRestored = await restored.then(() => true, () => false);
      if (wasRestored) await write(this.ctx, "PATCH", pathOf(name), { archived: true });
    }
  }

  async #import(row: Json): Promise<void> {
    const { report } = this.ctx, { name } = row, here = this.registered.get(name), wanted = bodyOf(row);
    if (here === undefined) {
      this.#predictRefusal(name);
      await write(this.ctx, "PUT", pathOf(name), wanted);
      report.count("event_types", "created");
    } else {
      const patch = differences({ ...here, ...here.details }, wanted), fields = Object.keys(patch);
      if (fields.length > 0) await this.#update(name, patch, wanted);
      report.compared("event_types", { event_type: name }, fields);
      if (hasEnforcedSchema(here)) {
        report.note(
          { event_type: name },
          "Kept its schema. Unlike Svix, it refuses messages that do not match it.",
        );
      }
    }
    if (row.description?.length > MAX_DESCRIPTION_CHARS) {
      report.note({ event_type: name }, `Its description is cut to ${MAX_DESCRIPTION_CHARS} characters.`);
    }
    this.#isArchived.set(name, wanted.archived);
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

/** @throws Refused */
function bodyOf(row: Json): { archived: boolean } & Record<string, unknown> {
  const input = required(eventTypeIn, {
    ...row,
    description: shortened(String(row.description ?? ""), MAX_DESCRIPTION_CHARS),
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
