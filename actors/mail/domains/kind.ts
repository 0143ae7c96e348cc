/**
 * Domains that mail is sent from. Each is one owner of kind `domain`.
 * In: a domain's name, what checks made elsewhere found, and time (`domains.ts`).
 * Out: the domain's state and `domain.*` events, among them reminders while it needs attention.
 */
import type { OwnerKindParts } from "../../outbox/owner_kind.ts";
import { advanceDueDomains } from "./domains.ts";
import { domainTypes } from "./types.ts";

export const domainKind: OwnerKindParts = {
  types: domainTypes,
  chores: { domains: (d) => advanceDueDomains({ ...d, now: d.horizon }) },
};
