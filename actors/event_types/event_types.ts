/**
 * The event types that applications register: for one tenant, for all tenants of a partner or for all there are.
 * This file checks events against them. `seen_types.ts` says which of them a tenant sees, and `types/` has the
 * cache, the writes and the rules for built-in names.
 */
import { ApiError, invalidRequest } from "../../lib/errors.ts";
import type { TenantId } from "../../lib/ids.ts";
import { QUICK_MS } from "../../lib/limits.ts";
import { type Budget, UNBOUNDED } from "../../lib/runtime/budget.ts";
import { readType, type StoredType } from "../../lib/store/events/type_row.ts";
import { getAll } from "../../lib/store/kv.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import { type Scope, type ScopeName, scopeName, scopeNamed } from "../../lib/store/rows/tenants.ts";
import { isReserved, unknownType } from "./catalogue.ts";
import type { TypeDefinition } from "./custom_types.ts";
import { type ListDeps, sourcesOf } from "./seen_types.ts";
import { builtInUse } from "./built_in_names.ts";
import { checkData } from "./check_data.ts";
import { FirstUse, MAX_TYPES_BY_POLICY, policyOf, type Sender } from "./first_use.ts";
import {
  deleteType,
  type PatchOptions,
  patchType,
  putType,
  type Registered,
  type RegistryDeps,
  type TypeAudit,
} from "./registry.ts";
import { tooSlow, TypeCache } from "./type_cache.ts";
import { type CheckedExtras, checkExtras, type SentExtras } from "./check_extras.ts";
import { type AudienceDeps, checkMissingForms, type FormedEvent } from "./check_missing_forms.ts";
import { VersionList } from "../../lib/store/events/version_list.ts";

export interface TypeCheck {
  /**
   * @param whose a tenant; or the platform or a partner, for a tenant of theirs that is not there yet
   * @throws 400 unless the tenant sees `type` and `data` satisfies its schema.
   * An unknown type's error names the nearest.
   * @param data plain, or a `JsonText`
   * @param path prefix of the paths in errors: "" or "events.3.".
   * @returns the names in the type's `schemas`
   */
  check(
    whose: ScopeName,
    type: string,
    data: unknown,
    path?: string,
    budget?: Budget,
  ): Promise<readonly string[]>;
  /** See `checkExtras`. */
  checkExtras(
    whose: ScopeName,
    event: SentExtras & { type: string },
    path: string,
    budget?: Budget,
  ): Promise<CheckedExtras>;
  /** See `checkMissingForms`. */
  checkMissingForms(
    whose: ScopeName,
    event: FormedEvent,
    check: { described: readonly string[]; path: string; budget?: Budget | undefined },
  ): Promise<CheckedExtras>;
}

/** The check of one request's events. Where unknown types are registered on first use, it lets them pass. */
export interface RequestTypes extends TypeCheck {
  /** Null until an event has an unknown type. */
  readonly firstUse: FirstUse | null;
  /** Registers the new types of the events that were committed. It never fails: the events are accepted. */
  committed(events: Iterable<{ type: string; duplicate: boolean }>): Promise<void>;
}

export interface EventTypes extends TypeCheck {
  /** Whether an event of an unknown type registers that type: by a tenant's policy, else by `PM_UNKNOWN_TYPES`. */
  registersUnknown(scope: Scope): Promise<boolean>;
  sentBy(sender: Sender): RequestTypes;
  /** Registers the type of an event that was accepted without a check, if there is room. It never fails. */
  registerIfNew(sender: Sender, name: string, budget: Budget): Promise<void>;
  /** See `TypeCache.prefetch`. */
  prefetch(tenant: TenantId): void;
  /** See `putType`. */
  put(
    whose: ScopeName,
    definition: TypeDefinition,
    audit?: TypeAudit,
    budget?: Budget,
  ): Promise<Registered>;
  /** See `patchType`. */
  patch(whose: ScopeName, change: TypeDefinition, options?: PatchOptions): Promise<Registered>;
  /** See `deleteType`. */
  delete(whose: ScopeName, name: string, audit?: TypeAudit): Promise<void>;
  get(whose: ScopeName, name: string): Promise<StoredType | null>;
  /** Names of the types a scope sees. One that another isolate registered may be missing for some seconds. */
  names(seer: ScopeName): Promise<ReadonlySet<string>>;
  /** The same without those that are archived or behind a feature flag: what an error may suggest to anybody. */
  publicNames(seer: ScopeName): Promise<ReadonlySet<string>>;
  /** Which of the names are types that the tenant sees now, and that are not archived. */
  registered(tenant: TenantId, names: readonly string[]): Promise<ReadonlySet<string>>;
  /** Which of the names are archived types, as the scope sees them now. */
  archived(scope: Scope, names: readonly string[]): Promise<ReadonlySet<string>>;
}

export interface EventTypeDeps extends Omit<RegistryDeps, "cache">, ListDeps {
  /** Default: a cache of its own. */
  versionList?: VersionList;
  /** Absent: no endpoint is known, so no form is missed. */
  audience?: AudienceDeps | undefined;
  /** Default: refuse. */
  unknownTypes?: "refuse" | "register";
  /** How the sender has unknown types registered. Default: by the service's setting. */
  registerOption?: string;
  /** Told when the store did not take a type after its first event. */
  failed?(error: unknown): void;
}

