/** What the filters of the list pages share: the span of time, and the message when a filter is refused. */
import { isForUnknownType } from "../../actors/event_types/catalogue.ts";
import { ApiError, type FieldError } from "../../lib/errors.ts";
import type { List } from "./shapes.ts";
import type { Html } from "./table.ts";
import { Refused, TimeField, ZoneField } from "./ui/kit.ts";

/** Two fields for a span of time, in the viewer's zone. */
export const TimeRange = (p: { from: string; to: string; given(name: string): string }): Html => (
  <>
    <ZoneField />
    <TimeField id={p.from} label="From" value={p.given(p.from)} error={undefined} />
    <TimeField id={p.to} label="To" value={p.given(p.to)} error={undefined} />
  </>
);

/** The fields of a filter that cannot be used, with the reasons. Nothing when there are none. */
export const RefusedFilter = ({ errors }: { errors: { id: string; message: string }[] }): Html =>
  errors.length === 0 ? null : (
    <div class="card-body">
      <Refused title="This filter cannot be used" errors={errors} />
    </div>
  );

/** The fields of a filter that leave its list empty. */
export const warnedFields = (
  { warnings = [] }: Pick<List<unknown>, "warnings">,
): { id: string; message: string }[] => warnings.map(fieldMessage);

const fieldMessage = ({ path, message }: FieldError): { id: string; message: string } => ({
  id: path.split(".")[0]!,
  message: isForUnknownType(message) ? message.replace(/^u/, "U") : `${path} ${message}`,
});

/** The fields that a 400 refuses, for the form they came from. Anything else is thrown again. */
export function refusedFields(thrown: unknown): { id: string; message: string }[] {
  if (
    !(thrown instanceof ApiError) || thrown.code !== "invalid_request" && thrown.code !== "cursor_expired"
  ) throw thrown;
  const errors = (thrown.details?.errors ?? []) as { path: string; message: string }[];
  return errors.length === 0 ? [{ id: "main", message: thrown.message }] : errors.map(fieldMessage);
}
