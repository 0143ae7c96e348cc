/**
 * Reads one HTTP/1.1 response. In: the bytes as they arrive. Out: calls to a `ResponseSink`. Pure.
 *
 * Whatever curl reads is read. But only a response in strict form, with exact framing and nothing behind it, leaves its
 * connection reusable: where any other ends is in doubt.
 *
 * Keeps L1: a response that is too long, or comes in too many pieces, is cut off. A status that was read stands.
 */
import { concatBytes } from "../../bytes.ts";
import type { AttemptCause } from "../../failures/attempt_causes.ts";
import { invariant } from "../../errors.ts";
import { MAX_ANSWER_LINES, MAX_ANSWER_READS, MAX_RESPONSE_BYTES } from "../dial_result.ts";
import { type Framing, LF } from "./bytes.ts";
import { LenientBody } from "./lenient_body.ts";
import { type Field, LenientHead } from "./lenient_head.ts";
import { readStrictHead, strictFields, type StrictHead } from "./strict_head.ts";

export interface ResponseSink {
  /** @param fields decodes the headers, which most responses never need */
  takeHead(status: number, fields: () => readonly Field[]): void;
  takeBody(data: Uint8Array): void;
  /** The response is whole. @param keepAliveMs how long its connection may wait for another request; 0: close it */
  complete(keepAliveMs: number): void;
  /** Nothing more is read, and the connection must be closed. */
  stop(fault: AttemptCause): void;
}

/** A response's head together with its interim responses. curl reads as many bytes. */
export const MAX_RESPONSE_HEAD_BYTES = 307_200;
/** In how many small pieces a head may arrive. Each costs a round of the event loop. */
const MAX_RESPONSE_HEAD_READS = 256;
/** The longest head that counts as strict. A longer one is skimmed, and its connection is not reused. */
const MAX_ANSWER_HEAD_BYTES = 16_384;
/** A body on the wire, with its framing. */
const MAX_ANSWER_BYTES = 24_576;
invariant(2 * MAX_RESPONSE_BYTES < MAX_ANSWER_BYTES, "L1"); // framing has room, too
/** A piece of this size is a full packet, not a drip. */
const PACKET_BYTES = 512;

export class ResponseReader {
  /** How many bytes at the end of the last chunk were not read, and must be pushed again. */
  unread = 0;
  #state: "head" | "body" | "over" = "head";
  #head: LenientHead | null = null;
  #body: LenientBody | null = null;
  /** The pieces of a head that may still turn out to be strict. */
  #held: Uint8Array[] | null = null;
  #chunked = false;
  #keepAliveMs = 0;
  /** Of the head, and then of the body. */
  #bytes = 0;
  #reads = 0;
  #lines = 0;

  /** @param maxBodyBytes raises the limits, for a body that is needed whole */
  constructor(readonly sink: ResponseSink, readonly maxBodyBytes = 0) {}

  get inBody(): boolean {
    return this.#state === "body";
  }

  /**
   * `chunk` must not change afterwards.
   * @param hasTurn without a turn, only one packet of a head that is not whole and strict is read: see `unread`
   */
  push(chunk: Uint8Array, hasTurn: boolean): void {
    this.unread = 0;
    if (this.#state === "over") return;
    if (this.#state === "body") return this.#readBody(chunk);
    const strict = this.#head === null ? readStrictHead(chunk) : null;
    if (strict !== null) return this.#afterStrictHead(strict, chunk);
    if (!hasTurn) this.unread = Math.max(0, chunk.length - PACKET_BYTES);
    this.#readHead(chunk.subarray(0, chunk.length - this.unread));
  }

  /** The connection has ended. Reports a head that was cut short, or why what arrived was none. */
  finish(): void {
    const head = this.#head;
    if (this.#state !== "head" || head === null) return;
    head.finish();
    if (head.status >= 200) this.sink.takeHead(head.status, () => head.fields);
    if (head.fault !== null) this.#stop(head.fault);
  }

  #readHead(chunk: Uint8Array): void {
    if (this.#head === null) this.#held = [];
    const head = this.#head ??= new LenientHead(), bodyAt = head.push(chunk);
    if (head.fault !== null) return this.#stop(head.fault);
    this.#bytes += bodyAt < 0 ? chunk.length : bodyAt;
    if (this.#bytes > MAX_RESPONSE_HEAD_BYTES) return this.#stop("response_too_long");
    if (this.#bytes >= MAX_ANSWER_HEAD_BYTES) this.#held = null;
    this.#held?.push(chunk);
    if (bodyAt < 0) {
      const drips = chunk.length < PACKET_BYTES && ++this.#reads >= MAX_RESPONSE_HEAD_READS;
      return drips ? this.#stop("response_too_long") : undefined;
    }
    const whole = this.#held && concatBytes(this.#held), strict = whole && readStrictHead(whole);
    if (strict !== null) return this.#afterStrictHead(strict, whole!);
    this.sink.takeHead(head.status, () => head.fields);
    this.#beginBody(head.framing, chunk.subarray(bodyAt));
  }

  #afterStrictHead({ status, length, framing, keepAliveMs }: StrictHead, bytes: Uint8Array): void {
    this.#keepAliveMs = keepAliveMs;
    this.sink.takeHead(status, () => strictFields(bytes.subarray(0, length)));
    if (framing === 0) this.#complete(bytes.length === length);
    else this.#beginBody(framing, bytes.subarray(length));
  }

  #beginBody(framing: Framing, first: Uint8Array): void {
    this.#state = "body";
    this.#chunked = framing === "chunked";
    this.#bytes = this.#reads = 0;
    this.#body = new LenientBody(framing, (data) => this.sink.takeBody(data));
    this.#readBody(first);
  }

  #readBody(chunk: Uint8Array): void {
    const piece = this.#withinLimits(chunk), body = this.#body!;
    if (piece === null) return this.#stop("response_too_long");
    body.push(piece);
    if (body.done) this.#complete(body.exact && piece.length === chunk.length);
  }

  /** What of a piece of the body is within the limits. Null: they were reached before. */
  #withinLimits(chunk: Uint8Array): Uint8Array | null {
    const scale = 1 + Math.ceil(this.maxBodyBytes / MAX_ANSWER_BYTES);
    const room = scale * MAX_ANSWER_BYTES - this.#bytes, maxLines = scale * MAX_ANSWER_LINES;
    if (room <= 0 || this.#reads >= scale * MAX_ANSWER_READS || this.#lines >= maxLines) return null;
    this.#reads++;
    this.#bytes += chunk.length;
    const piece = chunk.length > room ? chunk.subarray(0, room) : chunk;
    if (!this.#chunked) return piece;
    let end = piece.indexOf(LF) + 1;
    while (end > 0 && ++this.#lines < maxLines) end = piece.indexOf(LF, end) + 1;
    return end > 0 ? piece.subarray(0, end) : piece;
  }

  #complete(exact: boolean): void {
    this.#state = "over";
    this.sink.complete(exact ? this.#keepAliveMs : 0);
  }

  #stop(fault: AttemptCause): void {
    this.#state = "over";
    this.sink.stop(fault);
  }
}
