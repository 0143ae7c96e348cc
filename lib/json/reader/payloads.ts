/**
 * Lazy parsing of the payloads in a request. A payload is sent on as text (O3), so its value is needed only if its
 * type's schema looks inside it. The request is validated whole, and parsed with an empty stand-in for each payload.
 *
 *   {"type":"order.paid","data":{"items":[…]}}   →   { type: "order.paid", data: {} }
 */
import { MAX_PAYLOAD_VERSIONS } from "../../events/payload_versions.ts";
import { JsonText } from "../json.ts";
import { skipSpace, stringEnd, valueEnd } from "../scan.ts";
import { type Cut, IN_ARRAY, type MemberListener } from "./validator.ts";

/** Which members of a request are payloads. Its own schema must accept any value there. */
export interface PayloadPlace {
  /** 1 in `{"data":…}`, and 3 in `{"events":[{"data":…}]}`. */
  level: number;
  keys: readonly string[];
  /** An object at the same level whose members are payloads, up to the first `max` of them. */
  map?: { key: string; max: number };
  /** True: a payload need only follow the grammar of JSON (`json/opaque_payload.ts`). */
  mayBeOpaque?: boolean;
}

export const EVENT_DATA: PayloadPlace = {
  level: 1,
  keys: ["data"],
  map: { key: "versions", max: MAX_PAYLOAD_VERSIONS },
};
export const BATCH_DATA: PayloadPlace = { ...EVENT_DATA, level: 3 };

/** A shorter payload is parsed with its request, which costs less than keeping it apart. */
const MIN_PAYLOAD_CHARS = 256;
/** By a payload's first character. */
const STAND_INS: Record<string, string> = { "{": "{}", "[": "[]", '"': '""' };

/** A valid object, array or string that has no `value`. `parsePayload` builds one. */
export class UnparsedJson extends JsonText {
  constructor(text: string, readonly cuts: readonly Cut[]) {
    super(text, undefined);
  }

  /** An empty value of the same kind. */
  get standIn(): unknown {
    return JSON.parse(STAND_INS[this.text[0]!]!);
  }
}

/** Collects the payloads of a text while it is validated. */
export class PayloadFinder implements MemberListener {
  readonly level: number;
  /** By their position in the text. */
  readonly payloads = new Map<number, UnparsedJson>();
  /** The cuts since the last payload. */
  #cuts: Cut[] = [];

  constructor(readonly text: string, readonly place: PayloadPlace) {
    this.level = place.level;
  }

  passed(cut: Cut): void {
    this.#cuts.push(cut);
  }

  found(keyAt: number, from: number, to: number): void {
    if (to - from < MIN_PAYLOAD_CHARS) return;
    const { text, place: { keys, map } } = this;
    if (keys.some((key) => text.startsWith(`"${key}"`, keyAt))) this.#keep(from, to, this.level);
    else if (map && text[from] === "{" && text.startsWith(`"${map.key}"`, keyAt)) {
      this.#keepMembers(from, map.max);
    } else return;
    this.#cuts = [];
  }

  #keepMembers(from: number, max: number): void {
    const { text } = this;
    for (let at = skipSpace(text, from + 1), count = 0; text[at] === '"' && count < max; count++) {
      const start = skipSpace(text, skipSpace(text, stringEnd(text, at)) + 1), end = valueEnd(text, start);
      if (end - start >= MIN_PAYLOAD_CHARS) this.#keep(start, end, this.level + 1);
      at = skipSpace(text, end);
      if (text[at] === ",") at = skipSpace(text, at + 1);
    }
  }

  #keep(from: number, to: number, level: number): void {
    if (STAND_INS[this.text[from]!] === undefined) return;
    const cuts = this.#cuts.filter(({ at }) => at > from && at < to).map(({ at, path }) => ({
      at: at - from,
      path: path.slice(level).map((key) => key === IN_ARRAY ? key : key - from),
    }));
    this.payloads.set(from, new UnparsedJson(this.text.slice(from, to), cuts));
  }

  /** The text with a stand-in for each payload. */
  withStandIns(): string {
    let rest = "", at = 0;
    for (const [from, { text }] of this.payloads) {
      rest += this.text.slice(at, from) + STAND_INS[text[0]!];
      at = from + text.length;
    }
    return rest + this.text.slice(at);
  }
}
