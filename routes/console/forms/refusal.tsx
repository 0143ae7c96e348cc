/** What the API refused, arranged by the fields of a form. */
import { ApiError, type FieldError } from "../../../lib/errors.ts";
import { fieldErrorsOf } from "../field_errors.ts";
import type { Html } from "../table.ts";
import { Refused } from "../ui/kit.ts";

export interface Refusal {
  title: string;
  /** By the id of the field. */
  errors: Map<string, string>;
}

/** The label of each field, by its id, which is also its path in the API. */
export type Labels = Readonly<Record<string, string>>;

const MAX_MESSAGES_PER_FIELD = 5;

const CHECK_FIELDS = "Not saved. Check the marked fields.";

export const refusalAt = (id: string, message: string): Refusal => ({
  title: CHECK_FIELDS,
  errors: new Map([[id, message]]),
});

/**
 * An error that belongs to no field goes into the title.
 * @param locate gives an error the id of its field, where that is not its path
 * @throws what no change to the form can fix
 */
export function refusalOf(
  thrown: unknown,
  labels: Labels,
  locate = (error: FieldError): FieldError => error,
): Refusal {
  if (!(thrown instanceof ApiError) || thrown.status >= 500) throw thrown;
  const { code, details } = thrown, missing = `${code.replace(/_not_found$/, "")}_id`;
  if (thrown.status === 404) {
    if (!Object.hasOwn(labels, missing)) throw thrown;
    return refusalAt(missing, "was not found");
  }
  if (code === "already_exists" && Object.hasOwn(labels, String(details?.field))) {
    return refusalAt(String(details!.field), "is already in use");
  }
  if (code === "idempotency_conflict") {
    const title = "This form was already submitted with other values. Submit it again to use these as well.";
    return { title, errors: new Map() };
  }
  if (code === "request_in_progress") {
    const title =
      "This form was submitted twice, and the first request is still running. Check the list before you retry.";
    return { title, errors: new Map() };
  }
  const byField = Map.groupBy(fieldErrorsOf(thrown).map(locate), ({ path }) => /^\w*/.exec(path)![0]);
  const errors = new Map<string, string>();
  for (const [id, found] of byField) {
    if (!Object.hasOwn(labels, id)) continue;
    const messages = found.slice(0, MAX_MESSAGES_PER_FIELD)
      .map(({ path, message }) => path === id ? message : `${path}: ${message}`);
    errors.set(id, [...new Set(messages)].join("; "));
  }
  const isExplained = errors.size > 0 && errors.size === byField.size;
  return { title: isExplained ? CHECK_FIELDS : `${thrown.message} ${thrown.fix}`, errors };
}

export function RefusalNote({ refusal, labels }: { refusal: Refusal | null; labels: Labels }): Html {
  if (refusal === null) return null;
  const errors = [...refusal.errors].map(([id, message]) => ({ id, message: `${labels[id]}: ${message}` }));
  return <Refused title={refusal.title} errors={errors} />;
}
