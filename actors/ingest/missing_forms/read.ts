/** Reads which payload versions a sender has lately left out. That takes one read, whatever the number of tenants. */
import type { EndpointId, EventId } from "../../../lib/ids.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { missingFormKeys } from "../../../lib/store/rows/missing_forms.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { isInScope } from "../rejections/read.ts";
import { isOpen, merged } from "./entries.ts";

const MAX_REPORTED_ENDPOINTS = 500;

/** The accepted events of one type that lacked one version's form. Times are Unix ms. */
export interface MissingFormReport {
  type: string;
  version: string;
  count: number;
  first_at: number;
  last_at: number;
  /** The latest of the events, and how it fails the version's schema: `data.total is required`. */
  event_id: EventId;
  error: string;
  /** Those of the latest events. For a tenant they may include endpoints of its partner and of the platform. */
  endpoints: EndpointId[];
}

/**
 * A report ends a minute after its last event if the form has been sent since, and otherwise after a day.
 * @returns the report with the most events first
 */
export async function missingFormsIn(
  d: { kv: Kv; now(): number },
  scope: Scope,
): Promise<MissingFormReport[]> {
  const { value } = await d.kv.get(missingFormKeys.record()), now = d.now();
  const entries = value?.entries.filter((entry) => isOpen(entry, now) && isInScope(entry, scope)) ?? [];
  return Array.from(Map.groupBy(entries, ({ type, version }) => `${type} ${version}`).values(), (same) => {
    const { type, version, count, first_at, last_at, event_id, error, endpoints } = merged(
      same,
      MAX_REPORTED_ENDPOINTS,
    );
    return { type, version, count, first_at, last_at, event_id, error, endpoints };
  }).sort((a, b) => b.count - a.count);
}
