/**
 * Checks the server's messages before `pg` parses them. `pg` trusts the server: it buffers up to 4 GB for one message,
 * reads past the end of a row, and accepts a login that the server never completed.
 */
import { Buffer } from "node:buffer";

/** Far more than a row of ours has. Another protocol's first bytes, read as a length, are usually more. */
const MAX_MESSAGE_BYTES = 16 * 1024 * 1024;
const BUFFER_BYTES = 65_536;
/** A message starts with its type and its length. */
export const HEADER_BYTES = 5;
const AUTHENTICATION = 0x52;
export const DATA_ROW = 0x44, ERROR = 0x45, READY_FOR_QUERY = 0x5a;

/** Both throw to end the connection. */
export interface LoginChecks {
  /** @param request the body of an Authentication message, valid during the call */
  authentication(request: Buffer): void;
  readyForQuery(): void;
}

/** The receive buffer of one connection. It releases only complete, well-formed messages. */
export class MessageGuard {
  #buffer = Buffer.allocUnsafeSlow(BUFFER_BYTES);
  /** The bytes of an incomplete message lie between these two. */
  #from = 0;
  #to = 0;
  /** An error ends a login that is not complete, whatever follows it. */
  #sawError = false;

  constructor(private readonly login: LoginChecks) {}

  /** Where the next read goes. This overwrites the messages that were released before. */
  freeSpace(): Uint8Array {
    if (this.#from === this.#to) this.#from = this.#to = 0;
    const size = Math.max(BUFFER_BYTES, this.#nextSize());
    if (this.#from > 0 || size !== this.#buffer.length) {
      const next = size === this.#buffer.length ? this.#buffer : Buffer.allocUnsafeSlow(size);
      this.#to = this.#buffer.copy(next, 0, this.#from, this.#to);
      this.#from = 0;
      this.#buffer = next;
    }
    return this.#to === 0 ? this.#buffer : this.#buffer.subarray(this.#to);
  }

  /**
   * @param length how many bytes were read into `freeSpace()`
   * @throws AddressError when the login cannot succeed, another error when a message is malformed
   */
  completeMessages(length: number): Buffer {
    const start = this.#from;
    this.#to += length;
    for (let size; (size = this.#nextSize()) > 0 && this.#from + size <= this.#to; this.#from += size) {
      const type = this.#buffer[this.#from], body = this.#from + HEADER_BYTES, end = this.#from + size;
      if (type === DATA_ROW) checkRow(this.#buffer, body, end);
      else if (type === AUTHENTICATION) this.login.authentication(this.#buffer.subarray(body, end));
      else if (type === ERROR) this.#sawError = true;
      else if (type === READY_FOR_QUERY && !this.#sawError) this.login.readyForQuery();
    }
    return this.#buffer.subarray(start, this.#from);
  }

  /** Bytes of the next message. 0: its header has not arrived. */
  #nextSize(): number {
    if (this.#to - this.#from < HEADER_BYTES) return 0;
    const length = this.#buffer.readInt32BE(this.#from + 1);
    if (length < 4 || length > MAX_MESSAGE_BYTES) throw new RangeError(`a message of ${length} bytes`);
    return 1 + length;
  }
}

/** A row is a count, then for each value its length (-1: null) and its bytes. */
function checkRow(buffer: Buffer, body: number, end: number): void {
  let at = body + 2, left = at <= end ? buffer.readUInt16BE(body) : 0;
  for (; left > 0 && at + 4 <= end; left--) {
    const length = buffer.readInt32BE(at);
    if (length < -1) break;
    at += 4 + Math.max(length, 0);
  }
  if (left > 0 || at !== end) throw new RangeError("a row whose values do not fill it");
}
