/** A value of each kind that V8's format has. */
const cycle: Record<string, unknown> = { name: "cycle" };
cycle.self = cycle;

export const VALUES: unknown[] = [
  ...[undefined, null, true, 0, -0, -7, 2 ** 31, 1.5, NaN, -Infinity, 0n, -(2n ** 70n)],
  ...["", "ascii", "é", "€ and \u{1f600}", "\ud800", "x".repeat(60_000)],
  ...[new Uint8Array(), Uint8Array.of(0, 255), new Date(1e12), /a/gu, [1, , 3], [[], {}]],
  { absent: undefined, "1": "index", nested: { list: [1n] } },
  { body: Uint8Array.of(1, 2, 3), empty: new Uint8Array() },
  {
    doubles: Float64Array.of(1.5),
    view: new DataView(Uint8Array.of(7).buffer),
    raw: Uint8Array.of(8).buffer,
  },
  new Map<unknown, unknown>([["set", new Set([1, "a"])], [2, null]]),
  cycle,
];
