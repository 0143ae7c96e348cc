/**
 * What changed between two texts, line by line, with two lines around. Pure.
 *
 *   "a\nb\nc", "a\nB\nc"   ["  a", "- b", "+ B", "  c"]
 */

const AROUND = 2;
/** Comparing takes the square of it (L1). Lines beyond count as one. */
const MAX_LINES = 400;

export function changesOf(before: string, after: string): string[] {
  const a = linesOf(before), b = linesOf(after);
  // How many lines the rests from a[i] and b[j] on have in common.
  const common = Array.from({ length: a.length + 1 }, () => new Uint16Array(b.length + 1));
  for (let i = a.length - 1; i >= 0; i--) {
    const row = common[i]!, below = common[i + 1]!;
    for (let j = b.length - 1; j >= 0; j--) {
      row[j] = a[i] === b[j] ? below[j + 1]! + 1 : Math.max(below[j]!, row[j + 1]!);
    }
  }
  const lines: string[] = [];
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    if (a[i] === b[j]) {
      lines.push(`  ${a[i++]}`);
      j++;
    } else if (i < a.length && common[i + 1]![j] === common[i]![j]) lines.push(`- ${a[i++]}`);
    else lines.push(`+ ${b[j++]}`);
  }
  const isNear = (i: number) =>
    lines.slice(Math.max(0, i - AROUND), i + AROUND + 1).some((line) => line[0] !== " ");
  return lines.flatMap((line, i) => isNear(i) ? line : i > 0 && isNear(i - 1) ? "  …" : []);
}

function linesOf(text: string): string[] {
  const lines = text === "" ? [] : text.trimEnd().split("\n");
  return lines.length <= MAX_LINES
    ? lines
    : [...lines.slice(0, MAX_LINES), lines.slice(MAX_LINES).join("\n")];
}
