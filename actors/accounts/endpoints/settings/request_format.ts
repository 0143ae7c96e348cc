/** What an endpoint's requests look like: the envelope or the data alone, and whether `svix-*` headers are added. */
import * as z from "zod";
import type { Kv } from "../../../../lib/store/kv.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { Scope } from "../../../../lib/store/rows/tenants.ts";
import { policyOfScope } from "../../tenants/scope_policy.ts";

/** What may be given, and what a response holds. */
export const requestFormat = {
  body: z.enum(["envelope", "data"], 'must be "envelope" or "data"').meta({
    description:
      "`data`: a request's body is the event's data alone, byte for byte. A change applies from the next " +
      "attempt on. The default is `envelope`, unless the tenant's `policy.endpoint_defaults` has another.",
  }),
  svix_headers: z.boolean("must be true or false").meta({
    description:
      "Requests also have `svix-id`, `svix-timestamp` and `svix-signature`, with the values of `webhook-*`. " +
      "The default is false, unless the tenant's `policy.endpoint_defaults` has another.",
  }),
};

export interface RequestFormat {
  body: "envelope" | "data";
  svix_headers: boolean;
}
export type RequestFormatPatch = { [K in keyof RequestFormat]?: RequestFormat[K] | undefined };

export const requestFormatOf = (row: Pick<EndpointRow, "body" | "svix_headers">): RequestFormat => ({
  body: row.body ?? "envelope",
  svix_headers: row.svix_headers ?? false,
});

/** A new endpoint's format: what is given, else its tenant's default. A chat service has no use for the defaults. */
export async function newRequestFormat(
  kv: Kv,
  scope: Scope,
  given: RequestFormatPatch & { integration?: string | null | undefined },
): Promise<RequestFormat> {
  const defaults = given.integration ? undefined : (await policyOfScope(kv, scope))?.endpoint_defaults;
  return {
    body: given.body ?? defaults?.body ?? "envelope",
    svix_headers: given.svix_headers ?? defaults?.svix_headers ?? false,
  };
}

/** The row with the given format. A column that has its default is absent. */
export function withRequestFormat(
  row: EndpointRow,
  given: RequestFormatPatch,
): EndpointRow {
  const { body: oldBody, svix_headers: hadHeaders, ...rest } = row;
  const isBare = (given.body ?? oldBody) === "data", hasHeaders = given.svix_headers ?? hadHeaders;
  return { ...rest, ...isBare && { body: "data" }, ...hasHeaders && { svix_headers: true } };
}
