/** A tenant's policy: defaults, how a patch applies, and which fields differ. Pure. */
import {
  type DeliveryRules,
  deliveryRulesOf,
  EVENTS_DAYS_DEFAULT,
  type Policy,
} from "../../../lib/store/rows/tenants.ts";
import { TEXT_BYTES_DEFAULT } from "../../../lib/text/text.ts";

/** A policy as a caller gives it: absent fields stay as they are (or at their defaults). */
export interface PolicyPatch {
  webhook_text_bytes?: number | undefined;
  retention?: { events_days?: number | undefined } | undefined;
  /** Null: the service's default. 0: no limit. */
  events_per_second?: number | null | undefined;
  event_bytes_per_second?: number | null | undefined;
  storage_quota_bytes?: number | null | undefined;
  /** Null: the service's default. */
  max_endpoints?: number | null | undefined;
  keep_answers?: boolean | undefined;
  readable_secrets?: boolean | undefined;
  require_verification?: boolean | undefined;
  internal_targets?: boolean | undefined;
  endpoint_defaults?: Partial<EndpointDefaults> | undefined;
  endpoint_events?: boolean | undefined;
  delivery_rules?: DeliveryRules | undefined;
  /** Null: no limit. */
  endpoint_max_per_second?: number | null | undefined;
  /** Null: the service's default. */
  unknown_types?: Policy["unknown_types"] | null;
}

type EndpointDefaults = NonNullable<Policy["endpoint_defaults"]>;

export const DEFAULT_POLICY: Policy = {
  webhook_text_bytes: TEXT_BYTES_DEFAULT,
  retention: { events_days: EVENTS_DAYS_DEFAULT },
};

export const newPolicy = (events_days: number = EVENTS_DAYS_DEFAULT): Policy => ({
  ...DEFAULT_POLICY,
  retention: { events_days },
});

/** What each optional field means when it is absent. A field with this value is not stored. */
export const WHEN_ABSENT = {
  events_per_second: null,
  event_bytes_per_second: null,
  storage_quota_bytes: null,
  max_endpoints: null,
  keep_answers: true,
  readable_secrets: false,
  require_verification: false,
  internal_targets: false,
  endpoint_defaults: { body: "envelope", svix_headers: false },
  endpoint_events: true,
  endpoint_max_per_second: null,
  unknown_types: null,
} as const;

type OptionalField = keyof typeof WHEN_ABSENT;
const OPTIONAL_FIELDS = Object.keys(WHEN_ABSENT) as OptionalField[];

/** The policy of a tenant whose application and receivers were written for Svix. */
export const SVIX_POLICY: PolicyPatch = {
  readable_secrets: true,
  endpoint_defaults: { body: "data", svix_headers: true },
  endpoint_events: false,
  delivery_rules: "svix",
  unknown_types: "register",
};

const same = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

export function patchedPolicy(base: Policy, patch: PolicyPatch = {}): Policy {
  const defaults = base.endpoint_defaults ?? WHEN_ABSENT.endpoint_defaults;
  const given = {
    ...patch,
    endpoint_defaults: {
      body: patch.endpoint_defaults?.body ?? defaults.body,
      svix_headers: patch.endpoint_defaults?.svix_headers ?? defaults.svix_headers,
    },
  };
  const stored = OPTIONAL_FIELDS
    .map((name) => [name, given[name] === undefined ? base[name] : given[name]] as const)
    .filter(([name, value]) => value !== undefined && !same(value, WHEN_ABSENT[name]));
  const policy = {
    webhook_text_bytes: patch.webhook_text_bytes ?? base.webhook_text_bytes,
    retention: { events_days: patch.retention?.events_days ?? base.retention.events_days },
    ...Object.fromEntries(stored),
  };
  const delivery_rules = patch.delivery_rules ?? deliveryRulesOf(base);
  // It is stored wherever the other fields could be taken for Svix's, so that changing those never changes the rules.
  const isStored = base.delivery_rules !== undefined ||
    [delivery_rules, deliveryRulesOf(base), deliveryRulesOf(policy)].includes("svix");
  return isStored ? { ...policy, delivery_rules } : policy;
}

/** What the settings give a new tenant. A partner controls its tenants, so those never get `internal_targets` this way. */
export const startingPolicy = (
  d: { eventsDays?: number; defaultPolicy?: PolicyPatch | undefined },
  partner: string | null,
): Policy =>
  patchedPolicy(newPolicy(d.eventsDays), { ...d.defaultPolicy, ...partner && { internal_targets: false } });

export function changedFields(before: Policy, after: Policy): string[] {
  const fields: string[] = [];
  if (before.webhook_text_bytes !== after.webhook_text_bytes) fields.push("webhook_text_bytes");
  if (before.retention.events_days !== after.retention.events_days) fields.push("retention.events_days");
  if (deliveryRulesOf(before) !== deliveryRulesOf(after)) fields.push("delivery_rules");
  return [...fields, ...OPTIONAL_FIELDS.filter((name) => !same(before[name], after[name]))];
}
