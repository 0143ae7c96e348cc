/**
 * Tells faults of the store from mistakes of its caller. On a file Deno KV throws both as `TypeError`, so only
 * SQLite's words tell them apart. The driver of a remote store throws a `StoreError`.
 */

import { OperatorError } from "../../errors.ts";
import { PG_FAULTS } from "../../postgres/faults.ts";

/**
 * - `locked`: another process keeps the file. SQLite has rolled the commit back, so nothing was written.
 * - `held`: somebody keeps one of the rows of the commit, in a database. Nothing was written.
 * - `full`: no space is left. Nothing was written either.
 * - `refused`: a remote store takes no calls: its quota is used up, or the access token is no longer good.
 *   Nothing was written.
 * - `unanswered`: a remote store does not answer. A commit that throws this wrote nothing.
 * - `broken`: the file cannot be read or written. Nobody knows what became of a commit.
 */
export type StoreFault = "locked" | "held" | "full" | "refused" | "unanswered" | "broken";

export class StoreError extends Error {
  override name = "StoreError";
  /** The HTTP status of a refusal. */
  readonly status: number | undefined;
  constructor(readonly fault: StoreFault, options: ErrorOptions & { status?: number | undefined } = {}) {
    super(`The store has a fault: ${fault}`, options);
    this.status = options.status;
  }
}

/** What a call throws after `close`. Deno KV's own error has this name and this text. */
export class BadResource extends Error {
  override name = "BadResource";
  constructor() {
    super("Bad resource ID");
  }
}

/** Whether the store was closed before the call. */
export const isClosed = (error: unknown): boolean => error instanceof Error && error.name === "BadResource";

const SAYS: [text: string, fault: StoreFault][] = [
  ["database is locked", "locked"],
  ["database table is locked", "locked"],
  ["database or disk is full", "full"],
  ["disk I/O error", "broken"],
  ["attempt to write a readonly database", "broken"],
  ["unable to open database file", "broken"],
];

/** Which fault of the store an error is; null for any other error. */
export function storeFault(error: unknown): StoreFault | null {
  if (error instanceof StoreError) return error.fault;
  if (!(error instanceof Error)) return null;
  return SAYS.find(([text]) => error.message.includes(text))?.[1] ?? null;
}

/** Whether a commit that threw this certainly wrote nothing, so that it may be made again. */
export function nothingWritten(error: unknown): boolean {
  const fault = storeFault(error);
  return fault !== null && fault !== "broken";
}

/** For whoever runs the service: what is wrong, after "The store", and what to do. */
export const FAULT_WORDS: Record<StoreFault, { what: string; fix: string }> = {
  locked: { what: "is locked by another process", fix: "Stop that process, or wait for it." },
  held: {
    what: "has rows that an open transaction keeps locked",
    fix: PG_FAULTS.locked.fix,
  },
  full: { what: "has no space left", fix: "Free space on its disk." },
  refused: {
    what: "refuses calls",
    fix: "Check its server's log, and the database role's privileges, or the quota and the token.",
  },
  unanswered: {
    what: "does not respond",
    fix: "Check that its server runs, and that this machine can reach it.",
  },
  broken: {
    what: "cannot be read or written",
    fix: "Check its disk and its file permissions.",
  },
};

export const sentencesOf = (fault: StoreFault): string =>
  `The store ${FAULT_WORDS[fault].what}. ${FAULT_WORDS[fault].fix}`;

/** A fault of the store ended a start or a command. */
class StoppedByStore extends OperatorError {
  override name = "StoppedByStore";
}

/** What ended a start or a command, in words if it was a fault of the store. */
export function inWords(error: unknown): unknown {
  const fault = error instanceof OperatorError ? null : storeFault(error); // that one has its words
  return fault === null ? error : new StoppedByStore(sentencesOf(fault), { cause: error });
}

/** What a log may say of an error: the store's fault or the error's class, never its text (P1). */
export function codeOf(error: unknown): string {
  const fault = storeFault(error);
  if (fault !== null) return `store_${fault}`;
  return error instanceof Error ? error.name : "unknown";
}

/** The store does not exist, and may not be created (`StorePorts.mustExist`). */
export class NoStoreError extends Error {
  override name = "NoStoreError";
}
