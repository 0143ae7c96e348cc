/** Options and API paths that the `endpoints` and `dlq` commands share. */
import { parseId } from "../../../lib/ids.ts";
import { openApi, segment } from "../../api.ts";
import { CommandLineError, type Line, type Option, Refused } from "../../command.ts";

export const TENANT: Option = {
  value: "ID",
  about: "of this tenant, by your id or ten_… (default: of your key's own scope)",
};
/** For commands whose first argument names an endpoint. */
export const IN_TENANT: Record<string, Option> = {
  tenant: {
    value: "ID",
    about: "the tenant in which ENDPOINT is an external id (default: your key's own scope)",
  },
};
/** The same for commands that do more than read. */
export const IN_SCOPE: Record<string, Option> = {
  tenant: { value: "ID", about: "the tenant in which ENDPOINT is an external id" },
  "all-tenants": { about: "ENDPOINT is the external id of an endpoint for all your tenants" },
};
export const LIMIT: Option = { value: "N", about: "at most this many, newest first (default 100)" };

export const limitOf = (line: Line): number => line.whole("limit", 1, 100_000) ?? 100;

/** The path of the endpoints of `--tenant`, or of the key's own scope. */
export function collectionPath(line: Line, tenant: string | undefined = line.text("tenant")): string {
  return tenant === undefined ? "/v1/webhooks" : `/v1/tenants/${segment(tenant)}/webhooks`;
}

/**
 * The path of the endpoint that is named by its id, `external_id` or `svix_id`. Customers may use the same name as you,
 * so a forgotten `--tenant` must not lead to your endpoint for all of them.
 * @throws CommandLineError, Refused
 */
export async function endpointPath(line: Line, name: string = line.args[0]!): Promise<string> {
  if (line.has("all-tenants") && line.text("tenant") !== undefined) {
    throw new CommandLineError("give --tenant or --all-tenants, not both");
  }
  const { id, tenant_id } = await findEndpoint(line, name);
  if (tenant_id === null && !line.has("all-tenants")) {
    throw new Refused(
      "scope_needed",
      `Cannot use ${JSON.stringify(name)} without a scope: it is your endpoint for all tenants, ${id}.`,
      "If you mean that one, give its id or add --all-tenants. For a customer's endpoint, add --tenant ID.",
    );
  }
  return `/v1/webhooks/${id}`;
}

/** The same for a command that only reads, and shows no secret. @throws Refused */
export const endpointToRead = async (line: Line): Promise<string> =>
  `/v1/webhooks/${(await findEndpoint(line, line.args[0]!)).id}`;

/** An id is not looked up, so its tenant stays unknown. */
async function findEndpoint(line: Line, name: string): Promise<{ id: string; tenant_id?: string | null }> {
  const tenant = line.text("tenant");
  if (parseId("endpoint", name) !== null && tenant === undefined) return { id: name };
  const query = new URLSearchParams({ external_id: name });
  const { data: [found] } = await openApi(line).call("GET", `${collectionPath(line)}?${query}`);
  if (found !== undefined) return found;
  if (tenant !== undefined) {
    throw new Refused(
      "webhook_not_found",
      `Cannot find the endpoint ${JSON.stringify(name)}: the tenant ${
        JSON.stringify(tenant)
      } has none with this id or external id.`,
      "Check the spelling. `pylota-webhooks endpoints list` with the same --tenant shows its endpoints.",
    );
  }
  throw new Refused(
    "webhook_not_found",
    `Cannot find the endpoint ${JSON.stringify(name)}.`,
    "Give its id (whk_…), or its external id with --tenant.",
  );
}
