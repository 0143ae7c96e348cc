/** `portal`: prints a link to a tenant's portal. Standard output has the URL alone. */
import {
  DEFAULT_LINK_MINUTES,
  MAX_LINK_MINUTES,
  PORTAL_MODES,
} from "../../../actors/accounts/portal/link_limits.ts";
import { nullIfRefused, openApi, segment } from "../../api.ts";
import type { Command } from "../../command.ts";
import { findTenant } from "../tenants.ts";

export const portalCommand: Command = {
  name: "portal",
  kind: "api",
  summary: "print a link that signs one browser in to a tenant's portal",
  args: ["TENANT"],
  options: {
    mode: { value: "MODE", about: "what the link allows (default manage)", choices: PORTAL_MODES },
    actor: { value: "USER", about: "who opens it, for the audit log: an id or an e-mail address" },
    minutes: { value: "N", about: `for how long it can be opened (default ${DEFAULT_LINK_MINUTES})` },
  },
  examples: [
    "pylota-webhooks portal customer_42",
    "pylota-webhooks portal customer_42 --mode read --actor ada@example.com",
  ],
  async run(line) {
    const api = openApi(line), tenant = line.args[0]!;
    const body = {
      mode: line.text("mode") ?? "manage",
      actor: line.text("actor"),
      expires_in_minutes: line.whole("minutes", 1, MAX_LINK_MINUTES),
    };
    const isNew = await findTenant(api, tenant).then((found) => found === null, nullIfRefused);
    const link = await api.call("POST", `/v1/tenants/${segment(tenant)}/portal-links`, body);
    line.answer(link, link.url);
    if (isNew) line.notice(`warning: the tenant ${tenant} did not exist, and was created.`);
    if (!line.json) line.notice(`The link works once, until ${link.expires_at}. Its mode is ${link.mode}.`);
  },
};
