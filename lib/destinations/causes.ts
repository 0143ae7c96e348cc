/** Every cause of a failed attempt: those of any request, and those that the destination kinds add. */
import { ATTEMPT_CAUSES, type CauseText } from "../failures/attempt_causes.ts";
import { DESTINATION_KINDS } from "./kinds.ts";

export const CAUSES: ReadonlyMap<string, CauseText> = new Map(
  [ATTEMPT_CAUSES, ...Object.values(DESTINATION_KINDS).map(({ causes = {} }) => causes)]
    .flatMap((causes) => Object.entries<CauseText>(causes)),
);

/** Null without a cause, and for one that a later release stored. */
export const causeText = (cause: string | null | undefined): CauseText | null =>
  CAUSES.get(cause ?? "") ?? null;
