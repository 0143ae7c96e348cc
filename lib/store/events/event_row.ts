/**
 * The row of an event as it is stored: bytes, which are compact, and which Deno KV takes without V8's serialiser.
 *
 *     0   format: 1, or 2 with channels or a raw type, or 3 with a compressed body, so that an earlier release refuses
 *         what it would misread
 *         + 128: it has item types
 *     1   ids, two bits each from the lowest: id, tenant, identity, partner (0 none, 1 plain, 2 other)
 *     2   kind by its place in `EVENT_SOURCES`
 *         + 8: the owner is the identity and left out
 *         + 16: `at` is stored, as it differs from the key's time
 *         + 32: its producer gave it an id, which is in a row of its own.
 *         + 64: it has channels
 *         + 128: it has a raw type
 *     3   body: 0 erased, 1 in chunk rows or compressed, 2 the envelope
 *         3 + n: its data alone, under the head ENVELOPE_HEADS[n], or [n + 1] if the type's length is padded
 *     4…  the ids that are there, the type, the owner, the sequence (0: none), `at`,
 *         the channels (one text, joined by commas), the raw type, the item types (as the channels),
 *         then the number of chunk rows, or the body's bytes to the end
 *
 * A compressed body follows the number of chunk rows, which may be 0: a byte that says 2 or 3 + n as above, the
 * envelope's length, and a Zstandard frame that continues in the chunk rows. An event with a given id keeps format 1
 * or 2, because an application's older `mod.ts` reads its fields, though never its body, to report a duplicate.
 *
 * The first event of a custom owner:
 *
 *     1  4  3  3   01MA1J…M4X4    20 order.paid   20 order-1001   1          {"order_id":"ord_1001",…}
 *                  tenant, plain  type            owner           sequence   data
 *
 * A number is in groups of seven bits, the lowest first, 128 set on all but the last. A text is the number 2
 * × length + wide, then one byte a character, or two if wide, which keeps any string as it is. A plain id has
 * its kind's prefix and 26 more characters. Only those are stored.
 *
 * An event of low priority has a padded sequence, which ends in a further group of zero: 1 is `129 0`. No flag is free,
 * and earlier releases and the SQL views read the same number from it (U1). The type's length is padded in the same way
 * for the heads that name the owner, because an application's older `mod.ts` refuses a row with a higher byte 3.
 *
 * O3: the head is left out only if it is, byte for byte, what `envelopeHead` makes of the other fields. Else
 * the whole envelope is stored. Either way what is read is what was written.
 */
import { Buffer } from "node:buffer";
import { concatBytes } from "../../bytes.ts";
import { ENVELOPE_HEADS } from "../../events/envelope.ts";
import { invariant } from "../../errors.ts";
import { type EventId, type EventKey, idOfKey, PREFIX, SOURCE_NAMES, ulidTime } from "../../ids.ts";
import { MAX_LARGE_PAYLOAD_BYTES } from "../../limits.ts";
import { MAX_CHUNK_BYTES } from "../kv.ts";
import type { EventRow } from "../rows/events.ts";
import { compress, decompress, MIN_COMPRESSED_BYTES } from "./payload/compression.ts";
import { cutIntoChunks, type PayloadLayout, tailChunks } from "./payload/layout.ts";
import { UnmigratedStoreError } from "../versions/unmigrated.ts";

/** A row as readers see it. `body` is put together when it is first asked for. */
export interface StoredRow extends EventRow {
  readonly erased: boolean;
  /** How many chunk rows hold the envelope or its end; 0 if none does. */
  readonly chunks: number;
  /** The envelope's length, uncompressed. For plain chunk rows it is rounded up to whole chunks. */
  readonly bodyBytes: number;
  /** The envelope, from the values of all its chunk rows. */
  join(chunks: readonly Uint8Array[]): Uint8Array<ArrayBuffer>;
}

const FORMAT = 1, EXTENDED_FORMAT = 2, COMPRESSED_FORMAT = 3;
const ITEM_TYPES = 128;
/** Where the fields begin: byte 4. */
const FIELDS = 4;
const KIND_BITS = 7, OWNER_IS_IDENTITY = 8, OTHER_TIME = 16, GIVEN_ID = 32, CHANNELS = 64, RAW_TYPE = 128;
invariant(SOURCE_NAMES.length <= KIND_BITS + 1, "O3 (an event's row has room for the place of its kind)");
// One chunk more is for what compression adds to bytes that do not compress.
invariant(
  MAX_LARGE_PAYLOAD_BYTES / MAX_CHUNK_BYTES + 1 < 128,
  "O3 (the number of a payload's chunks fits one byte)",
);
const NO_ID = 0, PLAIN_ID = 1, OTHER_ID = 2;
const ERASED = 0, CHUNKS = 1, ENVELOPE = 2, DATA = 3;
const NEWEST = ENVELOPE_HEADS.length - 1;
/** Characters of a prefix with its underscore, and of an id. */
const PREFIX_LENGTH = 4, ID_LENGTH = 30;
const CLOSING_BRACE = 0x7d;
// deno-lint-ignore no-control-regex -- the range is what one byte holds
const WIDE = /[^\x00-\xff]/;

