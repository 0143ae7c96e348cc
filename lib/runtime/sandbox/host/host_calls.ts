/**
 * All that code can ask of the host, through one function that takes and returns JSON text. No call has an effect outside its run.
 * Each has a bound on its input, and its time counts as the code's (L1). Code can forge the arguments, so their types are not trusted.
 *
 *   "btoa", '["hi"]'   →   '{"value":"aGk="}'   or   '{"name":"RangeError","message":"…"}'
 */
import { Buffer } from "node:buffer";
import { makeLru } from "../../../lru.ts";
import { realRandom } from "../../ports.ts";
import {
  MAX_CODE_CALL_CHARS,
  MAX_CODE_LOCALE_CHARS,
  MAX_CODE_LOG_CHARS,
  MAX_CODE_LOG_LINES,
  MAX_CODE_URL_CHARS,
} from "../limits.ts";
import type { EventNumbers } from "../numbers/event_numbers.ts";
import { writtenNames } from "../outline.ts";
import { changeCase, IntlCalls, supportedLocales } from "./intl.ts";

const URL_PARTS = "href origin protocol username password host hostname port pathname search hash".split(" ");
const MAX_CHARS: Record<string, number> = {
  intl: MAX_CODE_LOCALE_CHARS,
  collator: MAX_CODE_LOCALE_CHARS,
  supportedLocales: MAX_CODE_LOCALE_CHARS,
  changeCase: MAX_CODE_LOCALE_CHARS,
  url: MAX_CODE_URL_CHARS,
};

const CODES_CACHED = 50;
const namesByCode = makeLru<string, string[]>(CODES_CACHED);

export interface HostCalls {
  /** Never throws. */
  call(name: string, json: string): string;
  /** What the code wrote to `console`. */
  logs: string[];
}

export function makeHostCalls(numbers: EventNumbers | null, code = ""): HostCalls {
  const logs: string[] = [], intl = new IntlCalls();
  const restore = (text: string): string => numbers?.long.restoreIn(text) ?? text;
  const functions: Record<string, (...args: never[]) => unknown> = {
    writtenNames(): string[] {
      const names = namesByCode.get(code) ?? writtenNames(code);
      namesByCode.set(code, names);
      return names;
    },
    seed: () => [...new Uint32Array(realRandom.bytes(16).buffer)],
    /** @returns whether there is room for another line */
    log(given: unknown): boolean {
      const line = String(given);
      if (logs.length < MAX_CODE_LOG_LINES) {
        logs.push(line.length > MAX_CODE_LOG_CHARS ? `${line.slice(0, MAX_CODE_LOG_CHARS)} …` : line);
      } else if (logs.length === MAX_CODE_LOG_LINES) logs.push("… further lines are left out");
      return logs.length <= MAX_CODE_LOG_LINES;
    },
    numberText: (value: number, name: string) => numbers!.textOf(value, name),
    bigInt: (digits: string) => numbers!.long.noteWritten(digits),
    /** @param text a number as JavaScript source or `Number()` has it */
    double(text: string): number {
      const plain = text.trim().replace(/^\+|_/g, "");
      return numbers!.long.doubleOf(/^0[xob]/i.test(plain) ? String(BigInt(plain)) : plain);
    },
    computed: (value: number) => numbers!.noteComputed(value),
    readJson: (json: string) => numbers!.readJson(json),
    restoreJson: (json: string) => numbers!.restoreJson(json),
    intl: (...args: Parameters<IntlCalls["call"]>) => intl.call(...args),
    supportedLocales,
    changeCase,
    collator: (...args: Parameters<IntlCalls["collator"]>) => intl.collator(...args),
    rank: (collator: number, text: string) => intl.rank(collator, String(text)),
    btoa(text: string): string {
      if (!/[\u0100-\uffff]/.test(text)) return btoa(restore(text));
      throw new RangeError(
        "btoa takes Latin-1 only. Use btoa(String.fromCharCode(...new TextEncoder().encode(text))).",
      );
    },
    atob(text: string): string {
      try {
        return atob(text);
      } catch {
        throw new RangeError("atob was given a text that is not base64.");
      }
    },
    /** Bytes travel as Latin-1 text. */
    encode: (text: string) => Buffer.from(restore(String(text))).toString("latin1"),
    decode: (bytes: string, fatal: boolean, ignoreBOM: boolean) =>
      new TextDecoder("utf-8", { fatal, ignoreBOM }).decode(Buffer.from(String(bytes), "latin1")),
    parseQuery: (query: string) => [...new URLSearchParams(restore(query))],
    formatQuery: (pairs: [string, string][]) =>
      String(new URLSearchParams(pairs.map(([name, value]) => [restore(name), restore(value)]))),
    url,
  };

  function call(name: string, json: string): string {
    try {
      const max = MAX_CHARS[name] ?? MAX_CODE_CALL_CHARS;
      if (json.length > max) throw new RangeError(`The input of this function is over ${max} characters.`);
      if (!Object.hasOwn(functions, name)) throw new TypeError("There is no such function.");
      return JSON.stringify({ value: functions[name]!(...JSON.parse(json) as never[]) });
    } catch (error) {
      return JSON.stringify({ name: (error as Error).name, message: (error as Error).message });
    }
  }
  return { call, logs };
}

/** The parts of a URL, after one of them was set. Null: it is no URL. */
function url(
  href: string,
  base: string | null,
  part?: string,
  value?: string,
): Record<string, string> | null {
  const parsed = URL.parse(href, base ?? undefined) as unknown as Record<string, string> | null;
  if (parsed === null) return null;
  if (part !== undefined && URL_PARTS.includes(part)) parsed[part] = String(value);
  return Object.fromEntries(URL_PARTS.map((name) => [name, parsed[name]!]));
}
