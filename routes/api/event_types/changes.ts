/** Registers, changes and deletes an event type for a key, each with its audit entry. */
import { typeChanges } from "../../../actors/accounts/model/audit_fields.ts";
import { auditWrites } from "../../../actors/audit/write.ts";
import type { TypeDefinition } from "../../../actors/event_types/custom_types.ts";
import type { PatchOptions, Registered, TypeAudit } from "../../../actors/event_types/registry.ts";
import type { PartnerId, TenantId } from "../../../lib/ids.ts";
import { type JsonText, membersOf } from "../../../lib/json/json.ts";
import { cuttingMs } from "../../../lib/json/large.ts";
import type { Budget } from "../../../lib/runtime/budget.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { ScopeName } from "../../../lib/store/rows/tenants.ts";
import type { Uses } from "../../server/table.ts";

/** A tenant, a partner's tenants, or (both null) all. */
export interface TypeOwner {
  tenant: TenantId | null;
  partner: PartnerId | null;
}

export type TypeChangeDeps = Uses<"eventTypes" | "now" | "ids">;

/** The definition with its schemas and its example as `json` has them, so that their numbers keep all digits. */
export async function withExactTexts(
  given: TypeDefinition,
  json: JsonText | null,
  budget: Budget,
): Promise<TypeDefinition> {
  const written = json && await budget.run(cuttingMs(json.text.length), () => membersOf(json));
  const [schema, example, schemas] = (["schema", "example", "schemas"] as const).map((field) =>
    given[field] === undefined ? undefined : written?.get(field)
  );
  return { ...given, schema, example, schemas };
}

export class TypeChanges {
  readonly whose: ScopeName;

  constructor(
    readonly ctx: { key: KeyRow; services: TypeChangeDeps; budget: Budget },
    readonly owner: TypeOwner,
  ) {
    this.whose = owner.tenant ?? owner.partner ?? "platform";
  }

  put(definition: TypeDefinition): Promise<Registered> {
    const { services, budget } = this.ctx, audit = this.#audit("event_type.put", definition.name);
    return services.eventTypes.put(this.whose, definition, audit, budget);
  }

  patch(change: TypeDefinition, changeOf?: PatchOptions["changeOf"]): Promise<Registered> {
    const { services, budget } = this.ctx;
    const action = change.archived === undefined ? "updated" : change.archived ? "archived" : "restored";
    const audit = this.#audit(`event_type.${action}`, change.name);
    return services.eventTypes.patch(this.whose, change, { audit, budget, changeOf });
  }

  /** Changes the given fields, or registers the type. */
  upsert(change: TypeDefinition, changeOf?: PatchOptions["changeOf"]): Promise<Registered> {
    const { services, budget } = this.ctx, audit = this.#audit("event_type.put", change.name);
    return services.eventTypes.patch(this.whose, change, { audit, budget, changeOf, creates: true });
  }

  delete(name: string): Promise<void> {
    return this.ctx.services.eventTypes.delete(this.whose, name, this.#audit("event_type.deleted", name));
  }

  #audit(action: string, subject: string): TypeAudit {
    return (old, next) =>
      auditWrites(this.ctx.services, {
        action,
        by: this.ctx.key,
        ...this.owner,
        subject,
        changes: typeChanges(old, next),
      });
  }
}
