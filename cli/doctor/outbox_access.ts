/** Judges which roles can put events into an application's outbox. */
import { failed, type Finding, ok, warning } from "../../actors/doctor/finding.ts";
import type { OutboxAccess } from "../../lib/postgres/outbox_access.ts";

export function accessFinding(
  name: string,
  { emitters, unnamed, writers, writerGroups }: OutboxAccess,
): Finding {
  const check = `outbox roles ${name}`;
  if (unnamed.length > 0) {
    return failed(
      check,
      `${unnamed.join(", ")} can emit events without a grant of their own`,
      "Upgrade the outbox: pylota-webhooks outbox install --postgres URL --application ROLE --relay ROLE",
    );
  }
  if (writers.length > 0) {
    return warning(
      check,
      `${writers.join(", ")} can send events by writing to the outbox's tables`,
      `Replace ${writerGroups.join(", ") || "that privilege"} by grants on your own tables. ` +
        "If your provider gives it to every role from its console, as Neon does, create the role with SQL. " +
        "If the access is intended: grant usage on schema pylota to ROLE",
    );
  }
  return ok(check, `only ${[...emitters, "superusers"].join(", ")} may emit`);
}
