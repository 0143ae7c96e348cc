/**
 * What the event loop and a store thread say to each other. A thread responds to each request once, in order.
 *
 *   commit   PEEK key | CHECK key version | SET key value encoding expiresAt | DELETE key | ENQUEUE value dueAt
 *   read     GET count key… | RANGE start end limit reverse
 *   rows     for each read: (ROW [key] value encoding version | NO_ROW)… END. Only a range's rows have a key.
 */
export const CHECK = 1, SET = 2, DELETE = 3, ENQUEUE = 4, PEEK = 5;
export const GET = 1, RANGE = 2;
export const END = 0, ROW = 1, NO_ROW = 2;

/** As a version in a check: the row must not exist. As a commit's result: a check failed. */
export const NO_VERSION = -1;
/** The column `expiration_ms` of a row that stays. */
export const NEVER_EXPIRES = -1;
export const IN_MEMORY = ":memory:";

export interface ThreadData {
  /** An absolute path, or `IN_MEMORY`. */
  path: string;
  readOnly: boolean;
  /** Names this open store in its commit marker (`thread/writer.ts`). A positive integer. */
  writerId: number;
  /** The thread replaces one that was listening to the queue. */
  listening: boolean;
  /** Its first number becomes 1 when the thread has closed the file. */
  closed: Int32Array;
}

/** The commit's version, alone or with that of the row that it peeked at. */
export type Committed = number | [version: number, peeked: number];

export interface Calls {
  /** Creates the tables unless they exist. */
  open: { request: null; result: null };
  commit: { request: ArrayBuffer; result: Committed };
  /** The result may cover only the first reads, if their rows are large. */
  read: { request: ArrayBuffer; result: ArrayBuffer };
  /** Encoded keys in ascending order. The result says how many of them are done. */
  scrub: { request: string[]; result: number };
  /** Deletes some rows that have expired by this time, Unix ms. The result says whether there may be more. */
  expire: { request: number; result: boolean };
  listen: { request: null; result: null };
  /** Bytes of the file's unused pages. */
  freeBytes: { request: null; result: number };
}

export type Call = {
  [Kind in keyof Calls]: {
    kind: Kind;
    /** Increases with each call. */
    id: number;
    request: Calls[Kind]["request"];
    /** An earlier thread died before it responded to this call. */
    resent: boolean;
  };
}[keyof Calls];

export type ToThread = Call | { kind: "close" };

export type FromThread =
  | { result: unknown }
  /** In SQLite's words, which `storeFault` classifies. `resultUnknown`: a resent commit's marker could not be read. */
  | { error: string; resultUnknown: boolean }
  /** Not a response: values from the queue that are due. */
  | { messages: Uint8Array[] };