// --- Writing -----------------------------------------------------------------------------------------

// All fields are written here first, as their length is known only at the end. A row is a copy of it.
let scratch = new Uint8Array(1_024);
let end = 0;

/**
 * The values to store under an event's key and under those of its chunks.
 * @param omitsHead false while a release may be running that does not know the newest head (U1)
 */
export function encodeEvent(
  key: EventKey,
  row: EventRow & { body: Uint8Array },
  layout: PayloadLayout,
  omitsHead: boolean = true,
): { value: Uint8Array<ArrayBuffer>; chunks: Uint8Array[] } {
  const { body } = row, isLarge = body.length > MAX_CHUNK_BYTES;
  if (layout === "plain" && isLarge) {
    const chunks = cutIntoChunks(body);
    return { value: encodeEventRow(key, { ...row, body: chunks.length }), chunks };
  }
  const { form, stored } = omitsHead ? withoutHead(key, row, body) : { form: ENVELOPE, stored: body };
  if (layout === "plain" || stored.length < MIN_COMPRESSED_BYTES) {
    putFields(key, row, form);
    return { value: rowEndingIn(stored), chunks: [] };
  }
  const frame = compress(stored);
  putFields(key, row, CHUNKS, form >= DATA);
  if (!row.given) scratch[0] = COMPRESSED_FORMAT | scratch[0]! & ITEM_TYPES;
  const countAt = end++;
  scratch[end++] = form;
  putNumber(body.length);
  // A large payload stays out of the row however well it compresses, so that a page of rows is quick to expand (L1).
  const chunks = isLarge ? cutIntoChunks(frame) : layout === "paged" ? tailChunks(frame, end) : [];
  scratch[countAt] = chunks.length;
  const inRow = chunks.reduce((left, chunk) => left - chunk.length, frame.length);
  return { value: rowEndingIn(frame.subarray(0, inRow)), chunks };
}

/** The value to store under the event's key, uncompressed. */
export function encodeEventRow(key: EventKey, row: EventRow): Uint8Array<ArrayBuffer> {
  const { body } = row;
  if (body === null || typeof body === "number") {
    putFields(key, row, body === null ? ERASED : CHUNKS);
    if (body !== null) putNumber(body);
    return scratch.slice(0, end);
  }
  const { form, stored } = withoutHead(key, row, body);
  putFields(key, row, form);
  return rowEndingIn(stored);
}

function withoutHead(key: EventKey, row: EventRow, body: Uint8Array): { form: number; stored: Uint8Array } {
  // The padding of the type's length adds one to the form.
  const head = headLength(key, row, body);
  return head === 0
    ? { form: ENVELOPE, stored: body }
    : { form: DATA + NEWEST - 1, stored: body.subarray(head, -1) };
}

/** @param padsType the body is stored without its head */
function putFields(key: EventKey, row: EventRow, bodyForm: number, padsType = bodyForm >= DATA): void {
  const { type, tenant, identity, partner, owner, seq, at } = row;
  const id = row.id ?? null, channels = row.channels?.join() ?? null, rawType = row.raw_type ?? null;
  const itemTypes = row.item_types?.join() ?? null;
  reserve(
    type.length + owner.length + lengthOf(id) + lengthOf(tenant) + lengthOf(identity) + lengthOf(partner) +
      lengthOf(channels) + lengthOf(rawType) + lengthOf(itemTypes),
  );
  const idForm = formOf(id, PREFIX.event), tenantForm = formOf(tenant, PREFIX.tenant);
  const identityForm = formOf(identity, PREFIX.identity), partnerForm = formOf(partner, PREFIX.partner);
  const ownerIsIdentity = owner === identity, otherTime = at !== ulidTime(key);
  const extensions = (channels === null ? 0 : CHANNELS) | (rawType === null ? 0 : RAW_TYPE);
  scratch[0] = (extensions === 0 ? FORMAT : EXTENDED_FORMAT) | (itemTypes === null ? 0 : ITEM_TYPES);
  scratch[1] = idForm | tenantForm << 2 | identityForm << 4 | partnerForm << 6;
  scratch[2] = SOURCE_NAMES.indexOf(row.kind) | (ownerIsIdentity ? OWNER_IS_IDENTITY : 0) |
    (otherTime ? OTHER_TIME : 0) | (row.given ? GIVEN_ID : 0) | extensions;
  scratch[3] = bodyForm;
  end = FIELDS;
  putId(id, idForm);
  putId(tenant, tenantForm);
  putId(identity, identityForm);
  putId(partner, partnerForm);
  putText(type, padsType);
  if (!ownerIsIdentity) putText(owner);
  putNumber(seq ?? 0);
  if (row.low) padNumber();
  if (otherTime) putNumber(at);
  if (channels !== null) putText(channels);
  if (rawType !== null) putText(rawType);
  if (itemTypes !== null) putText(itemTypes);
}

