/**
 * What a kind of owner brings with it. Its folder's `kind.ts` exports one.
 * `actors/owner_kinds.ts` lists them.
 */
import type { Jobs } from "../../lib/store/jobs/jobs.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { EventType } from "../event_types/catalogue.ts";
import type { Owners } from "./owner.ts";

export interface OwnerKindParts {
  /** The built-in types of its events. Only `custom` owners append others, which tenants register. */
  types: readonly EventType[];
  /** What time does to its owners. Each chore runs every minute. Its name says which one failed. */
  chores: Record<string, Chore>;
}

export interface ChoreDeps {
  kv: Kv;
  owners: Owners;
  now(): number;
  /** The time for what cannot be undone (K1). */
  horizon(): number;
  jobs: Pick<Jobs, "instance">;
  /** The process ends: a chore that lasts leaves the rest to the next start. Each call counts as progress. */
  stopping(): boolean;
}

export type Chore = (d: ChoreDeps) => Promise<unknown>;
