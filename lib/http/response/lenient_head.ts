/**
 * An incremental parser for response heads that are not in strict form. It accepts what curl accepts and a little more:
 * only the status line must make sense, and a header line that does not is skipped. Interim responses are skipped too.
 * Pure.
 *
 * Keeps L1: it holds the beginning of each line and a few dozen headers, however long the head is.
 */
import type { AttemptCause } from "../../failures/attempt_causes.ts";
import { KEPT_HEADER_CHARS, KEPT_HEADERS } from "../dial_result.ts";
import { COLON, CR, equalsIgnoringCase, type Framing, hasNoBody, isBlank, LF } from "./bytes.ts";

export type Field = [name: string, value: string];

/** Interim answers (1xx) before the final one. */
const MAX_INTERIM_ANSWERS = 256;
/** Room for the 5,000 headers that curl reads. */
const MAX_RESPONSE_HEAD_LINES = 5_120;
/** Room for a name and for as much of a value as is ever stored. */
const LINE_BYTES = 2 * KEPT_HEADER_CHARS;
/** More than are stored, because names may repeat. */
const MAX_FIELDS = 2 * KEPT_HEADERS;
/** Headers that decide something are kept wherever they stand, a few times each. */
const DECISIVE = ["content-length", "transfer-encoding", "retry-after"];
const MAX_REPEATS = 4;
/** Further continuation lines are skipped. */
const MAX_FOLDS = 32;
/** Enough to tell HTTP/1 from HTTP/2 and TLS. */
const SNIFFED_BYTES = 5;

/** Also after a byte order mark, which a script may print before its status line. */
const STATUS_LINE = /^(?:ï»¿)?[ \t]*HTTP\/ ?\d(?:\.\d)?[ \t]+([1-9]\d\d)(?!\d)/i;
const STATUS_LINE_START = /^(?:ï»¿)?[ \t\r]*(?:H(?:T(?:T(?:P\/?)?)?)?)?$/i;
const latin1 = new TextDecoder("latin1");

export class LenientHead {
  /** Of the response that is being read. 0: its status line is still to come. */
  status = 0;
  /** Names are in lower case. Cookies are left out. */
  readonly fields: Field[] = [];
  /** Set when there will be no response. */
  fault: AttemptCause | null = null;
  readonly #line = new Uint8Array(LINE_BYTES);
  #length = 0;
  #lines = 0;
  #interim = 0;
  #folds = 0;
  readonly #repeats = DECISIVE.map(() => 0);
  /** The header that a folded line continues. */
  #last: Field | null = null;

  /** Returns where in `chunk` the body begins, or -1 if the head goes on or has a `fault`. */
  push(chunk: Uint8Array): number {
    for (let at = 0; at < chunk.length && this.fault === null;) {
      const lf = chunk.indexOf(LF, at), before = this.#length;
      const end = Math.min(lf < 0 ? chunk.length : lf, at + LINE_BYTES - before);
      for (let i = at; i < end; i++) this.#line[this.#length++] = chunk[i]!; // a view for each line would cost more
      if (lf < 0) {
        if (this.status === 0 && before < SNIFFED_BYTES && this.#length >= SNIFFED_BYTES) this.#sniff();
        break;
      }
      at = lf + 1;
      if (++this.#lines > MAX_RESPONSE_HEAD_LINES) this.fault = "response_too_long";
      else if (this.#endLine()) return at;
    }
    return -1;
  }

  /** The connection has ended within the head. As in curl, whole lines count and a line that was cut short does not. */
  finish(): void {
    if (this.status === 0 && this.#length > 0) this.fault ??= this.#otherProtocol();
  }

  /** When the headers contradict each other, the body is whatever arrives. */
  get framing(): Framing {
    if (hasNoBody(this.status)) return 0;
    if (this.#listOf("transfer-encoding").some((coding) => /^chunked$/i.test(coding))) return "chunked";
    const [length = "", ...others] = this.#listOf("content-length");
    return /^\d{1,15}$/.test(length) && others.every((other) => other === length) ? Number(length) : "close";
  }

  #listOf(name: string): string[] {
    return this.fields.filter((field) => field[0] === name)
      .flatMap(([, value]) => value.split(",").map((item) => item.trim()));
  }

  /** True at the end of the final response's head. */
  #endLine(): boolean {
    let ended = false;
    if (this.status === 0) this.#readStatus();
    else if (this.#length === 0 || this.#line[0] === CR) {
      ended = this.status >= 200;
      if (!ended) this.status = 0;
      if (!ended && ++this.#interim > MAX_INTERIM_ANSWERS) this.fault = "response_too_long";
    } else if (this.status >= 200) this.#readField();
    this.#length = 0;
    return ended;
  }

  #readStatus(): void {
    let first = 0;
    while (first < this.#length && (this.#line[first] === CR || isBlank(this.#line[first]))) first++;
    if (first === this.#length) return;
    const status = STATUS_LINE.exec(this.#text(0, Math.min(this.#length, 32)))?.[1];
    if (status === undefined) this.fault = this.#otherProtocol();
    else if (status === "101") this.fault = "protocol_switched";
    else this.status = Number(status);
  }

  /** Another protocol may never send a line feed, so it is recognised by its first bytes. */
  #sniff(): void {
    if (!STATUS_LINE_START.test(this.#text(0, SNIFFED_BYTES))) this.fault = this.#otherProtocol();
  }

  #otherProtocol(): AttemptCause {
    const [first, second, , fourth] = this.#line.subarray(0, this.#length);
    // A short SETTINGS or GOAWAY frame (RFC 9113 §4.1), or an alert or handshake record (RFC 8446 §5.1).
    if (first === 0 && second === 0 && (fourth === 4 || fourth === 7)) return "http2_only";
    return (first === 21 || first === 22) && second === 3 ? "tls_required" : "malformed_response";
  }

  #readField(): void {
    const line = this.#line, last = this.#last;
    this.#last = null;
    if (isBlank(line[0])) {
      if (last === null || ++this.#folds > MAX_FOLDS) return;
      const more = this.#text(0, this.#length).trim();
      last[1] = `${last[1]} ${more}`.trim();
      this.#last = last;
      return;
    }
    let colon = 0;
    while (colon < this.#length && line[colon] !== COLON) colon++;
    if (colon === 0 || colon === this.#length) return;
    let end = colon;
    while (isBlank(line[end - 1])) end--;
    if (!this.#keeps(end)) return;
    this.#last = [this.#text(0, end).toLowerCase(), this.#text(colon + 1, this.#length).trim()];
    this.fields.push(this.#last);
  }

  #keeps(nameLength: number): boolean {
    const decisive = DECISIVE.findIndex((name) => equalsIgnoringCase(this.#line, 0, nameLength, name));
    if (decisive >= 0) return ++this.#repeats[decisive]! <= MAX_REPEATS;
    return this.fields.length < MAX_FIELDS && !equalsIgnoringCase(this.#line, 0, nameLength, "set-cookie");
  }

  #text(start: number, end: number): string {
    return latin1.decode(this.#line.subarray(start, end));
  }
}
