/** The principal as the sender of events, for the types that it registers by their first use. */
import { type Ids, parseId, type PartnerId } from "../../lib/ids.ts";
import { partnerOf, type Principal } from "../accounts/model/principal.ts";
import { auditWrites } from "../audit/write.ts";
import type { Owners } from "../outbox/owner.ts";
import { FIRST_USE_ACTION, type Sender } from "../event_types/first_use.ts";

export interface SenderDeps {
  now(): number;
  ids: Ids;
  owners: Pick<Owners, "tenantOf">;
}

export const senderOf = (d: SenderDeps, principal: Principal, registersTypes?: boolean): Sender => ({
  scope: principal.scope,
  registersTypes,
  async audit(subject) {
    const { scope } = principal, tenant = scope.level === "tenant" ? scope.tenant : null;
    const partner: PartnerId | null = tenant === null
      ? partnerOf(principal)
      : (await d.owners.tenantOf(tenant)).partner_id;
    const by = parseId("source", principal.id) === null ? principal : "service";
    return auditWrites(d, { action: FIRST_USE_ACTION, by, tenant, partner, subject });
  },
});
