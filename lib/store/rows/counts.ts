/**
 * The counts of events and deliveries, for the dashboard and for usage. Instances append to a journal, and a rollup adds
 * the journal to the other rows. Days are UTC, and times Unix ms. Earlier releases ignore all of these rows.
 *
 *   ["count_journal", "01K6…"]                     { started_at, entries: '[["ten_1",null,"order.paid",1790000040000,3,6,5]]' }
 *   ["count_day", "ten_1", 1789948800000]          '{"minutes":{"854":[3,6,5]},"types":[["order.paid",{"840":[3,6,5]}]]}'
 *   ["count_top", "platform", 3600000, 1789999200000]   '[["ten_1",3]]'
 *   ["count_usage", 1789948800000, "", "ten_1"]    [3, 6, 5]
 */
import type { PartnerId, TenantId } from "../../ids.ts";
import { DAY_MS } from "../../limits.ts";
import type { Key, Prefix } from "../key.ts";
import type { ScopeName } from "./tenants.ts";

/** A year's invoices, and the same month of the year before. */
export const USAGE_KEPT_DAYS = 400;
export const USAGE_KEPT_MS: number = USAGE_KEPT_DAYS * DAY_MS;
export const WRITER_KEPT_MS: number = DAY_MS;

/** All three count at the time when the event was accepted. */
export type Counts = [events: number, deliveries: number, delivered: number];

export type JournalEntry = [TenantId | null, PartnerId | null, type: string, minute: number, ...Counts];

export interface JournalRow {
  /** Since when the instance counts. Null: another instance may not have been counting. */
  started_at: number | null;
  /** `JournalEntry[]` as JSON. */
  entries: string;
}

/** By the minute of the day at which a slot begins. */
export type CountSlots = Record<number, Counts>;

/** A scope's day, stored as JSON. */
export interface DayCounts {
  /** The last hour by minute, and the time before it by quarter of an hour. */
  minutes: CountSlots;
  /** By hour. Null: all further types. */
  types: [type: string | null, hours: CountSlots][];
}

/** The tenants with the most events in an hour or a day, in descending order. Stored as JSON. */
export type TopList = [tenant: TenantId, events: number][];
export const MAX_TOP_TENANTS = 100;

export interface RollupRow {
  /** No event since then is missing from the counts. 0: none ever was. Null: not known yet. */
  since: number | null;
  /** The end of the pause after a rollup, or of the lease on a running one. */
  not_before: number;
  /** Of an unfinished rollup: its journal rows, and the last of their scopes' days that it has written. */
  batch: { ids: string[]; done: string } | null;
}

export const countKeys = {
  journal: (ulid: string): Key<JournalRow> => ["count_journal", ulid],
  journals: (): Prefix<JournalRow> => ["count_journal"],
  /** An instance rewrites it with each journal row, so that it can repeat a commit whose result is unknown. */
  writer: (ulid: string): Key<true> => ["count_writer", ulid],
  rollup: (): Key<RollupRow> => ["count_rollup"],
  day: (scope: ScopeName, day: number): Key<string> => ["count_day", scope, day],
  daysOf: (scope: ScopeName): Prefix<string> => ["count_day", scope],
  top: (scope: ScopeName, spanMs: number, start: number): Key<string> => ["count_top", scope, spanMs, start],
  usage: (
    day: number,
    partner: PartnerId | null,
    tenant: TenantId,
  ): Key<Counts> => ["count_usage", day, partner ?? "", tenant],
  usageOn: (day: number): Prefix<Counts> => ["count_usage", day],
};
