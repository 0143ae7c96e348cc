/** What the endpoint's form does about stored credentials when its URL moves to another origin. */
import { storedCredentials } from "../../../../actors/accounts/endpoints/credentials/url_credentials.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { Html } from "../../table.ts";

const FIELD = "no_credentials";

/** For the API: null for each kind of stored credentials, if the box is ticked. */
export const removedCredentials = (form: URLSearchParams, row: EndpointRow): Record<string, null> =>
  Object.fromEntries(form.has(FIELD) ? storedCredentials(row).map((field) => [field, null]) : []);

/** Where the form gives no credentials, what the API says of them belongs to the URL. */
export function moveErrorsToUrl(errors: Map<string, string>): void {
  for (const field of ["auth", "tls"]) {
    const message = errors.get(field);
    if (message === undefined) continue;
    errors.delete(field);
    errors.set(
      "url",
      message.startsWith("must be given again")
        ? "leads to another server, and stored credentials do not follow. Remove them with the box below, then enter them again under Authentication."
        : field === "tls"
        ? "must begin with https while the endpoint has TLS settings. Remove them under Authentication first."
        : `has a user name or password, which ${message}`,
    );
  }
}

/** Offered once the URL was refused. */
export function RemoveCredentials(
  { row, form, refused }: { row: EndpointRow | null; form: URLSearchParams; refused: boolean },
): Html {
  if (row === null || storedCredentials(row).length === 0 || !refused && !form.has(FIELD)) return null;
  return (
    <label class="check">
      <input type="checkbox" name={FIELD} value="1" checked={form.has(FIELD)} /> Remove the stored credentials
    </label>
  );
}
