/** The warning on each page of an endpoint whose certificates have expired, or soon do. */
import { tlsWarnings } from "../../../../actors/accounts/endpoints/credentials/tls_warnings.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { ConsoleContext, Html } from "../../table.ts";

/** @param change the URL of the form. Null: the visitor may not change the endpoint. */
export function TlsNotice(
  { c, row, change }: { c: ConsoleContext; row: EndpointRow; change: string | null },
): Html {
  const warnings = row.deleted_at === null ? tlsWarnings(row, c.now, c.services.guard.whyNoTls) : [];
  if (warnings.length === 0) return null;
  return (
    <div class={`note above ${warnings.some(({ isAcute }) => isAcute) ? "bad" : "warn"}`}>
      {warnings.map(({ about, message }) => (
        <p class="wrap">
          <b>{about}</b> {message}.
        </p>
      ))}
      {change === null ? null : (
        <p>
          <a href={change}>Change the certificates</a>
        </p>
      )}
    </div>
  );
}
