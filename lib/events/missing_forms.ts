/** An event that lacks the form of a payload version, so that endpoints get a form that fails their schema. Pure. */
import type { FieldError } from "../errors.ts";

export const MISSING_FORM_RULES = ["warn", "refuse"] as const;
export type MissingFormRule = typeof MISSING_FORM_RULES[number];

/** The version whose schema fails. That schema applies to the endpoints with a rank from above `after` up to `rank`. */
export interface MissingForm {
  version: string;
  after: number;
  rank: number;
  /** `data.total is required`. It quotes the schema, and never the payload (P1). */
  error: string;
}

export const appliesToRank = (missing: Pick<MissingForm, "after" | "rank">, rank: number): boolean =>
  rank > missing.after && rank <= missing.rank;

/** The form that an endpoint of this rank lacks. Undefined: none, or the payload is erased. */
export const missingFormAt = (
  { extras }: { extras?: { missing?: readonly MissingForm[] | undefined } | undefined },
  rank: number,
): MissingForm | undefined => extras?.missing?.find((missing) => appliesToRank(missing, rank));

/** For the sender, as a warning or as the cause of a refusal. */
export const missingFormFault = (type: string, { version, error }: MissingForm, path = ""): FieldError => ({
  path: `${path}versions.${version}`,
  message:
    `is missing, and the form that endpoints get in its place fails that version's schema of ${type}: ${error}`,
});

/** For whoever looks at the delivery, who may be the sender's customer. */
export const blameSender = (version: string): string =>
  `The sender left out this event's form for payload version ${version}, so the payload does not match that version's schema.`;

export const explainMissingForm = ({ version, error }: MissingForm): string =>
  `${blameSender(version).slice(0, -1)}: ${error}. ${SENDER_MUST_FIX}`;

export const SENDER_MUST_FIX: string =
  "This is not the receiver's fault. Retries have the same payload, so the sender has to send a new event.";

/** How a receiver responds to a payload that it cannot read. Other statuses have other causes, whatever it was sent. */
const PAYLOAD_STATUSES: readonly number[] = [400, 422, 500];

/** The payload version whose missing form explains the failure. Null: the sender is not at fault. */
export const formAtFault = (
  { missing_form, http_status }: { missing_form?: string | undefined; http_status: number | null },
): string | null =>
  missing_form !== undefined && PAYLOAD_STATUSES.includes(http_status!) ? missing_form : null;
