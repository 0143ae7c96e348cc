/** `pylota-webhooks keys list`, `revoke` and `rotate`: API keys over the API. */
import { realNow } from "../../../lib/runtime/ports.ts";
import { MAX_OVERLAP_HOURS } from "../../../lib/limits.ts";
import { type Json, openApi, segment } from "../../api.ts";
import { type Command, type Line, table } from "../../command.ts";
import { confirmLoss } from "../../service_target.ts";

const LIMIT = { value: "N", about: "at most this many, newest first (default 100)" };

export function printKey(line: Line, key: Json, where = ""): void {
  line.answer(
    key,
    `${key.id} (${key.level}): ${key.secret}\n` +
      `It is shown this once. Send it as: Authorization: Bearer ${key.secret}${where}`,
  );
}

export const keyCommands: Command[] = [
  {
    name: "keys list",
    kind: "api",
    summary: "list the keys of your key's scope, or of a tenant or partner",
    options: {
      tenant: { value: "TEN", about: "the keys of this tenant, by your id or ten_…" },
      partner: { value: "PTN", about: "the keys of this partner" },
      "all-scopes": { about: "also the keys of all partners and tenants; needs a platform key" },
      limit: LIMIT,
    },
    examples: ["pylota-webhooks keys list --tenant customer_42"],
    async run(line) {
      const query = {
        tenant_id: line.text("tenant"),
        partner_id: line.id("partner", "partner"),
        all_scopes: line.has("all-scopes") ? "true" : undefined,
      };
      const data = await openApi(line).list("/v1/keys", query, line.whole("limit", 1, 100_000) ?? 100);
      const rows = data.map((key) => [key.id, key.level, stateOf(key), key.permissions.length, key.name]);
      line.answer({ data }, table(rows, ["ID", "LEVEL", "STATE", "PERMISSIONS", "NAME"]));
    },
  },
  {
    name: "keys revoke",
    kind: "api",
    summary: "revoke a key at once",
    args: ["KEY_ID"],
    options: {},
    examples: ["pylota-webhooks keys revoke key_01K… --yes"],
    async run(line) {
      await confirmLoss(line, "a revoked key never works again");
      const id = line.args[0]!;
      await openApi(line).call("DELETE", `/v1/keys/${segment(id)}`);
      line.answer({ id, revoked: true }, `${id} is revoked`);
    },
  },
  {
    name: "keys rotate",
    kind: "api",
    summary: "replace a key by a new one like it",
    args: ["KEY_ID"],
    options: {
      "overlap-hours": { value: "N", about: "how long the old one stays valid, 0 to 168 (default 24)" },
    },
    examples: ["pylota-webhooks keys rotate key_01K… --overlap-hours 1"],
    async run(line) {
      const hours = line.whole("overlap-hours", 0, MAX_OVERLAP_HOURS);
      const body = hours === undefined ? {} : { overlap_hours: hours };
      const key = await openApi(line).call("POST", `/v1/keys/${segment(line.args[0]!)}/rotate`, body);
      if (key.expires_at) {
        line.notice(
          `warning: the new key inherits the old one's expiry, so neither works after ${key.expires_at}.`,
        );
      }
      printKey(line, key);
    },
  },
];

function stateOf(key: Json): string {
  if (key.revoked_at !== null) return "revoked";
  if (key.expires_at === null) return "good";
  return Date.parse(key.expires_at) <= realNow() ? "expired" : `until ${key.expires_at}`;
}
