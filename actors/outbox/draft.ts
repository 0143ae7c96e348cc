/**
 * What one command of an owner sees and writes, on top of the commands before it in its turn (`turn.ts`). Here an
 * event gets its number and its bytes.
 */
import { channelChars } from "../../lib/events/channels.ts";
import { invariant } from "../../lib/errors.ts";
import { type EventKey, type GivenId, idOfKey, type Ids, ulidTime } from "../../lib/ids.ts";
import { indexRoom } from "../../lib/store/events/event_index.ts";
import { eventRowOf } from "../../lib/store/events/event_row.ts";
import { eventWrites, type StoredEvent, unpack } from "../../lib/store/events/event_store.ts";
import type { PayloadLayout } from "../../lib/store/events/payload/layout.ts";
import type { Key, KvKey } from "../../lib/store/key.ts";
import { type Check, setRow, type Write } from "../../lib/store/kv.ts";
import { nextSequence } from "../../lib/store/live/sequence_floor.ts";
import { ownerName } from "../../lib/store/orders.ts";
import { HOLE_KEPT_MS, orderKeys } from "../../lib/store/rows/order.ts";
import { type EventAlias, eventKeys } from "../../lib/store/rows/events.ts";
import type { OwnerRef } from "../../lib/store/rows/owners.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import { keyBytes } from "../../lib/store/commit/measure.ts";
import type { Appended, NewEvent, Tx } from "./owner.ts";
import type { Turn } from "./turn.ts";
import { payloadBytes } from "../../lib/store/events/payload/extras.ts";
import { allowsVersion, FORMAT_11 } from "../../lib/store/versions/formats.ts";
import { requireRepeat } from "./repeats.ts";
import { aboutOf, storedEventOf } from "./stored_event.ts";

export type Written = Write & { op: "set" | "delete" };

/** The event that an owner has under an id. */
interface First {
  appended: Appended;
  checksum: EventAlias["checksum"];
  /** Null: retention has removed it. */
  read(): StoredEvent | Promise<StoredEvent | null>;
}

/** At most what the key of a new event's row takes: a family and a ULID. */
const FRESH_KEY_BYTES = 50;
/** With longer ids and owners, a full batch may leave no room in its commit for the keys of further chunk rows. */
const SHORT_ALIAS_CHARS = 128;

/** A key as text, for maps. */
export const nameOf = (key: KvKey): string => JSON.stringify(key);

export class Draft implements Tx {
  readonly writes = new Map<string, Written>();
  readonly fresh: Write[] = [];
  readonly events: StoredEvent[] = [];
  readonly commitListeners: ((versionstamp: string) => void)[] = [];
  readonly now: number;
  lastAppended: Appended | null = null;
  indexRows = 0;
  bytes = 0;
  keyBytes = 0;
  seq: number;

  constructor(readonly turn: Turn) {
    this.now = turn.deps.now();
    this.seq = turn.seq;
  }

  get owner(): OwnerRef {
    return this.turn.owner;
  }

  get tenant(): TenantRow {
    return this.turn.tenant;
  }

  get ids(): Ids {
    return this.turn.deps.ids;
  }

  async get<T>(key: Key<T>): Promise<T | null> {
    const name = nameOf(key);
    const written = this.writes.get(name) ?? this.turn.written(name);
    if (written !== undefined) {
      return written.op === "set" ? structuredClone(written.value) as T : null;
    }
    // A copy. A command that runs again must not see what its first run did to the value.
    return structuredClone(await this.turn.read(key, name)) as T | null;
  }

  set<T>(key: Key<T>, value: T, expireIn?: number): void {
    this.#put(setRow(key, value, { ...expireIn !== undefined && { expireIn } }), sizeOf(value));
  }

  check(check: Check): void {
    this.turn.check(check);
  }

  onCommit(listener: (versionstamp: string) => void): void {
    this.commitListeners.push(listener);
  }

  onConflict(listener: () => void): void {
    this.turn.conflictListeners.push(listener);
  }

  delete(key: KvKey): void {
    this.#put({ op: "delete", key }, 0);
  }

