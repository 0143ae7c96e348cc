/** An event that lacks the form of a payload version, and whose later form fails that version's schema. Its endpoints do not get it. Pure. */
import type { FieldError } from "../errors.ts";

/** The version whose schema fails. That schema applies to the endpoints with a rank from above `after` up to `rank`. */
export interface MissingForm {
  version: string;
  after: number;
  rank: number;
  /** `data.total is required`. It quotes the schema, and never the payload (P1). */
  error: string;
  /** No endpoint needed the form when the event was accepted, so it is nobody's mistake. */
  unused?: true;
}

export const appliesToRank = (missing: Pick<MissingForm, "after" | "rank">, rank: number): boolean =>
  rank > missing.after && rank <= missing.rank;

/** The form that an endpoint of this rank lacks. Undefined: none, or the payload is erased. */
export const missingFormAt = (
  { extras }: { extras?: { missing?: readonly MissingForm[] | undefined } | undefined },
  rank: number,
): MissingForm | undefined => extras?.missing?.find((missing) => appliesToRank(missing, rank));

/** For the sender. */
export const missingFormFaults = (type: string, missing: readonly MissingForm[], path = ""): FieldError[] =>
  missing.filter(({ unused }) => !unused).map(({ version, error }) => ({
    path: `${path}versions.${version}`,
    message:
      `is missing, so endpoints of that version do not get the event. A later form fails their schema of ${type}: ${error}`,
  }));

/** For whoever looks at the delivery, who may be the sender's customer. */
export const blameSender = (version: string, error?: string): string =>
  `The sender left out this event's form for payload version ${version}, so nothing was sent. ` +
  (error === undefined ? "" : `A later form does not match that version's schema: ${error}. `) +
  "This is not the receiver's fault, and the sender has to send a new event with that form.";
