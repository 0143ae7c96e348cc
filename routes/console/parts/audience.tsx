/** Marks an endpoint that belongs to no tenant, and so receives the events of all of them. */
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { Html } from "../table.ts";
import { Pill } from "../ui/kit.ts";

/** Nothing for a tenant's endpoint. */
export function AudienceMark(
  { row }: { row: Pick<EndpointRow, "tenant_id" | "partner_id"> | null | undefined },
): Html {
  if (!row || row.tenant_id !== null) return null;
  return (
    <>
      {" "}
      <Pill tone="idle">{row.partner_id === null ? "All customers" : "All of a partner's customers"}</Pill>
    </>
  );
}
