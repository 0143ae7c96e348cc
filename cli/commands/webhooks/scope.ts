/** Whose events a new endpoint receives. A scope that is wider than one tenant must be named. */
import type { ConfigShown } from "../../../routes/api/config/protocol.ts";
import { type Api, openApi } from "../../api.ts";
import { CommandLineError, type Line, type Option, Refused } from "../../command.ts";
import { findSource } from "../sources/find_source.ts";
import { collectionPath } from "./common.ts";

export const SCOPE_OPTIONS: Readonly<Record<string, Option>> = {
  tenant: { value: "ID", about: "for this customer, by your id or ten_…; a tenant's key needs none" },
  partner: { value: "PTN", about: "for the events of all tenants of this partner; needs its key" },
  "all-tenants": { about: "for the events of every tenant that your key reaches, also future ones" },
};

/** Null: the key belongs to one tenant. */
async function wideScopeOfKey(api: Api): Promise<Pick<ConfigShown, "partner_id"> | null> {
  try {
    return await api.call("GET", "/v1/config");
  } catch (error) {
    if (error instanceof Refused && error.code === "scope_denied") return null;
    throw error;
  }
}

const wrongKey = (option: string, needed: string): Refused =>
  new Refused(
    "scope_denied",
    `Cannot create the endpoint: --${option} needs ${needed}.`,
    "Use such a key, or name one customer with --tenant.",
  );

/**
 * The path at which the endpoint is created.
 * @param source the one whose handler it is, which has a tenant
 * @throws CommandLineError, Refused
 */
export async function creationPath(line: Line, source: string | undefined): Promise<string> {
  const [named, other] = Object.keys(SCOPE_OPTIONS).filter((name) => name in line.values);
  if (other !== undefined) throw new CommandLineError(`give --${named} or --${other}, not both`);
  if (named === "tenant") return collectionPath(line);
  const api = openApi(line), partner = line.id("partner", "partner");
  if (source) {
    if (named !== undefined) throw new CommandLineError(`give --${named} or --source, not both`);
    return collectionPath(line, (await findSource(api, source)).tenant_id);
  }
  const wide = await wideScopeOfKey(api);
  if (partner !== undefined && wide?.partner_id !== partner) {
    throw wrongKey("partner", "a key of that partner");
  }
  if (named !== undefined && wide === null) throw wrongKey(named, "a platform or partner key");
  if (named === undefined && wide !== null) {
    throw new Refused(
      "scope_needed",
      "Cannot create the endpoint: your key reaches several tenants, and none is named.",
      "For a customer's URL, add --tenant ID. If it should get every customer's events, add --all-tenants.",
    );
  }
  return collectionPath(line);
}
