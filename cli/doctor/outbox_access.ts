/** Judges which roles can put events into an application's outbox. */
import { type Finding, ok, warning } from "../../actors/doctor/finding.ts";
import type { OutboxAccess } from "../../lib/postgres/outbox_access.ts";

export function accessFinding(
  name: string,
  { emitters, writers, writerGroups }: OutboxAccess,
): Finding {
  const check = `outbox roles ${name}`;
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