function rowEndingIn(stored: Uint8Array): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(end + stored.length);
  bytes.set(scratch.subarray(0, end));
  bytes.set(stored, end);
  return bytes;
}

const lengthOf = (text: string | null) => text === null ? 0 : text.length;

function reserve(characters: number): void {
  const bytes = 2 * characters + 128;
  if (scratch.length < bytes) scratch = new Uint8Array(bytes);
}

function formOf(id: string | null, prefix: string): number {
  if (id === null) return NO_ID;
  const plain = id.length === ID_LENGTH && id.startsWith(prefix) && id[PREFIX_LENGTH - 1] === "_" &&
    !WIDE.test(id);
  return plain ? PLAIN_ID : OTHER_ID;
}

function putId(id: string | null, form: number): void {
  if (form === PLAIN_ID) putNarrow(id!, PREFIX_LENGTH);
  else if (form === OTHER_ID) putText(id!);
}

function putText(text: string, isPadded = false): void {
  const wide = WIDE.test(text);
  putNumber(2 * text.length + (wide ? 1 : 0));
  if (isPadded) padNumber();
  if (!wide) return putNarrow(text, 0);
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    scratch[end++] = code & 255;
    scratch[end++] = code >> 8;
  }
}

function putNarrow(text: string, from: number): void {
  for (let i = from; i < text.length; i++) scratch[end++] = text.charCodeAt(i);
}

function putNumber(n: number): void {
  for (; n > 127; n = Math.floor(n / 128)) scratch[end++] = n % 128 + 128;
  scratch[end++] = n;
}

function padNumber(): void {
  scratch[end - 1]! += 128;
  scratch[end++] = 0;
}

const headOf = (key: EventKey, row: Omit<EventRow, "body">, place: number): string =>
  ENVELOPE_HEADS[place]!({
    id: row.id ?? idOfKey(key),
    type: row.type,
    occurredAt: row.at,
    tenant: row.tenant,
    identity: row.identity,
    owner: row.owner,
    sequence: row.seq,
  });

/** How many bytes of the envelope need not be stored. 0 if it does not begin as its fields say. */
function headLength(key: EventKey, row: EventRow, body: Uint8Array): number {
  const head = headOf(key, row, NEWEST), { length } = head;
  if (body.length <= length || body[body.length - 1] !== CLOSING_BRACE) return 0;
  // Compared as texts of one byte a character, not as UTF-8: then equal texts are equal bytes, whatever they
  // hold.
  return Buffer.from(body.buffer, body.byteOffset, length).toString("latin1") === head ? length : 0;
}

const encoder = new TextEncoder();

// --- Reading -----------------------------------------------------------------------------------------

/**
 * Reads the value under an event's key. Null stays null.
 * @throws UnmigratedStoreError
 * @throws InvariantError for a form of a later release. Nothing is guessed about what was signed (O3).
 */
export function eventRowOf(key: EventKey, value: unknown): StoredRow | null {
  if (value === null) return null;
  if (!(value instanceof Uint8Array)) throw new UnmigratedStoreError();
  return new PackedRow(key, value);
}

const KNOWN_FORM = "O3 (the form of an event row is one that this release reads)";
const WHOLE_ROW = "O3 (an event row has all of its fields)";

class PackedRow implements StoredRow {
  declare readonly id?: EventId;
  declare readonly given?: true;
  declare readonly channels?: string[];
  declare readonly raw_type?: string;
  declare readonly item_types?: string[];
  declare readonly low?: true;
  readonly type: string;
  readonly tenant: EventRow["tenant"];
  readonly identity: EventRow["identity"];
  readonly partner: EventRow["partner"];
  readonly kind: EventRow["kind"];
  readonly owner: string;
  readonly seq: number | null;
  readonly at: number;
  readonly erased: boolean;
  readonly chunks: number;
  readonly #key: EventKey;
  readonly #bytes: Uint8Array;
  /** Where the body begins. */
  readonly #from: number;
  /** What the stored bytes are, as byte 3 says it of a plain body. */
  readonly #form: number;
  /** The length of a compressed envelope. Null: the body is plain. */
  readonly #expandsTo: number | null;
  #body: Uint8Array<ArrayBuffer> | undefined;

