/**
 * A hostile text as data, so that a few bytes of the corpus make a megabyte, and the fuzzer can change it.
 *
 *   ["<p>", [["<a href=\"", 3], 40000]]     "<p>", then 40,000 times: three times `<a href="`
 */
export type Recipe = Part[];
export type Part = string | [of: Part | Recipe, times: number];

/** What a request may hold. */
export const MAX_TEXT = 1_000_000;

/** The text, cut at `most` characters. */
export function written(recipe: Recipe, most: number): string {
  let text = "";
  for (const part of recipe) {
    if (text.length >= most) break;
    text += of(part, most - text.length);
  }
  return text.slice(0, most);
}

function of(part: Part, most: number): string {
  if (typeof part === "string") return part;
  const [inner, times] = part;
  const once = typeof inner === "string" ? inner : written(isPart(inner) ? [inner] : inner, most);
  return once === "" ? "" : once.repeat(Math.min(times, Math.ceil(most / once.length)));
}

const isPart = (inner: Part | Recipe): inner is Part => inner.length === 2 && typeof inner[1] === "number";
