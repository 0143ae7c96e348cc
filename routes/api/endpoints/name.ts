/** An endpoint's name on pages and in exports. */
import { maskedUrl } from "../../../lib/destinations/chat/masking.ts";
import { CHAT_SERVICES, serviceOf } from "../../../lib/destinations/chat/services.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";

/** What people call an endpoint: its description, else its chat service, else where it is. */
export function nameOf(row: Pick<EndpointRow, "description" | "url" | "integration">): string {
  if (row.description) return row.description.replace(/[\t\n\r]+/g, " ");
  const service = serviceOf(row);
  if (service !== null) return CHAT_SERVICES[service].title;
  const { host, pathname } = new URL(maskedUrl(row));
  return pathname === "/" ? host : host + pathname;
}
