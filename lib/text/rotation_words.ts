/** Which earlier signing secrets of an endpoint still sign, in the words of the command and the console. Pure. */

/**
 * A clause without a full stop.
 * @param expiries when each stops signing, as text, the newest secret first
 * @param signs says that the newest of them signs
 */
export function previousSecretWords(
  [previous, ...older]: readonly string[],
  signs: string = "the old secret also signs",
): string {
  if (previous === undefined) return "no old secret signs";
  const first = `${signs} until ${previous}`;
  if (older.length === 0) return first;
  return `${first}, and ${older.length === 1 ? "the one" : `the ${older.length}`} before it until ${
    older.join(", ")
  }`;
}
