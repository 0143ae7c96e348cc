/**
 * Settings of the delivery pipeline, with a service's defaults, and which variables change them. Tests,
 * simulator and bench start from the defaults, too.
 */
import { type Heartbeats, IN_PROCESS } from "../store/drivers/driver.ts";
import { MAX_ENDPOINTS_PER_SCOPE_OWNER } from "../limits.ts";
import { RELEASE } from "../release.ts";
import { DEFAULT_SCHEDULE, type RetrySchedule } from "../retries/schedule.ts";
import type { PayloadLayout } from "../store/events/payload/layout.ts";
import { MAX_CHECKS_PER_COMMIT } from "../store/kv.ts";
import type { OpenedStore } from "../store/open_store.ts";
import { EVENTS_DAYS_DEFAULT } from "../store/rows/tenants.ts";
import type { Variables } from "./config_vars.ts";

export const MEGABYTE = 1_000_000;

export interface PipelineSettings {
  /** Attempts under way at once of one tenant while it is alone. */
  maxInFlight: number;
  /**
   * The most attempts in flight over all tenants. Null: twice `maxInFlight`. A process lowers it to what its file
   * descriptors allow, so it may be below `maxInFlight`.
   */
  maxAttempts: number | null;
  /** The most attempts in flight at one endpoint. */
  maxPerEndpoint: number;
  /** Commits under way at once: what the store can take. */
  commitsInFlight: number;
  heartbeats: Heartbeats;
  /** Checks that a commit may hold, at least `LEAST_CHECKS_PER_COMMIT`. */
  checksPerCommit: number;
  /** How payloads are stored, once the store's format allows compression. */
  payloadLayout: PayloadLayout;
  /** How many parts the job rows are spread over. */
  jobShards: number;
  /** For endpoints without their own. */
  retrySchedule: RetrySchedule;
  /** Factor on every retry schedule, in (0, 1]. */
  retryScale: number;
  /** What an instance stores of one tenant's responses in a week. */
  responseBudgetBytes: number;
  /** A commit rings the store's queue for jobs that fall due later. */
  doorbell: boolean;
  /**
   * A commit's events go on in memory. False: each waits as a due job, for a platform that stops idle
   * instances.
   */
  hotHandOff: boolean;
  /** How long successes may wait to share a commit. The default is 0, because a manual clock would never end the wait. */
  recordLingerMs: number;
  /** False: refusals set no pace and cause no pause. Only the simulator's plain sender turns it off (F4). */
  learnsRates: boolean;
  /** False: nothing is sent (`actors/delivery/deliveries_off.ts`). */
  deliveries: boolean;
  /** How much a tenant may store unless its policy says otherwise, bytes. Null: any amount. */
  storageQuotaBytes: number | null;
  /** How many endpoints a tenant may have unless its policy says otherwise. */
  endpointsPerTenant: number;
  /** `retention.events_days` of a new tenant. */
  eventsDays: number;
  defaultPolicy?: Variables["PM_DEFAULT_POLICY"];
  /** What happens to an event whose type is not registered. */
  unknownTypes: "refuse" | "register";
  /** New mail is handed to the Notifier. */
  notifications: boolean;
  /** Dropped deliveries are repaired in the background. Only a service turns it on: in tests it would hide faults. */
  repairs: boolean;
  /** The `User-Agent` of each delivery. */
  userAgent: string;
  /** All the memory that the instance may use, bytes. Caches, queues and pages shrink to fit. Null: no limit is known. */
  memoryBytes: number | null;
}

export const PIPELINE_DEFAULTS: Readonly<PipelineSettings> = {
  maxInFlight: 512,
  maxAttempts: null,
  maxPerEndpoint: Infinity,
  commitsInFlight: 1,
  heartbeats: IN_PROCESS,
  checksPerCommit: MAX_CHECKS_PER_COMMIT,
  payloadLayout: "compressed",
  jobShards: 8,
  retrySchedule: DEFAULT_SCHEDULE,
  retryScale: 1,
  responseBudgetBytes: 500 * MEGABYTE,
  doorbell: false,
  hotHandOff: true,
  recordLingerMs: 0,
  learnsRates: true,
  deliveries: true,
  storageQuotaBytes: null,
  endpointsPerTenant: MAX_ENDPOINTS_PER_SCOPE_OWNER,
  eventsDays: EVENTS_DAYS_DEFAULT,
  unknownTypes: "refuse",
  notifications: true,
  repairs: false,
  userAgent: "PylotaMail",
  memoryBytes: null,
};

/** The settings that the store decides. */
export const settingsOfStore = ({ can, checks }: OpenedStore) =>
  ({
    commitsInFlight: can.commitsInFlight,
    heartbeats: can.heartbeats,
    checksPerCommit: checks,
    payloadLayout: can.file ? "paged" : "compressed",
  }) satisfies Partial<PipelineSettings>;

/** The settings that the environment decides. */
export const pipelineOf = (v: Variables) =>
  Object.freeze({
    maxInFlight: v.PM_MAX_IN_FLIGHT ?? PIPELINE_DEFAULTS.maxInFlight,
    maxAttempts: v.PM_MAX_IN_FLIGHT === undefined ? null : 2 * v.PM_MAX_IN_FLIGHT,
    maxPerEndpoint: v.PM_MAX_PER_ENDPOINT ?? PIPELINE_DEFAULTS.maxPerEndpoint,
    retrySchedule: v.PM_RETRY_SCHEDULE ?? PIPELINE_DEFAULTS.retrySchedule,
    retryScale: v.PM_RETRY_SCALE ?? PIPELINE_DEFAULTS.retryScale,
    storageQuotaBytes: v.PM_STORAGE_QUOTA_MB === undefined ? null : v.PM_STORAGE_QUOTA_MB * MEGABYTE,
    responseBudgetBytes: v.PM_RESPONSE_BUDGET_MB === undefined
      ? PIPELINE_DEFAULTS.responseBudgetBytes
      : v.PM_RESPONSE_BUDGET_MB * MEGABYTE,
    endpointsPerTenant: v.PM_ENDPOINTS_PER_TENANT ?? PIPELINE_DEFAULTS.endpointsPerTenant,
    eventsDays: v.PM_RETENTION_DAYS ?? PIPELINE_DEFAULTS.eventsDays,
    ...v.PM_DEFAULT_POLICY && { defaultPolicy: v.PM_DEFAULT_POLICY },
    hotHandOff: v.PM_HOT_HANDOFF !== "off",
    deliveries: v.PM_DELIVERIES !== "off",
    unknownTypes: v.PM_UNKNOWN_TYPES ?? PIPELINE_DEFAULTS.unknownTypes,
    notifications: v.PM_NOTIFICATIONS !== "off",
    userAgent: v.PM_USER_AGENT ?? `PylotaMail/${RELEASE} (+https://github.com/PILOTAAI/pylota-mail)`,
  }) satisfies Partial<PipelineSettings>;
