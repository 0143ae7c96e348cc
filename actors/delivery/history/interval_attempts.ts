/**
 * The attempts that a bar of a chart counts, page by page. Attempts are stored by endpoint, so a page merges the newest
 * ones of a group of endpoints, and then goes on to the next group. A tenant's endpoints are one group.
 */
import { UNSENT } from "../../../lib/failures/attempt_errors.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import { MAX_ENDPOINTS_PER_TENANT } from "../../../lib/limits.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import { type AttemptSourceDeps, candidateAttempts } from "./failures/failed_attempts.ts";
import { idRangeOf } from "./list_attempts.ts";

/** Where a page begins: at this endpoint's group, below this attempt's id. */
export interface Position {
  endpoint: EndpointId;
  before?: string | undefined;
}

export interface IntervalRequest {
  /** Ascending. */
  endpoints: readonly EndpointId[];
  since: number;
  until: number;
  position: Position | null;
  limit: number;
  failedOnly?: boolean;
}

export interface IntervalPage {
  attempts: { endpoint: EndpointId; row: AttemptRow }[];
  /** Null at the end. A page may be short although more follows. */
  next: Position | null;
  /** The search for failures ended early at some endpoint, as it may until the failure index is complete. */
  isPartial: boolean;
}

export const GROUP_SIZE = MAX_ENDPOINTS_PER_TENANT;
/** A page that is still empty reads on for longer. */
const MAX_GROUPS_PER_PAGE = 10, MAX_GROUPS_PER_EMPTY_PAGE = 100, READS_AT_ONCE = 10;
/** So many other attempts of an endpoint are read in the search for its failures. */
export const MAX_SKIPPED = 500;

/** Whether `Stats` counts it. */
const isCounted = ({ status, error, event_type }: AttemptRow): boolean =>
  status !== "skipped" && !UNSENT.has(error) && event_type !== "webhook.test";

export async function listIntervalAttempts(
  d: AttemptSourceDeps,
  request: IntervalRequest,
): Promise<IntervalPage> {
  const { position, limit } = request, attempts: IntervalPage["attempts"] = [];
  const endpoints = request.endpoints.filter((id) => position === null || id >= position.endpoint);
  let isPartial = false;
  for (let groups = 0; endpoints.length > 0; groups++) {
    const maxGroups = attempts.length === 0 ? MAX_GROUPS_PER_EMPTY_PAGE : MAX_GROUPS_PER_PAGE;
    if (groups >= maxGroups || attempts.length === limit) {
      return { attempts, isPartial, next: { endpoint: endpoints[0]! } };
    }
    const group = endpoints.splice(0, GROUP_SIZE), room = limit - attempts.length;
    const { found, isCut } = await newestOfGroup(
      d,
      group,
      request,
      groups === 0 ? position?.before : undefined,
      room + 1,
    );
    isPartial ||= isCut;
    attempts.push(...found.slice(0, room));
    if (found.length > room) {
      return { attempts, isPartial, next: { endpoint: group[0]!, before: attempts.at(-1)!.row.id } };
    }
  }
  return { attempts, isPartial, next: null };
}

async function newestOfGroup(
  d: AttemptSourceDeps,
  group: readonly EndpointId[],
  { since, until, failedOnly }: IntervalRequest,
  before: string | undefined,
  limit: number,
): Promise<{ found: IntervalPage["attempts"]; isCut: boolean }> {
  const statuses = failedOnly ? ["failed", "dead"] as const : undefined;
  const ids = idRangeOf({ since, until });
  const to = before !== undefined && before < ids.to! ? before : ids.to;
  let newest: IntervalPage["attempts"] = [], isCut = false;
  for (let i = 0; i < group.length; i += READS_AT_ONCE) {
    // Once the page is full, only newer attempts matter.
    const from = newest.length === limit ? newest.at(-1)!.row.id : ids.from;
    await Promise.all(
      group.slice(i, i + READS_AT_ONCE).map(async (endpoint) => {
        let taken = 0, skipped = 0;
        for await (const row of candidateAttempts(d, endpoint, statuses, { from, to, reverse: true })) {
          if (failedOnly && (row.status === "succeeded" || !isCounted(row))) {
            if (++skipped < MAX_SKIPPED) continue;
            isCut = true;
            break;
          }
          if (row.created_at < since || row.created_at >= until || !isCounted(row)) continue;
          newest.push({ endpoint, row });
          if (++taken === limit) break;
        }
      }),
    );
    newest = newest.sort((a, b) => a.row.id < b.row.id ? 1 : -1).slice(0, limit);
  }
  return { found: newest, isCut };
}
