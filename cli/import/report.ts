/** What an import did, could not do, and wants its user to know. */
import { onOneLine } from "../../clients/cli/text.js";
import { shellWord } from "../shell_word.ts";

export type Kind = "event_types" | "applications" | "endpoints";
export type Result = "created" | "updated" | "unchanged" | "failed";

/** By Svix's ids. Empty: the whole import. */
export interface Subject {
  event_type?: string;
  application?: string;
  application_uid?: string;
  endpoint?: string;
  endpoint_uid?: string;
  /** Its start, for an endpoint without a uid. */
  description?: string;
  /** Of the endpoint's URL, whose other parts may be credentials. */
  origin?: string;
}

export interface Problem {
  reason: string;
  fix: string;
}

const TITLES: Record<Kind, string> = {
  event_types: "Event types",
  applications: "Applications",
  endpoints: "Endpoints",
};

/** What differs from the defaults of Svix's server, whatever is imported. A dry run lists it. */
const GENERAL_DIFFERENCES = [
  "Retries follow PM_RETRY_SCHEDULE: by default 13 attempts in 72 hours, where Svix makes 8 in 28.",
  "An endpoint is disabled after 100 failures in a row over at least a day, where Svix waits 5 days.",
  "Messages are kept for PM_RETENTION_DAYS: by default 30 days, where Svix keeps payloads for 90.",
  "Deliveries come from other addresses, with another User-Agent, and without secrets that were rotated out before the import.",
  'The guide "Move from Svix" lists every difference.',
];

const noResults = (): Record<Result, number> => ({ created: 0, updated: 0, unchanged: 0, failed: 0 });

export class Report {
  readonly counts: Record<Kind, Record<Result, number>> = {
    event_types: noResults(),
    applications: noResults(),
    endpoints: noResults(),
  };
  readonly updates: (Subject & { fields: string[] })[] = [];
  /** What was changed here since the last import, and stays so. */
  readonly kept: (Subject & { fields: string[] })[] = [];
  readonly notes: (Subject & { note: string })[] = [];
  readonly problems: (Subject & Problem)[] = [];
  /** How much of Svix's recent traffic a dry run has checked. */
  readonly sampled = { messages: 0, attempts: 0 };
  /** Svix's ids of the endpoints that were read. */
  readonly endpointIds = new Set<string>();
  /** False until every application has had its turn. */
  isComplete = false;
  readonly #lossesOfAll = new Set<string>();

  /** @param accepted the names of the losses that are no problem */
  constructor(readonly isDryRun: boolean, readonly accepted: readonly string[] = []) {}

  count(kind: Kind, result: Result): void {
    this.counts[kind][result]++;
  }

  /** Counts an existing row as updated, or without fields as unchanged. */
  compared(kind: Kind, subject: Subject, fields: string[]): void {
    this.count(kind, fields.length > 0 ? "updated" : "unchanged");
    if (fields.length > 0) this.updates.push({ ...subject, fields });
  }

  note(subject: Subject, note: string): void {
    this.notes.push({ ...subject, note });
  }

  /** A note about the whole import. */
  noteOnce(note: string): void {
    if (!this.notes.some((earlier) => earlier.note === note)) this.note({}, note);
  }

  problem(subject: Subject, { reason, fix }: Problem): void {
    this.problems.push({ ...subject, reason, fix });
  }

  /** Something of Svix that will be missing here. It is a problem until the user accepts it by its name. */
  loss(subject: Subject, name: string, { reason, fix }: Problem): void {
    if (this.accepts(name)) this.note(subject, reason);
    else this.problem(subject, { reason, fix: `${fix} To accept this, pass --accept ${shellWord(name)}.` });
  }

  /** A loss that concerns the whole import. */
  lossOnce(name: string, problem: Problem): void {
    if (this.#lossesOfAll.has(problem.reason)) return;
    this.#lossesOfAll.add(problem.reason);
    this.loss({}, name, problem);
  }

  accepts(name: string): boolean {
    return this.accepted.includes(name);
  }

  get hasChanges(): boolean {
    return this.updates.length > 0 || Object.values(this.counts).some(({ created }) => created > 0);
  }

  toJSON(): object {
    return {
      dry_run: this.isDryRun,
      complete: this.isComplete,
      changed: this.hasChanges,
      ...this.counts,
      ...this.isDryRun && { sampled: this.sampled, differences: GENERAL_DIFFERENCES },
      updates: sorted(this.updates),
      kept: sorted(this.kept),
      notes: sorted(this.notes),
      problems: sorted(this.problems),
    };
  }

  toString(): string {
    const section = <T extends Subject>(title: string, rows: T[], text: (row: T) => string): string[] =>
      rows.length === 0
        ? []
        : [`${title}:`, ...sorted(rows).map((row) => `  ${nameOf(row)}${text(row)}`), ""];
    const [created, updated] = this.isDryRun ? ["to create", "to update"] : ["created", "updated"];
    return [
      ...section(this.isDryRun ? "To update" : "Updated", this.updates, ({ fields }) => fields.join(", ")),
      ...section(
        "Changed here, and kept (--overwrite ID takes Svix's values)",
        this.kept,
        ({ fields }) => fields.join(", "),
      ),
      ...this.isDryRun ? ["After the switch:", ...GENERAL_DIFFERENCES.map((text) => `  ${text}`), ""] : [],
      ...section("Notes", this.notes, ({ note }) => note),
      ...section("Problems", this.problems, ({ reason, fix }) => `${reason} ${fix}`),
      ...Object.entries(this.counts).map(([kind, n]) =>
        `${TITLES[kind as Kind]}: ${n.created} ${created}, ${n.updated} ${updated}, ` +
        `${n.unchanged} unchanged, ${n.failed} failed.`
      ),
      ...this.isDryRun
        ? [`Sampled in Svix: messages ${this.sampled.messages}, attempts ${this.sampled.attempts}.`]
        : [],
      this.#conclusion(),
    ].map(onOneLine).join("\n");
  }

  #conclusion(): string {
    const { length } = this.problems;
    return [
      !this.isComplete && "The import stopped early.",
      this.isDryRun ? "Dry run: nothing was changed." : !this.hasChanges && "Nothing changed.",
      this.kept.length > 0 && "What was changed here is kept, as listed above.",
      length > 0 && `${length} ${length === 1 ? "problem is" : "problems are"} listed above.`,
    ].filter(Boolean).join(" ") || "Done.";
  }
}

function nameOf(subject: Subject): string {
  const { event_type, application, application_uid, endpoint, endpoint_uid, description, origin } = subject;
  const part = (kind: string, id?: string, alias?: string): string[] =>
    id === undefined ? [] : [`${kind} ${id}${alias ? ` (${alias})` : ""}`];
  const parts = [
    ...part("event type", event_type),
    ...part("application", application, application_uid),
    ...part(
      "endpoint",
      endpoint,
      [endpoint_uid, description && `"${description}"`, origin].filter(Boolean).join(", "),
    ),
  ];
  return parts.length === 0 ? "" : `${parts.join(", ")}: `;
}

/** Applications finish in any order. */
const sorted = <T extends Subject>(rows: readonly T[]): T[] =>
  rows.toSorted((a, b) => (a.application ?? "").localeCompare(b.application ?? "", "en"));