  constructor(key: EventKey, bytes: Uint8Array) {
    const format = bytes[0]! & ~ITEM_TYPES;
    invariant(format >= FORMAT && format <= COMPRESSED_FORMAT, KNOWN_FORM);
    const forms = bytes[1]!, flags = bytes[2]!, read = new Reader(bytes);
    const id = read.id(forms & 3, PREFIX.event);
    if (id !== null) this.id = id as EventId;
    if (flags & GIVEN_ID) this.given = true;
    this.tenant = read.id(forms >> 2 & 3, PREFIX.tenant) as EventRow["tenant"];
    this.identity = read.id(forms >> 4 & 3, PREFIX.identity) as EventRow["identity"];
    this.partner = read.id(forms >> 6, PREFIX.partner) as EventRow["partner"];
    const hasLaterHead = read.isPadded();
    this.type = read.text();
    this.kind = SOURCE_NAMES[flags & KIND_BITS]!;
    this.owner = flags & OWNER_IS_IDENTITY ? this.identity! : read.text();
    if (read.isPadded()) this.low = true;
    this.seq = read.number() || null;
    this.at = flags & OTHER_TIME ? read.number() : ulidTime(key);
    if (flags & CHANNELS) this.channels = read.text().split(",");
    if (flags & RAW_TYPE) this.raw_type = read.text();
    if (bytes[0]! & ITEM_TYPES) this.item_types = read.text().split(",");
    this.erased = bytes[3] === ERASED;
    this.chunks = bytes[3] === CHUNKS ? read.number() : 0;
    const isCompressed = bytes[3] === CHUNKS && read.at < bytes.length;
    this.#form = (isCompressed ? read.number() : bytes[3]!) + (hasLaterHead ? 1 : 0);
    invariant(this.#form <= DATA + NEWEST, KNOWN_FORM);
    this.#expandsTo = isCompressed ? read.number() : null;
    invariant(read.at <= bytes.length, WHOLE_ROW);
    this.#key = key;
    this.#bytes = bytes;
    this.#from = read.at;
  }

  get body(): EventRow["body"] {
    if (this.erased) return null;
    return this.chunks || (this.#body ??= this.join([]));
  }

  get bodyBytes(): number {
    return this.#expandsTo ??
      (this.chunks * MAX_CHUNK_BYTES || ((this.body as Uint8Array | null)?.length ?? 0));
  }

  join(chunks: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
    if (this.#form === CHUNKS) return concatBytes(chunks);
    const head = this.#form < DATA ? null : headOf(this.#key, this, this.#form - DATA);
    let stored = this.#bytes.subarray(this.#from);
    if (this.#expandsTo !== null) {
      const frame = chunks.length === 0 ? stored : concatBytes([stored, ...chunks]);
      stored = decompress(frame, this.#expandsTo - (head === null ? 0 : head.length + 1));
    }
    if (head === null) return new Uint8Array(stored);
    const envelope = new Uint8Array(head.length + stored.length + 1);
    const { read, written } = encoder.encodeInto(head, envelope);
    // Nearly every head is ASCII, where UTF-8 is one byte a character, too, and faster. Any other is written
    // again.
    if (read !== head.length || written !== head.length) {
      Buffer.from(envelope.buffer).write(head, 0, "latin1");
    }
    envelope.set(stored, head.length);
    envelope[envelope.length - 1] = CLOSING_BRACE;
    return envelope;
  }
}

class Reader {
  at = FIELDS;
  readonly #bytes: Buffer;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  id(form: number, prefix: string): string | null {
    if (form === NO_ID) return null;
    return form === PLAIN_ID
      ? `${prefix}_${this.#characters("latin1", ID_LENGTH - PREFIX_LENGTH)}`
      : this.text();
  }

  text(): string {
    const size = this.number(), length = size >> 1;
    return size & 1 ? this.#characters("utf16le", 2 * length) : this.#characters("latin1", length);
  }

  /** Whether the next number ends in a further group of zero. */
  isPadded(): boolean {
    let last = this.at;
    while (this.#bytes[last]! >= 128) last++;
    return last > this.at && this.#bytes[last] === 0;
  }

  number(): number {
    for (let n = 0, unit = 1;; unit *= 128) {
      const group = this.#bytes[this.at++];
      invariant(group !== undefined, WHOLE_ROW);
      if (group < 128) return n + group * unit;
      n += (group - 128) * unit;
    }
  }

  #characters(encoding: "latin1" | "utf16le", bytes: number): string {
    return this.#bytes.toString(encoding, this.at, this.at += bytes);
  }
}
