/** The "Export" menu of a list. */
import { MAX_EXPORT_ROWS } from "../../../api/export/limits.ts";
import { count } from "../../format.ts";

/**
 * @param list the list's path. Its download is at `/export` below it.
 * @param query the list's filters
 * @param payloads offers the events' payloads, too
 */
export function ExportMenu(
  { list, query, payloads = false }: { list: string; query: URLSearchParams; payloads?: boolean },
) {
  const filters = [...query].filter(([name, value]) => name !== "cursor" && name !== "found" && value !== "");
  const href = (choice: Record<string, string>): string =>
    `${list}/export?${new URLSearchParams({ ...Object.fromEntries(filters), ...choice })}`;
  return (
    <details class="export">
      <summary class="button small-button">Export</summary>
      <div>
        <a href={href({ format: "csv" })}>CSV, for spreadsheets</a>
        <a href={href({ format: "jsonl" })}>JSON Lines</a>
        {payloads
          ? (
            <>
              <a href={href({ format: "csv", payload: "true" })}>CSV with payloads</a>
              <a href={href({ format: "jsonl", payload: "true" })}>JSON Lines with payloads</a>
            </>
          )
          : null}
        <p>
          All pages, with the current filters, up to {count(MAX_EXPORT_ROWS)}{" "}
          rows. If rows are missing, the file's last line says so.
        </p>
      </div>
    </details>
  );
}
