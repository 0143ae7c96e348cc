/** How much callers may send, with a service's defaults, and which variables change it. 0: as much as they like. */
import { TENANT_REQUESTS_PER_MINUTE } from "../runtime/fair/pacer.ts";
import type { Variables } from "./config_vars.ts";

/** Requests of a key, and of a tenant, but for those that make events. */
export const REQUESTS_PER_MINUTE = 600;
/** What a tenant's events may come to. What it did not use in the last seconds it may use at once. */
export const EVENTS_PER_SECOND = 1_000;
export const EVENT_BYTES_PER_SECOND = 10_000_000;
/** The highest that may be set, in the service and for a tenant. */
export const MAX_RATE = 999_999_999;

export interface Rates {
  /** For each tenant whose policy says nothing else. */
  readonly eventsPerSecond: number;
  readonly eventBytesPerSecond: number;
  /** Requests that make no events: of a key, and of a tenant over all its keys. */
  readonly requestsPerMinute: number;
  readonly tenantRequestsPerMinute: number;
}

export const ratesOf = (v: Partial<Variables>): Rates =>
  Object.freeze({
    eventsPerSecond: v.PM_EVENTS_PER_SECOND ?? EVENTS_PER_SECOND,
    eventBytesPerSecond: v.PM_EVENT_BYTES_PER_SECOND ?? EVENT_BYTES_PER_SECOND,
    requestsPerMinute: v.PM_REQUESTS_PER_MINUTE ?? REQUESTS_PER_MINUTE,
    tenantRequestsPerMinute: v.PM_TENANT_REQUESTS_PER_MINUTE ?? TENANT_REQUESTS_PER_MINUTE,
  });
