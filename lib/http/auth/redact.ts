/**
 * Removes secrets from a response that repeats them. Pure.
 *
 * An error page may escape a secret (JSON, HTML, percent-encoding), cut it off or wrap it. So each decoding of the text is
 * searched, and any run of `RUN_CHARS` characters of a secret counts.
 */
import { Buffer } from "node:buffer";
import { MAX_RESPONSE_BYTES } from "../dial_result.ts";
import type { Sent } from "../guard/request.ts";
import { MASK } from "./credentials.ts";

/** A shorter run may be an ordinary word. */
const RUN_CHARS = 12;
/** Bounds the work for a long token (L1). Of such a token, a short piece from the middle may stay. */
const MAX_RUNS_PER_SECRET = 256;
/** A shorter secret is hidden only as a whole word. Hiding its letters everywhere would spell it out. */
const WORD_CHARS = 6;
/** A text that was cut may end with the start of a secret. */
const CUT_CHARS = 4;

const ENTITIES: Record<string, string> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

/** An escape, and the text that it stands for. */
type Decoding = readonly [escape: RegExp, decode: (escape: string) => string];

const DECODINGS: readonly Decoding[] = [
  [
    /\\u[0-9a-f]{4}|\\x[0-9a-f]{2}|\\["'\\/]/gi,
    (escape) => escape.length === 2 ? escape[1]! : String.fromCharCode(parseInt(escape.slice(2), 16)),
  ],
  [/&(?:amp|lt|gt|quot|apos|#\d{1,6}|#x[0-9a-fA-F]{1,5});/g, (escape) => {
    const name = escape.slice(1, -1);
    return ENTITIES[name] ?? String.fromCodePoint(Number(name.replace("#", "0")));
  }],
  [/%[0-9a-f]{2}/gi, (escape) => String.fromCharCode(parseInt(escape.slice(1), 16))],
];

/** A decoded text. `starts[i]` is where its character `i` begins in the original, and one more entry is the end. */
interface View {
  text: string;
  starts: number[];
}

function viewOf(original: string, decoding?: Decoding): View {
  const view: View = { text: "", starts: [] };
  let from = 0;
  const copyUpTo = (to: number): void => {
    view.text += original.slice(from, to);
    while (from < to) view.starts.push(from++);
  };
  for (const { 0: escape, index } of decoding === undefined ? [] : original.matchAll(decoding[0])) {
    copyUpTo(index);
    const decoded = decoding![1](escape);
    view.text += decoded;
    for (let i = 0; i < decoded.length; i++) view.starts.push(index);
    from += escape.length;
  }
  copyUpTo(original.length);
  view.starts.push(original.length);
  return view;
}

/** Header values and percent escapes are read byte by byte, and a form writes a space as `+`. */
function spellingsOf(secret: string): string[] {
  const bytes = Buffer.from(secret).toString("latin1");
  return [secret, bytes, bytes.replaceAll(" ", "+"), new TextDecoder("latin1").decode(Buffer.from(secret))];
}

const isWordCharacter = (character = ""): boolean => /[\p{L}\p{N}]/u.test(character);

type Runs = ReadonlyMap<string, { secret: string; at: number }>;

/** The first and last run of each secret, and evenly spaced ones between. */
function indexRuns(secrets: readonly string[]): Runs {
  const runs = new Map<string, { secret: string; at: number }>();
  for (const secret of secrets.filter(({ length }) => length >= RUN_CHARS)) {
    const add = (at: number) => runs.set(secret.slice(at, at + RUN_CHARS), { secret, at });
    const step = Math.ceil(secret.length / MAX_RUNS_PER_SECRET);
    for (let at = secret.length - RUN_CHARS; at > 0; at -= step) add(at);
    add(0);
  }
  return runs;
}

/** Each run in the text, extended both ways for as long as the text follows its secret. */
function* findRuns(text: string, runs: Runs): Generator<[from: number, to: number]> {
  for (let i = 0, done = 0; i + RUN_CHARS <= text.length; i++) {
    const run = runs.get(text.slice(i, i + RUN_CHARS));
    if (run === undefined) continue;
    const follows = (at: number): boolean => text[at] === run.secret[run.at + at - i];
    let from = i, to = i + RUN_CHARS;
    while (from > done && follows(from - 1)) from--;
    while (to < text.length && follows(to)) to++;
    yield [from, done = to];
    i = to - RUN_CHARS;
  }
}

/** @returns a function that replaces each of the secrets in a text by `***` */
export function redactor(given: readonly string[]): (text: string) => string {
  const secrets = [...new Set(given.filter((secret) => secret !== "").flatMap(spellingsOf))];
  const runs = indexRuns(secrets);

  function* find(text: string): Generator<[from: number, to: number]> {
    yield* findRuns(text, runs);
    for (const secret of secrets) {
      for (let length = CUT_CHARS; length < Math.min(RUN_CHARS, secret.length); length++) {
        if (text.endsWith(secret.slice(0, length))) yield [text.length - length, text.length];
      }
      if (secret.length >= RUN_CHARS) continue;
      for (let at = text.indexOf(secret); at >= 0; at = text.indexOf(secret, at + 1)) {
        const end = at + secret.length,
          isInWord = isWordCharacter(text[at - 1]) || isWordCharacter(text[end]);
        if (secret.length >= WORD_CHARS || !isInWord) yield [at, end];
      }
    }
  }

  return (text) => {
    const hidden = new Uint8Array(text.length);
    for (const decoding of [undefined, ...DECODINGS.filter(([escape]) => text.search(escape) >= 0)]) {
      const view = viewOf(text, decoding);
      for (const [from, to] of find(view.text)) hidden.fill(1, view.starts[from], view.starts[to]);
    }
    let shown = "";
    for (let i = 0; i < text.length; i++) shown += !hidden[i] ? text[i] : hidden[i - 1] ? "" : MASK;
    return shown;
  };
}

/** The result without these secrets in its body and headers. That of an ordinary success is never shown, and stays. */
export async function redactSent<T extends Sent>(sent: T, secrets: readonly string[]): Promise<T> {
  const { seen } = sent;
  if (!seen?.headers || sent.responseBody === undefined) return sent;
  const redact = redactor(secrets), bytes = (await sent.responseBody).subarray(0, MAX_RESPONSE_BYTES);
  const body = redact(new TextDecoder().decode(bytes, { stream: true }));
  const headers = Object.entries(seen.headers).map(([name, value]) => [name, redact(value)]);
  return {
    ...sent,
    responseBody: new TextEncoder().encode(body),
    seen: { ...seen, headers: Object.fromEntries(headers) },
  };
}
