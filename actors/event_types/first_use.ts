/**
 * An event of an unknown type registers it, without a schema. The tenant's policy `unknown_types` decides that, else
 * the sender, else `PM_UNKNOWN_TYPES`. Under the first two an event is also accepted when its type cannot be stored.
 *
 * The check of a request's events only notes the new names. They are registered once the events are committed,
 * so an event that is refused for any reason registers nothing. If the process dies in between, the next event of
 * the type registers it.
 */
import { invalidRequest } from "../../lib/errors.ts";
import type { Unit } from "../../lib/store/commit/committer.ts";
import { inlineRow, storedType, typeWrites } from "../../lib/store/events/type_row.ts";
import type { Kv, Write } from "../../lib/store/kv.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import {
  type Policy,
  type Scope,
  type ScopeName,
  scopeName,
  scopeNamed,
  tenantKeys,
} from "../../lib/store/rows/tenants.ts";
import { MAX_CUSTOM_TYPES, nameProblem, schemaOf } from "./custom_types.ts";
import { sourcesOf } from "./seen_types.ts";
import { checkNewName, type RegistryDeps, tooManyTypes, withinLimit } from "./registry.ts";

export const FIRST_USE_ACTION = "event_type.first_used";

/** Who sends events. A new type is registered for the whole scope. */
export interface Sender {
  scope: Scope;
  /** The audit rows of a registration. */
  audit(name: string): Promise<Write[]>;
  /** True: its events register their types whatever `PM_UNKNOWN_TYPES` says. */
  registersTypes?: boolean | undefined;
}

/** A policy or a sender registers types up to here, so that there is room left to register others by hand. */
export const MAX_TYPES_BY_POLICY = MAX_CUSTOM_TYPES - 100;

/** A tenant's `unknown_types`. Undefined: it has none, or the scope is no tenant. */
export async function policyOf(kv: Kv, scope: Scope): Promise<Policy["unknown_types"]> {
  if (scope.level !== "tenant") return undefined;
  return (await kv.get(tenantKeys.tenant(scope.tenant))).value?.policy.unknown_types;
}

/** The types that one request uses for the first time. */
export class FirstUse {
  readonly #names = new Set<string>();
  /** Unknown types that are accepted without being registered. */
  readonly #unregistered = new Set<string>();
  readonly #policies = new Map<ScopeName, Policy["unknown_types"]>();
  readonly #whose: ScopeName;

  constructor(readonly d: RegistryDeps, readonly sender: Sender, readonly registersByDefault: boolean) {
    this.#whose = scopeName(sender.scope);
  }

  has(name: string): boolean {
    return this.#names.has(name) || this.#unregistered.has(name);
  }

  /**
   * Notes an unknown type of a tenant's event.
   * @returns false when the tenant's unknown types are refused
   * @throws ApiError at `path` when the event cannot have a type of that name
   */
  async admit(tenant: ScopeName, name: string, path: string): Promise<boolean> {
    if (!this.#policies.has(tenant)) {
      this.#policies.set(tenant, await policyOf(this.d.kv, scopeNamed(tenant)));
    }
    const policy = this.#policies.get(tenant) ?? (this.sender.registersTypes ? "register" : undefined);
    if (policy === undefined ? !this.registersByDefault : policy === "refuse") return false;
    if (this.#names.has(name)) return true;
    const problem = nameProblem(name, this.d.catalogue);
    if (problem !== null) throw invalidRequest([{ path, message: problem }], "Choose another name.");
    if (policy === undefined) {
      await checkNewName(this.d, this.#whose, name, path);
      if (await this.#isFull(name, MAX_CUSTOM_TYPES)) throw tooManyTypes(path);
      this.#names.add(name);
      return true;
    }
    await checkNewName(this.d, tenant, name, path);
    // One tenant's event must not take a built-in name, and so its feature, from the others of the scope.
    const skipped = this.#unregistered.has(name) || this.#whose !== tenant && this.d.catalogue.has(name) ||
      await this.#isFull(name, MAX_TYPES_BY_POLICY);
    (skipped ? this.#unregistered : this.#names).add(name);
    return true;
  }

  async #isFull(name: string, limit: number): Promise<boolean> {
    const known = await this.d.cache.namesOf(this.#whose);
    if (known.size + this.#names.size < limit || known.has(name)) return false;
    // Other requests may have registered some of this one's names.
    return known.size + this.#names.difference(known).size >= limit;
  }

  /** The noted types among those of the events. */
  usedBy(events: Iterable<{ type: string; duplicate: boolean }>): Set<string> {
    const used = new Set<string>();
    if (this.#names.size === 0) return used;
    for (const { type, duplicate } of events) if (!duplicate && this.#names.has(type)) used.add(type);
    return used;
  }

  /** The commit of a new type. It fails if the sender sees a type of that name by then, which then stays. */
  async unit(name: string): Promise<Pick<Unit, "checks" | "writes">> {
    const now = this.d.now();
    const summary = { name, description: "", created_at: now, updated_at: now, first_use: true as const };
    const type = storedType(summary, "{}", "null");
    const sources = await sourcesOf(this.d.kv, this.sender.scope);
    return {
      checks: sources.map((whose) => ({ key: eventKeys.eventType(whose, name), versionstamp: null })),
      writes: [
        ...typeWrites(this.#whose, type, inlineRow(type), null),
        ...await this.sender.audit(name),
      ],
    };
  }

  async register(name: string): Promise<void> {
    const { cache, committer } = this.d, whose = this.#whose, unit = await this.unit(name);
    const settled = await withinLimit(this.d, whose, name, "type", () => committer.commit(unit));
    if (!settled.ok) return;
    cache.registered(whose, name, {
      versions: [],
      schema: schemaOf({ name }),
      chars: 2,
      versionstamp: settled.versionstamp,
    });
  }
}
