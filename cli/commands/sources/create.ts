/** `pylota-webhooks sources create`: a source and the endpoint of its handler, or neither. */
import { SOURCES_TENANT } from "../../../actors/accounts/sources/default_tenant.ts";
import { PROVIDER_NAMES } from "../../../lib/sources/providers.ts";
import { type Json, openApi, segment } from "../../api.ts";
import { type Command, CommandLineError, type Line, Refused } from "../../command.ts";
import { announceService } from "../../service_target.ts";
import { findTenant } from "../tenants.ts";
import { printSource, SOURCE_OPTIONS, sourceFields } from "./common.ts";
import { sourcesPath } from "./find_source.ts";

const tenantIn = (line: Line): string => line.text("tenant") ?? SOURCES_TENANT;

/**
 * Creates the source's endpoint. If that is refused, it deletes the source and restores the tenant's policy.
 * @param opensPolicy turns on `policy.internal_targets`, which is off
 * @throws Refused
 */
async function createHandler(line: Line, source: string, url: string, opensPolicy: boolean): Promise<Json> {
  const api = openApi(line), name = tenantIn(line), tenant = `/v1/tenants/${segment(name)}`;
  const setPolicy = (internal_targets: boolean): Promise<Json> =>
    api.call("PATCH", tenant, { policy: { internal_targets } });
  const opened =
    `Each endpoint of the tenant ${name} may now call PM_INTERNAL_TARGETS (policy.internal_targets).`;
  let isOpen = false;
  try {
    if (opensPolicy) isOpen = Boolean(await setPolicy(true));
    const webhook = await api.call("POST", `${tenant}/webhooks`, {
      source,
      url,
      events: line.list("events"),
    });
    if (isOpen) line.notice(opened);
    return webhook;
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    const fix = error.message.includes("policy.internal_targets") && !line.has("internal")
      ? "To set that policy, add --internal."
      : error.fix;
    const policy = isOpen && await setPolicy(false).then(() => false, () => opened);
    const outcome = await api.call("DELETE", `/v1/sources/${source}`).then(
      () => "No source was created.",
      () => `The source ${source} may remain. Check with: pylota-webhooks sources list`,
    );
    throw new Refused(error.code, error.message, [fix, outcome, policy].filter(Boolean).join(" "));
  }
}

export const createSourceCommand: Command = {
  name: "sources create",
  kind: "api",
  summary: "create a URL that receives a provider's webhooks, and forward them to your handler",
  args: ["NAME"],
  options: {
    tenant: {
      value: "ID",
      about: `a tenant of your own, created if it is missing (default: ${SOURCES_TENANT})`,
    },
    provider: { value: "NAME", about: "the sender (default: the source's name)", choices: PROVIDER_NAMES },
    url: { value: "URL", about: "your handler, which gets an endpoint" },
    events: { value: "A,B", about: "the types that it gets, such as NAME.invoice.* (default: all)" },
    internal: { about: "let all endpoints of the tenant use PM_INTERNAL_TARGETS, for a private handler" },
    ...SOURCE_OPTIONS,
  },
  examples: ["pylota-webhooks sources create stripe --url https://app.example.com/stripe"],
  async run(line) {
    const name = line.args[0]!, path = sourcesPath(tenantIn(line)), url = line.text("url");
    const implied = "custom" in line.values ? "custom" : PROVIDER_NAMES.find((one) => one === name);
    const provider = line.text("provider") ?? implied ?? line.need("provider");
    const ofHandler = ["events", "internal"].find((option) => option in line.values);
    if (url === undefined && ofHandler) throw new CommandLineError(`--${ofHandler} needs --url`);
    const api = openApi(line), body = { name, provider, ...await sourceFields(line) };
    await announceService(line);
    // Only --internal needs a key that may read the tenant: a policy that was already on must never be turned off.
    const tenant = await findTenant(api, tenantIn(line)).catch((error) => {
      if (line.has("internal") || !(error instanceof Refused)) throw error;
    });
    const source = await api.call("POST", path, body);
    const isNamed = line.text("tenant") !== undefined;
    if (tenant === null && isNamed) {
      line.remark(`The tenant ${line.need("tenant")} did not exist, and is now created.`);
    }
    // A tenant that was just created may have it from PM_DEFAULT_POLICY.
    const opensPolicy = line.has("internal") &&
      !(tenant ?? await findTenant(api, tenantIn(line)))?.policy.internal_targets;
    const webhook = url === undefined ? null : await createHandler(line, source.id, url, opensPolicy);
    line.warn(webhook?.warnings);
    const which = isNamed ? `--tenant ${source.tenant_id} --source ${name}` : `--source ${source.id}`;
    const add = `pylota-webhooks endpoints create ${which} --url URL`;
    const handler = webhook ? `${webhook.id} forwards the events to ${webhook.url}` : `Add a handler: ${add}`;
    const paste = "Paste the source's URL into the provider's webhook settings, and keep it secret.";
    // The status has changed with the handler. A key that may not read the source shows none.
    const current = webhook &&
      await api.call("GET", `/v1/sources/${source.id}`).catch(() => ({ status: undefined }));
    printSource(line, { ...source, ...current, webhook }, handler, paste);
  },
};
