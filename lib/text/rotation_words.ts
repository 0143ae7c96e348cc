/** What a rotation did to an endpoint's earlier signing secrets, in the words of the command and the console. Pure. */

/**
 * At most two secrets sign, so a rotation during an overlap ends one.
 * `replaced` is the secret that was current until the rotation, and `older` the one that still signed beside it.
 */
export const ROTATION_OUTCOMES = [
  "rotated",
  "ended_older",
  "ended_replaced",
  "ended_both",
  "unchanged",
] as const;
export type RotationOutcome = typeof ROTATION_OUTCOMES[number];

/** A clause without a full stop. @param until when the overlap ends, as text. Null: there is none. */
export function rotationWords(outcome: RotationOutcome, until: string | null): string {
  const signs = until === null ? "is gone" : `signs beside it until ${until}`;
  switch (outcome) {
    case "rotated":
      return `the old one ${signs}`;
    case "ended_older":
      return `the secret that it replaces ${signs}, and the one before that has stopped signing`;
    case "ended_replaced":
      return `the secret that it replaces has stopped signing, and the one before that ${signs}`;
    case "ended_both":
      return "both earlier secrets have stopped signing";
    case "unchanged":
      return `it was already the current secret, and ${
        until === null ? "no other one signs" : `the previous one ${signs}`
      }`;
  }
}
