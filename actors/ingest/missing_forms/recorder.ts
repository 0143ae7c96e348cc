/**
 * Records the events that lack a form, and notices when their sender sends that form again. It sees events at their
 * fan-out, so it covers every way in, and only committed events. `see` only touches memory, and a background task writes
 * the row. The record is best effort: a crash or a failed write loses the buffer.
 */
import { mismatch } from "../../../lib/events/match.ts";
import { appliesToRank, type MissingForm } from "../../../lib/events/missing_forms.ts";
import { rankAt } from "../../../lib/events/payload_versions.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import type { Task } from "../../../lib/runtime/background/task.ts";
import { change } from "../../../lib/store/commit/change.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { setRow } from "../../../lib/store/kv.ts";
import {
  MISSING_FORMS_KEPT_MS,
  type MissingFormEntry,
  missingFormKeys,
} from "../../../lib/store/rows/missing_forms.ts";
import type { Directory } from "../../delivery/endpoints/directory.ts";
import { fittedToRow, FIXED_AFTER_MS, isOpen, merged, mistakeOf } from "./entries.ts";

export const MISSING_FORMS_FLUSH_MS = 2 * SECOND_MS;
/** Above the first limit, further tenants share an entry. Above the second, a new mistake waits for its next event. */
const MAX_BUFFERED_TENANTS = 200, MAX_BUFFERED = 300;
const MAX_SENT_FORMS = 10_000;

export interface MissingFormDeps extends CommitDeps {
  directory: Pick<Directory, "candidates">;
  background: BackgroundRunner;
  failed(what: string, error: unknown): void;
}

/** An entry whose endpoints are still to be found, from its latest event. */
interface Buffered {
  entry: MissingFormEntry;
  event: StoredEvent;
  missing: MissingForm;
}

export class MissingFormRecorder {
  #buffer = new Map<string, Buffered>();
  /** By `mistakeOf`: when the latest event with that form occurred. */
  #sentAt = new Map<string, number>();
  #writing: Promise<void> = Promise.resolve();
  readonly #task: Task;

  constructor(readonly d: MissingFormDeps) {
    const expectsWork = (): boolean => this.#buffer.size > 0;
    this.#task = d.background.task("missing_forms", () => this.flush(), { expectsWork });
    d.background.onStop(() => this.flush());
  }

  see(event: StoredEvent): void {
    if (event.extras === undefined) return;
    const { type, partner: partner_id, at, extras } = event;
    for (const { name: version } of extras.forms) {
      const mistake = mistakeOf({ partner_id, type, version });
      if (this.#sentAt.size < MAX_SENT_FORMS) {
        this.#sentAt.set(mistake, Math.max(at, this.#sentAt.get(mistake) ?? 0));
      }
      // This is the usual case, so it costs one read a minute at the most.
      this.#task.wakeAfter(FIXED_AFTER_MS);
    }
    for (const missing of extras.missing ?? []) if (!missing.unused) this.#add(event, missing);
  }

  #add(event: StoredEvent, missing: MissingForm): void {
    const { type, partner: partner_id, at, id: event_id } = event, { version, error } = missing;
    const mistake = mistakeOf({ partner_id, type, version }), buffer = this.#buffer;
    const hasRoom = buffer.size < MAX_BUFFERED_TENANTS || buffer.has(`${event.tenant} ${mistake}`);
    const tenant_id = hasRoom ? event.tenant : null,
      name = `${tenant_id} ${mistake}`,
      before = buffer.get(name);
    if (before === undefined && buffer.size >= MAX_BUFFERED) return;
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
    buffer.set(name, {
      entry: before ? merged([before.entry, entry]) : entry,
      event: withoutPayload,
      missing,
    });
    this.#task.wakeAfter(MISSING_FORMS_FLUSH_MS);
  }

  /** Writes what this instance has seen. Never rejects. */
  flush(): Promise<void> {
    if (this.#buffer.size + this.#sentAt.size === 0) return this.#writing;
    return this.#writing = this.#writing.then(async () => {
      const buffered = [...this.#buffer.values()], sentAt = this.#sentAt;
      this.#buffer = new Map();
      this.#sentAt = new Map();
      const added: MissingFormEntry[] = [];
      for (const one of buffered) added.push(await withEndpoints(this.d, one));
      await writeEntries(this.d, added, sentAt);
    }).catch((error) => this.d.failed("missing_forms", error));
  }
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
    if (added.length === 0 && !kept.some(isNewlyFixed)) return { unit: null, result: undefined };
    const entries = fittedToRow([...kept, ...added])
      .map((entry): MissingFormEntry => isNewlyFixed(entry) ? { ...entry, fixed: true } : entry);
    const row = { entries, expires_at: now + MISSING_FORMS_KEPT_MS };
    const writes = [setRow(key, row, { expireIn: MISSING_FORMS_KEPT_MS })];
    return { unit: { checks: [{ key, versionstamp }], writes }, result: undefined };
  });
}
