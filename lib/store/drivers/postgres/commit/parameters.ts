/** Turns the rows of a commit into the parameters of `commit_steps` in `schema/commit.sql`. */
import type { Buffer } from "node:buffer";
import { arrayOf, BYTEA, INT8, intArrayOf, stringArrayOf } from "../../../../postgres/binary/arrays.ts";
import { familyOf, type Layout } from "../schema/layout.ts";

/** What a commit does with one key. */
export interface CommitRow {
  /** As `encodeKey` returns it. */
  key: string;
  /** The versionstamp that the row must have. Null: it must be absent. Undefined: it is not checked. */
  check: string | null | undefined;
  /** Null: the row is deleted. Undefined: it is only checked. */
  value: Buffer | null | undefined;
  /** See `expiry.ts`. */
  expires: number;
}

/** The steps of a commit, in their order. */
const SAME = 0, ABSENT = 2, UPDATE = 4, DELETE_CHECKED = 6, INSERT = 8, DELETE = 10, UPSERT = 12;

/** Families whose keys end in a new id. A plain insert costs the server a third less than an upsert. */
const WRITTEN_ONCE: ReadonlySet<string> = new Set(
  ["ev", "ev_chunk", "ev_given", "ev_tenant", "ev_partner", "attempt", "job"],
);
/** The marks among the attempts are written again and again. Their value is `true`. */
const MARK_BYTES = "Jtrue".length;
const NO_VALUE = new Uint8Array(), MUST_BE_ABSENT = "0".repeat(16), UNCHECKED = "f".repeat(16);

function stepOf({ check, value }: CommitRow): number {
  if (check === undefined) return value ? UPSERT : DELETE;
  if (check === null) return value ? INSERT : ABSENT;
  return value ? UPDATE : value === null ? DELETE_CHECKED : SAME;
}

const keysOf = (rows: readonly CommitRow[]): Buffer =>
  stringArrayOf(BYTEA, rows.map(({ key }) => key), "latin1");

const writesOf = (rows: readonly CommitRow[]): Buffer[] => [
  keysOf(rows),
  arrayOf(BYTEA, rows.map(({ value }) => value ?? NO_VALUE)),
  intArrayOf(rows.map(({ expires }) => expires)),
];

const versionsOf = (rows: readonly CommitRow[]): Buffer =>
  stringArrayOf(
    INT8,
    rows.map(({ check }) => check === null ? MUST_BE_ABSENT : check?.slice(4) ?? UNCHECKED),
    "hex",
  );

/**
 * The arrays of `commit_steps`.
 * @param rows sorted by key
 * @param assumeNew insert the rows that are almost always new. If one exists, the commit must be sent again without this.
 */
export function parametersOfSteps(rows: readonly CommitRow[], layout: Layout, assumeNew: boolean): Buffer[] {
  const planned = rows.map((row) => {
    const family = familyOf(row.key), step = stepOf(row);
    const isNew = assumeNew && step === UPSERT && WRITTEN_ONCE.has(family) &&
      row.value!.length !== MARK_BYTES;
    return { row, step: (isNew ? INSERT : step) + (layout.tableOf(family) === "queue" ? 1 : 0) };
  }).sort((a, b) => a.step - b.step);
  const sorted = planned.map(({ row }) => row);
  return [intArrayOf(planned.map(({ step }) => step)), ...writesOf(sorted), versionsOf(sorted)];
}
