/**
 * A three-way merge of one object's fields: their values here, their values in Svix, and digests of Svix's values at the
 * last import. Pure.
 *
 *   changed in Svix only → written      changed here only → kept      changed on both sides → kept, as a conflict
 *
 * A value is null where there is none, and undefined where it cannot be read or used.
 */
import { hash } from "node:crypto";
import { exactCanonical } from "../files/exact_numbers.ts";
import { shellWord } from "../shell_word.ts";
import type { Report, Subject } from "./report.ts";

/** By field. A field without a value has no entry. */
export type Digests = Record<string, string>;
type Values = Record<string, unknown>;

const DIGEST_CHARS = 12;
/** In place of a digest: Svix has a value that the import has never seen. */
const HIDDEN = "?";
/** In place of a digest: the two sides differed before there was a record. */
const DISPUTED = "!";
/** The name under which `--accept` takes conflicts. */
const CONFLICTS = "conflicts";

/** Lists of names are sets. */
export const digestOf = (value: unknown): string =>
  hash("sha256", exactCanonical(Array.isArray(value) ? value.toSorted() : value), "base64url").slice(
    0,
    DIGEST_CHARS,
  );

const NONE = digestOf(null);

export interface MergeRules {
  /** Undefined: the object has no record. */
  last: Digests | undefined;
  /** For an object without a record: nothing was changed here, so every difference stems from Svix. */
  isUntouched: boolean;
  /** Svix has changed the object after its last change here. It decides about a value that cannot be read here. */
  isSvixNewer?: boolean;
  /** Svix's values also replace those that were changed here. */
  overwrites: boolean;
}

export class Merge {
  readonly kept: string[] = [];
  /** By field, the digest to record once the conflict is accepted. */
  readonly #conflicts = new Map<string, string>();
  readonly #next: Map<string, string>;

  constructor(readonly rules: MergeRules) {
    this.#next = new Map(Object.entries(rules.last ?? {}));
  }

  /** The merge for an object that is new here, which takes every value. */
  static ofNew(): Merge {
    return new Merge({ last: undefined, isUntouched: true, overwrites: true });
  }

  /** The record for the next import. */
  get digests(): Digests {
    return Object.fromEntries([...this.#next].filter(([, digest]) => digest !== NONE));
  }

  /**
   * Whether Svix's value is to be written.
   * @param mayWrite false makes a change in Svix a conflict
   */
  takes(field: string, here: unknown, svix: unknown, mayWrite = true): boolean {
    if (svix === undefined) {
      if (!this.#next.has(field)) this.#next.set(field, HIDDEN);
      return false;
    }
    const { last } = this.rules, before = last && (last[field] ?? NONE), now = digestOf(svix);
    const verdict = this.#verdict(here === undefined ? undefined : digestOf(here), now, before);
    const isConflict = verdict === "conflict" || verdict === "take" && !mayWrite;
    if (isConflict) this.#conflicts.set(field, now);
    if (verdict === "keep") this.kept.push(field);
    this.#next.set(field, isConflict ? before ?? DISPUTED : now);
    return verdict === "take" && mayWrite;
  }

  /** The fields of `svix` that are to be written. */
  changes(here: Values, svix: object): Values {
    return Object.fromEntries(
      Object.entries(svix).filter(([field, value]) => this.takes(field, here[field] ?? null, value)),
    );
  }

  /**
   * The same for the keys of a map, such as metadata. Null removes a key.
   * @param svix undefined if Svix's map cannot be read or used
   */
  entryChanges(field: string, here: Values, svix: Values | undefined, mayWrite = true): Values {
    if (svix === undefined) return {};
    const prefix = `${field}.`,
      valueIn = (map: Values, key: string) => Object.hasOwn(map, key) ? map[key] : null;
    const recorded = [...this.#next.keys()].flatMap((name) =>
      name.startsWith(prefix) ? name.slice(prefix.length) : []
    );
    const keys = new Set([...Object.keys(svix), ...Object.keys(here), ...recorded]);
    return Object.fromEntries([...keys].flatMap((key) => {
      const wanted = valueIn(svix, key);
      // Without a record, a key that only this side has may have been added here.
      if (wanted === null && this.rules.last === undefined && !this.rules.overwrites) {
        this.kept.push(prefix + key);
        return [];
      }
      return this.takes(prefix + key, valueIn(here, key), wanted, mayWrite || wanted === null)
        ? [[key, wanted]]
        : [];
    }));
  }

  /** Records a value that the import writes or remembers without a merge. */
  record(field: string, value: unknown): void {
    this.#next.set(field, digestOf(value));
  }

  /** Leaves a change of Svix that could not be written for the next import. */
  postpone(field: string): void {
    this.#next.set(field, this.rules.last === undefined ? DISPUTED : this.rules.last[field] ?? NONE);
  }

  /** Reports what is kept. Conflicts that the user accepts count as changes here from now on. */
  addTo(report: Report, subject: Subject): void {
    if (this.kept.length > 0) report.kept.push({ ...subject, fields: this.kept });
    if (this.#conflicts.size === 0) return;
    const id = subject.endpoint ?? subject.application ?? subject.event_type!;
    report.loss(subject, CONFLICTS, {
      reason: `Svix's values are not copied, because they would replace changes that were made here: ${
        [...this.#conflicts.keys()].join(", ")
      }.`,
      fix: `Make both sides equal, or pass --overwrite ${shellWord(id)} to take Svix's.`,
    });
    if (report.accepts(CONFLICTS)) {
      for (const [field, digest] of this.#conflicts) this.#next.set(field, digest);
    }
  }

  /** @param here undefined if it cannot be read @param before undefined without a record */
  #verdict(
    here: string | undefined,
    svix: string,
    before: string | undefined,
  ): "same" | "take" | "keep" | "conflict" {
    const { isUntouched, isSvixNewer, overwrites } = this.rules;
    if (here === svix) return "same";
    if (overwrites || before === HIDDEN) return "take";
    if (before === undefined) {
      if (here === undefined && svix !== NONE && !isSvixNewer) return "same";
      return isUntouched ? "take" : "conflict";
    }
    if (before === svix) return here === undefined && svix !== NONE ? "same" : "keep";
    if (here !== undefined) return here === before ? "take" : "conflict";
    // A credential that Svix has dropped is not sent any longer.
    return isSvixNewer || svix === NONE && before !== DISPUTED ? "take" : "conflict";
  }
}