export function makeEventTypes(deps: EventTypeDeps): EventTypes {
  const { kv, catalogue, audience, registerOption = "PM_UNKNOWN_TYPES=register" } = deps;
  const cache = new TypeCache(deps);
  const d = { versionList: new VersionList(deps), ...deps, cache };
  const extrasOf: TypeCheck["checkExtras"] = (whose, event, path, budget = UNBOUNDED) =>
    checkExtras(d, whose, event, path, budget);
  const missingFormsOf: TypeCheck["checkMissingForms"] = (whose, event, { budget = UNBOUNDED, ...check }) =>
    audience === undefined
      ? Promise.resolve({})
      : checkMissingForms({ ...d, audience }, whose, event, { ...check, budget });
  const registersByDefault = deps.unknownTypes === "register";

  async function check(
    whose: ScopeName,
    type: string,
    data: unknown,
    path = "",
    budget = UNBOUNDED,
    request?: SentTypes,
  ): Promise<readonly string[]> {
    // A batch may have a thousand events of a new type. The store is asked again only for the first.
    const known = await cache.find(whose, type, budget) ??
      (request?.firstUse?.has(type) ? null : await cache.findNow(whose, type, budget));
    if (known === null) {
      if (await request?.admit(whose, type, `${path}type`)) return [];
      throw await unknown(whose, type, `${path}type`, budget);
    }
    const at = `${path}data`;
    await checkData(known.schema, data, at, budget, () => tooSlow(at, type));
    return known.versions;
  }

  async function unknown(whose: ScopeName, name: string, path: string, budget: Budget): Promise<ApiError> {
    const scope = scopeNamed(whose);
    if (
      isReserved(name, catalogue) || scope.level === "tenant" && await builtInUse(d, scope, name) !== null
    ) {
      const message = `"${name}" is a built-in type, which custom owners cannot append`;
      return invalidRequest([{ path, message }], "Register a type of another name, and send that.");
    }
    const known = [...await publicNames(whose)];
    return invalidRequest(
      [{ path, message: await budget.run(QUICK_MS, () => unknownType(name, known)) }],
      "Register the type with PUT /v1/event-types/{name}, or correct its name. " +
        `With ${registerOption}, its first event registers a type.`,
    );
  }

  class SentTypes implements RequestTypes {
    firstUse: FirstUse | null = null;
    readonly checkExtras = extrasOf;
    readonly checkMissingForms = missingFormsOf;

    constructor(readonly sender: Sender) {}

    check(
      whose: ScopeName,
      type: string,
      data: unknown,
      path?: string,
      budget?: Budget,
    ): Promise<readonly string[]> {
      return check(whose, type, data, path, budget, this);
    }

    admit(whose: ScopeName, name: string, path: string): Promise<boolean> {
      this.firstUse ??= new FirstUse(d, this.sender, registersByDefault);
      return this.firstUse.admit(whose, name, path);
    }

    async committed(events: Iterable<{ type: string; duplicate: boolean }>): Promise<void> {
      const { firstUse } = this;
      if (firstUse === null) return;
      // An `ApiError` here means that other requests reached the limit first.
      const register = (name: string): Promise<void> =>
        firstUse.register(name).catch((error) =>
          error instanceof ApiError ? undefined : deps.failed?.(error)
        );
      await Promise.all(Array.from(firstUse.usedBy(events), register));
    }
  }

  async function gathered(
    seer: ScopeName,
    namesOf: (whose: ScopeName) => Promise<Set<string>>,
  ): Promise<Set<string>> {
    const all = await Promise.all((await sourcesOf(kv, scopeNamed(seer))).map(namesOf));
    return new Set(all.flatMap((some) => [...some]));
  }
  const names = (seer: ScopeName) => gathered(seer, (whose) => cache.namesOf(whose));
  const publicNames = (seer: ScopeName) => gathered(seer, (whose) => cache.publicNamesOf(whose));

  async function seenAmong(scope: Scope, wanted: readonly string[], archived: boolean): Promise<Set<string>> {
    const isArchived = new Map<string, boolean>();
    for (const whose of wanted.length === 0 ? [] : await sourcesOf(kv, scope)) {
      const open = wanted.filter((name) => !isArchived.has(name));
      const rows = await getAll(kv, open.map((name) => eventKeys.eventType(whose, name)));
      for (const [i, { value }] of rows.entries()) {
        if (value !== null) isArchived.set(open[i]!, !!value.archived);
      }
    }
    return new Set(wanted.filter((name) => isArchived.get(name) === archived));
  }

  return {
    async registersUnknown(scope) {
      const policy = await policyOf(kv, scope);
      return policy === undefined ? registersByDefault : policy === "register";
    },
    sentBy: (sender) => new SentTypes(sender),
    async registerIfNew(sender, name, budget) {
      try {
        const whose = scopeName(sender.scope), own = await cache.namesOf(whose);
        if (own.has(name) || own.size >= MAX_TYPES_BY_POLICY || await cache.find(whose, name, budget)) return;
        await new FirstUse(d, sender, true).register(name);
      } catch (error) {
        if (!(error instanceof ApiError)) deps.failed?.(error);
      }
    },
    prefetch: (tenant) => cache.prefetch(tenant),
    check,
    checkExtras: extrasOf,
    checkMissingForms: missingFormsOf,
    names,
    publicNames,
    registered: (tenant, wanted) => seenAmong({ level: "tenant", tenant }, wanted, false),
    archived: (scope, wanted) => seenAmong(scope, wanted, true),
    put: (whose, type, audit, budget) => putType(d, whose, type, { audit, budget }),
    patch: (whose, change, options) => patchType(d, whose, change, options),
    delete: (...args) => deleteType(d, ...args),
    async get(whose, name) {
      const entry = await kv.get(eventKeys.eventType(whose, name));
      return entry.value === null ? null : await readType(kv, whose, entry);
    },
  };
}
