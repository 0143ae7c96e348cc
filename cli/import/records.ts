/** The service's records of what the last import has seen in Svix: one for each application, endpoint and event type. */
import type { Json } from "../api.ts";
import { exactCanonical } from "../files/exact_numbers.ts";
import { type ImportContext, write } from "./context.ts";
import type { Digests } from "./merge.ts";
import type { Subject } from "./report.ts";

const PATH = "/v1/import-records";

const nameOf = ({ endpoint, application, event_type }: Subject): string =>
  endpoint ? `endpoint:${endpoint}` : application ? `application:${application}` : `event_type:${event_type}`;

export class ImportRecords {
  readonly #digests: Map<string, Digests | null>;

  constructor(readonly ctx: ImportContext, rows: readonly Json[]) {
    this.#digests = new Map(rows.map(({ name, digests }) => [name, digests]));
  }

  static async read(ctx: ImportContext): Promise<ImportRecords> {
    return new ImportRecords(ctx, await ctx.api.list(PATH, {}, Infinity));
  }

  /** Undefined: nothing is known of its last import. */
  of(subject: Subject): Digests | undefined {
    return this.#digests.get(nameOf(subject)) ?? undefined;
  }

  /** For an object that the service lacks: true, and reported, if it was imported before and must stay deleted. */
  keepsDeleted(subject: Subject): boolean {
    const isDeleted = this.#digests.has(nameOf(subject)) && !this.isOverwritten(subject);
    if (isDeleted) this.ctx.report.kept.push({ ...subject, fields: ["deleted"] });
    return isDeleted;
  }

  /** Whether `--overwrite` names the object, or the application that it belongs to. */
  isOverwritten({ endpoint, application, event_type }: Subject): boolean {
    return this.ctx.options.overwrite.some((id) => ["all", endpoint, application, event_type].includes(id));
  }

  /** Called after the object was written. A run that stops in between leaves both sides equal, which is no conflict. */
  async save(subject: Subject, digests: Digests): Promise<void> {
    if (exactCanonical(digests) === exactCanonical(this.of(subject) ?? null)) return;
    await write(this.ctx, "PUT", PATH, { name: nameOf(subject), digests });
    this.#digests.set(nameOf(subject), digests);
  }
}

export interface RecordedContext extends ImportContext {
  records: ImportRecords;
}
