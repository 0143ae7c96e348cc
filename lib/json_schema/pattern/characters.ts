/**
 * Which characters `\s`, `.`, `\p{L}` and the like stand for. The platform's own engine says so, and its answers are
 * kept: each is asked for once.
 */

const known = new Map<string, string>();
const utf16 = new TextDecoder("utf-16le");
const PLANE = 0x10000;
/** Characters are given in these planes. In every other one all are alike, but for the last two. */
const PLANES_IN_USE = [0, 1, 2, 3, 14];
/** The characters of those planes: 1.2 MB, made when a first pattern asks for a class. */
const planes = new Map<number, string>();

/** The ranges of a class as RE2 reads them, to stand between brackets: `\x{9}-\x{d}\x{20}-\x{20}…` */
export const rangesOf = (source: string): string => known.getOrInsertComputed(source, find);

function find(source: string): string {
  const run = new RegExp(`${source}+`, "gu");
  let ranges = "";
  const add = (from: number, to: number) => ranges += `\\x{${from.toString(16)}}-\\x{${to.toString(16)}}`;
  for (let plane = 0; plane <= 16; plane++) {
    const first = plane * PLANE, width = plane === 0 ? 1 : 2;
    if (PLANES_IN_USE.includes(plane)) {
      for (const { 0: found, index } of charactersOf(plane).matchAll(run)) {
        add(first + index / width, first + (index + found.length) / width - 1);
      }
      continue;
    }
    const holds = (point: number) => String.fromCodePoint(point).search(run) === 0;
    if (holds(first)) add(first, first + PLANE - 3);
    if (holds(first + PLANE - 1)) add(first + PLANE - 2, first + PLANE - 1);
  }
  return ranges;
}

/** All characters of a plane in order. Surrogates are none: `\0` holds their place. */
function charactersOf(plane: number): string {
  const made = planes.get(plane);
  if (made !== undefined) return made;
  const units = new Uint16Array(plane === 0 ? PLANE : 2 * PLANE);
  for (let i = 0; i < PLANE; i++) {
    if (plane === 0) {
      units[i] = i >= 0xd800 && i < 0xe000 ? 0 : i;
    } else {
      units[2 * i] = 0xd800 + ((plane - 1) << 6 | i >> 10);
      units[2 * i + 1] = 0xdc00 + (i & 0x3ff);
    }
  }
  const characters = utf16.decode(units);
  planes.set(plane, characters);
  return characters;
}
