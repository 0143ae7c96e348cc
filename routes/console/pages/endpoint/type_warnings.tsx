/** The note that names an endpoint's event types that look misspelt. */
import type { FieldError } from "../../../../lib/errors.ts";
import type { Html } from "../../table.ts";
import { Note } from "../../ui/kit.ts";

/** Of an endpoint's `warnings`. The others are about its filter. */
export const isTypeWarning = ({ path }: FieldError): boolean => path.startsWith("events.");

/** @param children what the visitor can do about it */
export function TypeWarnings({ warnings, title, children }: {
  warnings: readonly FieldError[];
  title: string;
  children: Html;
}): Html {
  if (warnings.length === 0) return null;
  return (
    <Note tone="warn" title={title}>
      {warnings.map(({ message }) => <p class="wrap">{message}.</p>)}
      <p>{children}</p>
    </Note>
  );
}
