/**
 * What a kind of store is to the rest of the system. A new kind is a driver, and its line in the `Storage` of each
 * host that can open it. Nobody else knows a driver by its name.
 */
import type { Ids } from "../../ids.ts";
import { SECOND_MS } from "../../limits.ts";
import type { Credential } from "../../runtime/credential.ts";
import type { DiskRoom, Random, Timers } from "../../runtime/ports.ts";
import type { CallKind, Kv } from "../kv.ts";
import type { StoreFault } from "../faults/store_fault.ts";

/** How often an instance gives a sign of life, and when one without is taken for dead, ms. */
export interface Heartbeats {
  readonly everyMs: number;
  readonly deadAfterMs: number;
}

/** For a store on this machine. Nothing but an fsync stands between two, so a dead process is found within seconds. */
export const IN_PROCESS: Heartbeats = { everyMs: SECOND_MS, deadAfterMs: 5 * SECOND_MS };

/** What a store can do. */
export interface Abilities {
  /** Commits worth having under way at once. */
  readonly commitsInFlight: number;
  /** `enqueue` and `listenQueue` work. A message may get lost: timers and the sweep find all due jobs, too. */
  readonly queue: boolean;
  readonly heartbeats: Heartbeats;
  /** What was committed is there after a restart. Production needs it. */
  readonly lasting: boolean;
  /**
   * `PM_STORE` names a Deno KV file on this machine. It can be copied, and development secrets lie beside
   * it.
   */
  readonly file: boolean;
  /** How many parts the job rows of a new store are spread over. Each costs a read whenever jobs are looked for. */
  readonly jobShards: number;
}

/** How far a migration has come. */
export interface Progress {
  name: string;
  /** How many rows it has read. */
  rows: number;
  isDone: boolean;
}

/** What a driver needs of its surroundings. */
export interface StorePorts {
  timers: Timers;
  /** Unix ms. */
  now(): number;
  /** Monotonic ms. */
  clock(): number;
  /** `clock` steps with the wall clock, as in a Durable Object. */
  clockFollowsWall?: boolean | undefined;
  ids: Pick<Ids, "ulid">;
  random: Pick<Random, "bytes">;
  /** Where it came from a file: the URL of a PostgreSQL store, or the token that the driver `needs`. */
  credential?: Credential<string> | undefined;
  /** The driver creates no store, and throws `NoStoreError` in its place. */
  mustExist?: boolean | undefined;
  /** Called after each step while the driver migrates its tables. What it throws ends the opening. */
  migrating?: ((progress: Progress) => void) | undefined;
}

/** A store that was opened, with what only the store itself can tell. */
export interface Opened {
  kv: Kv;
  /** How many checks a commit may have. */
  checks: number;
  /** Absent where the store is in this process. */
  silence?(kind: CallKind): Silence;
  /** How many connections its database refuses for lack of room. The calls share the others meanwhile. */
  missingConnections?(): number;
  /** The time that all its instances go by. Absent where they share a machine's clock, or the store tells no time. */
  time?: StoreTime;
  /** Starts the removal of expired rows. Absent where the store removes them by its own clock. */
  expireBy?(clock: ExpiryClock): void;
  /** Makes such a store go by this clock for the rows that are written from now on. Only a service calls it. */
  takeOverExpiry?(clock: ExpiryClock): void;
  /** How much it may still grow. Absent for a file, whose disk the host is asked about, and where there is no limit. */
  room?: () => Promise<DiskRoom>;
  /** Why the driver could not update its tables, and what to do. The store works all the same. Null: they are current. */
  upgradeObstacle?(): string | null;
  /** The few oldest transactions that keep its database from removing dead rows. */
  oldestTransactions?(): Promise<OpenTransaction[]>;
}

export interface OpenTransaction {
  kind: "session" | "standby" | "prepared" | "slot";
  /** The id of its process, or its name as an SQL literal. */
  id: string;
  /** Its role, database and application, as far as it has them. */
  details: string;
  /** Null: the database hides its start from the store's role. */
  ageMs: number | null;
  /** How many transactions have written since it began. */
  transactionsSince: number;
}

/** A row's `expireIn` counts from `now`, and the row is removed once `horizon` has passed its end (K1). Both are Unix ms. */
export interface ExpiryClock {
  now(): number;
  horizon(): number;
}

export interface StoreTime {
  /** Unix ms. */
  now(): number;
  /** How far this machine's clock is ahead of it, ms. 0: not worth mentioning. */
  aheadMs(): number;
}

/** For how long calls of a kind have been waiting while none succeeded, ms, and why. */
export interface Silence {
  ms: number;
  fault: StoreFault;
  /** The HTTP status of a refusal. */
  status?: number | undefined;
  /** Why it cannot be reached, if the driver knows: a code for the log, and words with what to do. */
  why?: { reason: string; words: string } | undefined;
}

export interface StoreDriver {
  /** A code for the log and for `pylota-webhooks doctor`. */
  readonly name: string;
  /** What people write into `PM_STORE` for it, as a message lists it: `a file`. */
  readonly form: string;
  readonly can: Abilities;
  /** Variables beside `PM_STORE` that must be set to open it. */
  readonly needs?: readonly string[];
  /** Whether a value of `PM_STORE` is meant for this driver. */
  takes(path: string): boolean;
  /** What is wrong with a value that it takes, to stand behind the setting's name: `must be a URL`. Null: nothing. */
  fault(path: string): string | null;
  /** A valid value for people. It holds no credentials. */
  show(path: string): string;
  /** Opens the store; makes it when there is none. */
  open(path: string, ports: StorePorts): Promise<Opened>;
  /** Who backs it up, and how, for a person who asked `pylota-webhooks backup` to. Absent: that does it. */
  readonly backup?: string;
  /** Why the store could not be opened, and what to do. @param reason the error's message */
  explain(path: string, reason: string, error: unknown): string;
}
