/** Decides whether a difference from the previous release is an accepted break (`docs/decisions/compatible-behaviour.md`). Pure. */
import type { Difference } from "../differential/compare/outcome.ts";

export interface Break {
  /** The last release with the old behaviour. */
  release: string;
  /** The comparison that finds it: `differential/`, or the types or a program's run in `programs/`. */
  seenIn: "behaviour" | "types" | "program";
  call: RegExp;
  what: RegExp;
  /** What users gain by it. */
  gain: string;
  /** A sentence of its upgrade step, as the changelog has it. */
  upgradeStep: string;
  /** For a break of a program: that step, as a replacement in the file that `call` matches. */
  edit?: { from: string; to: string };
}

/** One line for each difference that no break explains, and for each break that explains none. */
export function unexplained(differences: readonly Difference[], breaks: readonly Break[]): string[] {
  const explains = (one: Break, { call, what }: Difference): boolean =>
    one.call.test(call) && one.what.test(what);
  return [
    ...differences.filter((difference) => !breaks.some((one) => explains(one, difference)))
      .map(({ call, what }) => `${call}\n    ${what}`),
    ...breaks.filter((one) => !differences.some((difference) => explains(one, difference)))
      .map(({ call }) => `The break of ${call} explains no difference. Delete it.`),
  ];
}

/** One line for each break that names no gain, or whose upgrade step is not in the changelog of the next release. */
export function unjustified(breaks: readonly Break[], changelog: string): string[] {
  return breaks.flatMap(({ release, call, gain, upgradeStep }) => {
    if (gain.trim() === "") return `The break of ${call} does not say what users gain.`;
    const isListed = upgradeStep.trim() !== "" &&
      upgradeStepsAfter(release, changelog).includes(unwrapped(upgradeStep));
    return isListed
      ? []
      : `The upgrade step of ${call} is not under "Before you upgrade" in the entry after ${release}.`;
  });
}

/** The changelog has the newest release first. */
function upgradeStepsAfter(release: string, changelog: string): string {
  const entries = changelog.split(/^## /m);
  const next = entries[entries.findIndex((entry) => entry.startsWith(`${release} `)) - 1] ?? "";
  return unwrapped(
    next.split(/^(?=\*\*.*\*\*$)/m).find((part) => part.startsWith("**Before you upgrade**")) ?? "",
  );
}

const unwrapped = (text: string): string => text.trim().replace(/\s+/g, " ");
