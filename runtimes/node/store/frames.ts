/**
 * Length-prefixed binary messages between the event loop and the store's threads. A whole commit, or a batch of
 * reads, is one buffer: posting an object for each row would cost more than SQLite needs to write it.
 */
import { Buffer } from "node:buffer";

const INITIAL_BYTES = 16_384;
/** A buffer that grew beyond this is dropped after its message. */
const MAX_KEPT_BYTES = 1_048_576;

/** Builds one message after another in a buffer that it reuses. */
export class FrameWriter {
  #buffer: Buffer = Buffer.allocUnsafeSlow(INITIAL_BYTES);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  byte(value: number): this {
    this.#reserve(1);
    this.#buffer[this.#length++] = value;
    return this;
  }

  number(value: number): this {
    this.#reserve(8);
    this.#length = this.#buffer.writeDoubleLE(value, this.#length);
    return this;
  }

  bytes(value: Uint8Array): this {
    this.#prefix(value.length);
    this.#buffer.set(value, this.#length);
    this.#length += value.length;
    return this;
  }

  /** An encoded key, which has one character for each byte. It is read back with `bytes`. */
  key(encoded: string): this {
    this.#prefix(encoded.length);
    this.#length += this.#buffer.write(encoded, this.#length, "latin1");
    return this;
  }

  /** Returns the message, and starts the next. */
  finish(): ArrayBuffer {
    const frame = this.#buffer.buffer.slice(0, this.#length) as ArrayBuffer;
    this.reset();
    return frame;
  }

  reset(): void {
    this.#length = 0;
    if (this.#buffer.length > MAX_KEPT_BYTES) this.#buffer = Buffer.allocUnsafeSlow(INITIAL_BYTES);
  }

  #prefix(length: number): void {
    this.#reserve(4 + length);
    this.#length = this.#buffer.writeUInt32LE(length, this.#length);
  }

  #reserve(bytes: number): void {
    if (this.#length + bytes <= this.#buffer.length) return;
    const larger = Buffer.allocUnsafeSlow(Math.max(2 * this.#buffer.length, this.#length + bytes));
    this.#buffer.copy(larger, 0, 0, this.#length);
    this.#buffer = larger;
  }
}

export class FrameReader {
  readonly #view: DataView;
  #offset = 0;

  constructor(readonly frame: ArrayBuffer) {
    this.#view = new DataView(frame);
  }

  get done(): boolean {
    return this.#offset >= this.frame.byteLength;
  }

  byte(): number {
    return this.#view.getUint8(this.#offset++);
  }

  number(): number {
    return this.#view.getFloat64((this.#offset += 8) - 8, true);
  }

  /** A view of the message, not a copy. */
  bytes(): Uint8Array {
    const length = this.#view.getUint32(this.#offset, true), start = this.#offset + 4;
    this.#offset = start + length;
    return new Uint8Array(this.frame, start, length);
  }
}
