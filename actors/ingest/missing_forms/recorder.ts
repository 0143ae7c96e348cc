/**
 * Records the events that lack a form, and notices when their sender sends that form again. It sees events at their
 * fan-out, so it covers every way in, and only committed events. It writes through a write-behind buffer.
 */
import { mismatch } from "../../../lib/events/match.ts";
import { appliesToRank, type MissingForm } from "../../../lib/events/missing_forms.ts";
import { rankAt } from "../../../lib/events/payload_versions.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { change } from "../../../lib/store/commit/change.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { setRow } from "../../../lib/store/kv.ts";
import {
  MISSING_FORMS_KEPT_MS,
  type MissingFormEntry,
  missingFormKeys,
} from "../../../lib/store/rows/missing_forms.ts";
import { WriteBehind, type WriteBehindDeps } from "../../core/write_behind.ts";
import type { Directory } from "../../delivery/endpoints/directory.ts";
import { fittedToRow, FIXED_AFTER_MS, isOpen, merged, mistakeOf } from "./entries.ts";

export const MISSING_FORMS_FLUSH_MS = 2 * SECOND_MS;
/** Above the first limit, further tenants share an entry. Above the second, a new mistake waits for its next event. */
const MAX_BUFFERED_TENANTS = 200, MAX_BUFFERED = 300;
const MAX_SENT_FORMS = 10_000;

export interface MissingFormDeps extends CommitDeps, WriteBehindDeps {
  directory: Pick<Directory, "candidates">;
}

/** An event that lacks a form, or has the form of the version `sent`. */
type Sighting = { event: StoredEvent } & ({ missing: MissingForm } | { sent: string });

/** An entry whose endpoints are still to be found, from its latest event. */
interface Buffered {
  entry: MissingFormEntry;
  event: StoredEvent;
  missing: MissingForm;
}

interface Sightings {
  /** By tenant and `mistakeOf`. */
  mistakes: Map<string, Buffered>;
  /** By `mistakeOf`: when the latest event with that form occurred. */
  sentAt: Map<string, number>;
}

export class MissingFormRecorder {
  readonly #buffer: WriteBehind<Sighting, Sightings>;

  constructor(d: MissingFormDeps) {
    this.#buffer = new WriteBehind(d, {
      name: "missing_forms",
      merge(buffer = { mistakes: new Map(), sentAt: new Map() }, sighting) {
        if ("sent" in sighting) noteSent(buffer, sighting.event, sighting.sent);
        else noteMissing(buffer, sighting.event, sighting.missing);
        return buffer;
      },
      async write({ mistakes, sentAt }) {
        const added: MissingFormEntry[] = [];
        for (const one of mistakes.values()) added.push(await withEndpoints(d, one));
        await writeEntries(d, added, sentAt);
      },
      isUrgent: ({ mistakes }) => mistakes.size > 0,
    });
  }

  see(event: StoredEvent): void {
    if (event.extras === undefined) return;
    // This is the usual case, so it costs one read a minute at the most.
    for (const { name: sent } of event.extras.forms) this.#buffer.add({ event, sent }, FIXED_AFTER_MS);
    for (const missing of event.extras.missing ?? []) {
      if (!missing.unused) this.#buffer.add({ event, missing }, MISSING_FORMS_FLUSH_MS);
    }
  }
}

function noteSent({ sentAt }: Sightings, { type, partner, at }: StoredEvent, version: string): void {
  const mistake = mistakeOf({ partner_id: partner, type, version });
  if (sentAt.size < MAX_SENT_FORMS) sentAt.set(mistake, Math.max(at, sentAt.get(mistake) ?? 0));
}

function noteMissing({ mistakes }: Sightings, event: StoredEvent, missing: MissingForm): void {
  const { type, partner: partner_id, at, id: event_id } = event, { version, error } = missing;
  const mistake = mistakeOf({ partner_id, type, version });
  const hasRoom = mistakes.size < MAX_BUFFERED_TENANTS || mistakes.has(`${event.tenant} ${mistake}`);
  const tenant_id = hasRoom ? event.tenant : null,
    name = `${tenant_id} ${mistake}`,
    before = mistakes.get(name);
  if (before === undefined && mistakes.size >= MAX_BUFFERED) return;
  const entry = {
    tenant_id,
    partner_id,
    type,
    version,
    count: 1,
    first_at: at,
    last_at: at,
    event_id,
    error,
    endpoints: [],
  };
  const withoutPayload = { ...event, body: null, extras: undefined };
  mistakes.set(name, {
    entry: before ? merged([before.entry, entry]) : entry,
    event: withoutPayload,
    missing,
  });
}

async function withEndpoints(
  d: MissingFormDeps,
  { entry, event, missing }: Buffered,
): Promise<MissingFormEntry> {
  const affected = (await d.directory.candidates(event))
    .filter(({ row }) => mismatch(event, row) === null && appliesToRank(missing, rankAt(row, event.at)));
  return { ...entry, endpoints: affected.map(({ row }) => row.id) };
}

function writeEntries(
  d: CommitDeps,
  added: MissingFormEntry[],
  sentAt: ReadonlyMap<string, number>,
): Promise<void> {
  const isNewlyFixed = (entry: MissingFormEntry): boolean =>
    !entry.fixed && (sentAt.get(mistakeOf(entry)) ?? 0) > entry.last_at;
  return change(d.committer, "missing_forms", async () => {
    const key = missingFormKeys.record(), { value, versionstamp } = await d.kv.get(key), now = d.now();
    const kept = value?.entries.filter((entry) => isOpen(entry, now)) ?? [];
    // A commit that threw may have been applied. An entry then names its latest event already.
    const fresh = added.filter((entry) =>
      !kept.some((old) => old.event_id === entry.event_id && mistakeOf(old) === mistakeOf(entry))
    );
    if (fresh.length === 0 && !kept.some(isNewlyFixed)) return { unit: null, result: undefined };
    const entries = fittedToRow([...kept, ...fresh])
      .map((entry): MissingFormEntry => isNewlyFixed(entry) ? { ...entry, fixed: true } : entry);
    const row = { entries, expires_at: now + MISSING_FORMS_KEPT_MS };
    const writes = [setRow(key, row, { expireIn: MISSING_FORMS_KEPT_MS })];
    return { unit: { checks: [{ key, versionstamp }], writes }, result: undefined };
  });
}
