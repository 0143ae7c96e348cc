/** The note that says why a filter may not match, and shows the filter that was probably meant. */
import type { FilterWarning } from "../../../../lib/filter/review/review.ts";
import type { Html } from "../../table.ts";
import { Note } from "../../ui/kit.ts";

/** @param children what the visitor can do with the suggested filter, given its JSON */
export function FilterWarnings({ warnings, title, children }: {
  warnings: readonly FilterWarning[];
  title: string;
  children: (suggestion: string) => Html;
}): Html {
  if (warnings.length === 0) return null;
  const suggestion = warnings.find((warning) => warning.suggestion !== undefined)?.suggestion;
  const meant = suggestion === undefined ? null : JSON.stringify(suggestion);
  return (
    <Note tone="warn" title={title}>
      {warnings.map(({ path, message }) => (
        <p>
          <code class="wrap">{path.replace(/^filter\./, "")}</code> {message}.
        </p>
      ))}
      {meant === null ? null : (
        <>
          <p>
            Did you mean <code class="wrap">{meant}</code>?
          </p>
          <p>{children(meant)}</p>
        </>
      )}
    </Note>
  );
}
