/**
 * What an endpoint's audit trail says about a past event. A delivery that was never attempted has no row, so only the
 * endpoint's settings at that time tell whether it was matched. Each edit has an audit row, which may
 * also say what the edit did to matching.
 */
import { PREFIX, ulidFloor } from "../../../lib/ids.ts";
import { DAY_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { isServiceEvent, isSubscribed } from "../../../lib/events/match.ts";
import { rowsIn } from "../../../lib/store/events/blocks.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { type AuditRow, controlKeys } from "../../../lib/store/rows/control.ts";
import { type EndpointRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import type { Pace } from "./pace.ts";
import type { Doubt } from "./report.ts";
import type { CheckedEvent } from "./suspects.ts";

const CREATED = "webhook.created", EDITED = "webhook.updated", TENANT_EDITED = "tenant.updated";
const CANCELLED = "webhook.deliveries_cancelled", SKIPPED = "webhook.event_skipped";
/** These move the endpoint's `updated_at`, and change nothing about matching. */
const TOUCHED = [
  "webhook.secret_rotated",
  "webhook.transformation_changed",
  "webhook.transformation_removed",
];
const ACTIONS = new Set([CREATED, EDITED, TENANT_EDITED, CANCELLED, SKIPPED, ...TOUCHED]);

/** A change may be committed this long after the time that it states. */
const LATE_COMMIT_MS = MINUTE_MS;
/** Changes that are kept in memory. Anything before them is in doubt. */
const MAX_CHANGES = 2_000;
/** The shortest retention, and the day by which a result outlives its event. */
const RESULT_KEPT_MS = 2 * DAY_MS;

type Change = Pick<AuditRow, "action" | "at" | "before"> & { versionstamp: string };

export class EndpointHistory {
  /** @param changes oldest first, and complete after `knownFrom` */
  private constructor(readonly row: EndpointRow, readonly changes: Change[], readonly knownFrom: number) {}

  /** @param since the time of the oldest event that will be asked about */
  static async read(kv: Kv, row: EndpointRow, since: number, pace: Pace): Promise<EndpointHistory> {
    const range = { from: `${PREFIX.audit}_${ulidFloor(since - LATE_COMMIT_MS)}`, reverse: true };
    const changes: Change[] = [];
    for await (
      const { value, versionstamp } of rowsIn(kv, controlKeys.auditOf(scopeOfEndpoint(row)), range)
    ) {
      await pace.step(1);
      const { action, at, before, subject } = value;
      if (subject !== row.id && subject !== row.tenant_id || !ACTIONS.has(action)) continue;
      if (changes.push({ action, at, before, versionstamp }) === MAX_CHANGES) {
        return new EndpointHistory(row, changes.reverse(), at + LATE_COMMIT_MS);
      }
    }
    return new EndpointHistory(row, changes.reverse(), -Infinity);
  }

  /** Whether the endpoint matched an event that its present rules take. */
  matched(event: CheckedEvent): boolean | Doubt {
    if (event.at <= this.knownFrom) return "rules_changed";
    const later = this.changes.filter((change) => follows(change, event));
    const created = later.find(({ action }) => action === CREATED);
    if (created !== undefined) return created.at < event.at && "rules_changed";
    const edits = later.filter(({ action }) => action === EDITED).map(({ before }) => before);
    if (!edits.every((before) => before !== undefined)) return "rules_changed";
    // The fan-out may have run under any version since the event, so all of them must take it.
    const took = edits.flatMap(({ events }) =>
      events === undefined ? [] : isSubscribed(event, { ...this.row, events })
    );
    if (took[0] === false) return false;
    if (took.includes(false) || edits.some(({ other_rules }) => other_rules)) return "rules_changed";
    if (isServiceEvent(event) && later.some(({ action }) => action === TENANT_EDITED)) return "rules_changed";

    // Only an edit enables an endpoint. When the service disables one, every release moves its `updated_at`.
    const { enabled, updated_at } = edits[0] ?? this.row;
    const wasTouched = later.some(({ action, at }) =>
      TOUCHED.includes(action) && Math.abs(at - updated_at) <= LATE_COMMIT_MS
    );
    return enabled || updated_at > event.at && !wasTouched || "disabled";
  }

  /** An audit row does not say which deliveries were chosen, and the mark of a cancelled one is lost with its job. */
  mayHaveCancelled(since: number, includeSkips: boolean): boolean {
    return since <= this.knownFrom ||
      this.changes.some(({ action, at }) =>
        at >= since && (action === CANCELLED || includeSkips && action === SKIPPED)
      );
  }

  /** A retention that was shortened during a pass, and then extended, may remove results and leave their events. */
  mayHaveShortenedRetention(event: CheckedEvent): boolean {
    const isLate = ({ action, at }: Change): boolean =>
      action === TENANT_EDITED && at > event.at + RESULT_KEPT_MS;
    return this.changes.filter(isLate).length > 1;
  }
}

/** Times decide, unless a change just before the event was committed after it. Copied rows may share a commit. */
function follows({ at, versionstamp }: Change, event: CheckedEvent): boolean {
  return at > event.at || at > event.at - LATE_COMMIT_MS && versionstamp > event.versionstamp;
}
