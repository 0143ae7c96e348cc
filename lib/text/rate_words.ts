/** A `max_per_second` as people read and type it. */

/** `20 a second`, `30 a minute`, `about 5 a minute` (0.083), `3.6 an hour` */
export function rateWords(perSecond: number): string {
  if (perSecond >= 1) return `${perSecond.toLocaleString("en")} a second`;
  const [count, unit] = perSecond * 60 >= 0.95
    ? [perSecond * 60, "a minute"]
    : [perSecond * 3_600, "an hour"];
  const text = count.toLocaleString("en", { maximumFractionDigits: 1 });
  return `${Math.abs(Number(text) - count) < 1e-9 ? "" : "about "}${text} ${unit}`;
}

/** The number in `0.5`, `0,5` or `.5`. Null: there is none, or it may mean two things, as `1,000` does. */
export function parseRate(text: string): number | null {
  const trimmed = text.trim();
  if (/^[1-9]\d{0,2},\d{3}$/.test(trimmed) || !/^(\d+([.,]\d*)?|[.,]\d+)$/.test(trimmed)) return null;
  return Number(trimmed.replace(",", "."));
}