  #put(write: Written, bytes: number): void {
    invariant(this.turn.mayWrite(write.key), "O2 (an owner's state is written by its own turns)");
    const ofKey = keyBytes(write.key);
    this.bytes += bytes + ofKey;
    this.keyBytes += ofKey;
    this.writes.set(nameOf(write.key), write);
  }

  async append(event: NewEvent): Promise<Appended> {
    const alias = event.event_id ?? event.id ?? null;
    if (alias !== null && event.isUnseen) this.turn.assumeAbsent(eventKeys.eventAlias(alias, this.owner));
    const full = event.always ? null : this.turn.deps.storage?.refusal(this.tenant);
    // An owner's first event is no duplicate, and its commit checks that the owner still has no meta row.
    const { counts, meta } = this.turn;
    const isFirst = !full && counts && this.seq === meta.seq && meta.versionstamp === null;
    const before = alias === null || isFirst ? null : await this.#firstUnder(alias);
    if (before !== null) {
      if (this.#mustMatch(event, before.appended)) {
        const { appended, checksum } = before,
          isPending = this.events.some(({ key }) => key === appended.key);
        requireRepeat({ ...appended, checksum, isPending, stored: await before.read() }, event);
      }
      return this.lastAppended = before.appended;
    }
    if (full) throw full;
    const place = { owner: this.owner, tenant: this.tenant, seq: counts ? this.#nextSequence() : null };
    const { staged } = event,
      stored = staged?.event ?? storedEventOf(event, this.ids.ulid() as EventKey, place);
    if (staged !== undefined) {
      this.check(staged.marker);
      this.delete(staged.marker.key);
    }
    this.seq = stored.seq ?? this.seq;
    const omitsHead = allowsVersion(this.turn.deps.schema, FORMAT_11);
    const writes = staged?.writes ?? eventWrites(stored, aboutOf(event), this.#layoutFor(alias), omitsHead);
    for (const write of writes) {
      if (write.op === "set" && write.fresh) {
        this.keyBytes += FRESH_KEY_BYTES;
        this.fresh.push(write);
      } else if (write.op !== "enqueue") this.#put(write, 150);
    }
    const index = indexRoom(stored);
    this.indexRows += index.mutations;
    // Counted uncompressed, so that what fits a command does not depend on its content. That also covers chunk rows.
    this.bytes += (event.event_id === undefined ? 150 : 300) + (staged ? 0 : payloadBytes(stored)) +
      index.bytes + optionalBytes(stored);
    this.events.push(stored);
    this.lastAppended = appended(stored, alias, false);
    if (event.warnings !== undefined) this.lastAppended.warnings = event.warnings;
    return this.lastAppended;
  }

  #nextSequence(): number {
    const next = nextSequence(this.seq, this.turn.floor);
    if (next > this.seq + 1) {
      this.set(orderKeys.hole(ownerName(this.owner), next - 1), this.seq + 1, HOLE_KEPT_MS);
    }
    return next;
  }

  /**
   * Svix's API and the sources have rules of their own for a used id. A computed id that is the first event's stands
   * for the same content.
   */
  #mustMatch(event: NewEvent, first: Appended): boolean {
    return event.event_id !== undefined && !event.asMessage && this.owner.kind !== "source" &&
      event.id !== first.id;
  }

  #layoutFor(alias: GivenId | null): PayloadLayout {
    const { payloadLayout = "plain" } = this.turn.deps;
    const hasLongKey = alias !== null && alias.length + this.owner.id.length > SHORT_ALIAS_CHARS;
    return payloadLayout === "paged" && hasLongKey ? "compressed" : payloadLayout;
  }

  /**
   * The event first appended under this id. The commit does not check this read.
   * The alias is this owner's own, and every commit of the owner checks its meta row. Without an owner there is
   * none, and the commit checks the alias.
   */
  async #aliasOf(id: GivenId): Promise<EventAlias | null> {
    const key = eventKeys.eventAlias(id, this.owner);
    if (!this.turn.counts) return await this.get(key);
    const written = this.writes.get(nameOf(key)) ?? this.turn.written(nameOf(key));
    if (written?.op === "set") return written.value as EventAlias;
    return (await this.turn.deps.kv.get(key)).value;
  }

  async appendedAs(alias: GivenId): Promise<Appended | null> {
    return (await this.#firstUnder(alias))?.appended ?? null;
  }

  async #firstUnder(alias: GivenId): Promise<First | null> {
    const seen = await this.#aliasOf(alias);
    if (seen === null) return null;
    const { key, checksum } = seen;
    const here = this.events.find((event) => event.key === key) ?? this.turn.eventOf(key);
    if (here !== undefined) return { appended: appended(here, alias, true), checksum, read: () => here };
    const { kv } = this.turn.deps, row = eventRowOf(key, (await kv.get(eventKeys.event(key))).value);
    // A failover between the two reads may have lost the event together with its alias.
    if (!row && (await kv.get(eventKeys.eventAlias(alias, this.owner))).value?.key !== key) return null;
    const gone = { type: "", seq: 0, at: ulidTime(key) }; // pruned by retention; the alias still holds the id
    return {
      appended: appended({ id: idOfKey(key), ...(row ?? gone), key }, alias, true),
      checksum,
      read: async () => row && await unpack(kv, key, row),
    };
  }
}

/** The size of the fields that few events have. */
const optionalBytes = ({ channels, raw_type, item_types }: StoredEvent): number =>
  channelChars(channels) + sizeOf(raw_type ?? "") + sizeOf(item_types?.join() ?? "");

function appended(
  event: Pick<StoredEvent, "id" | "key" | "type" | "seq" | "at">,
  event_id: GivenId | null,
  duplicate: boolean,
): Appended {
  const { id, key, type, seq, at } = event;
  return { id, event_id, key, type, sequence: seq ?? 0, occurred_at: at, duplicate };
}

/** The rough size when serialised. It is good enough to keep a commit within its limit. */
function sizeOf(value: unknown): number {
  if (typeof value === "string") return value.length * 2;
  if (value instanceof Uint8Array) return value.length;
  if (typeof value !== "object" || value === null) return 16;
  let size = 16;
  for (const [name, member] of Object.entries(value)) size += name.length + 8 + sizeOf(member);
  return size;
}
