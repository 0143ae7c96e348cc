/** The settings that decide which events an endpoint receives. */
import * as z from "zod";
import { endpointChannels, MAX_CHANNELS, storedChannels } from "../../../../lib/events/channels.ts";
import type { FieldError } from "../../../../lib/errors.ts";
import { filterText } from "../../../../lib/filter/compile.ts";
import type { IdentityId, TenantId } from "../../../../lib/ids.ts";
import { idOf } from "../../../../lib/json/id_schemas.ts";
import { PIECE_MS } from "../../../../lib/limits.ts";
import { getAll, type Kv } from "../../../../lib/store/kv.ts";
import { MAX_ENDPOINT_TYPES } from "../../../../lib/store/rows/endpoints.ts";
import { ownerKeys } from "../../../../lib/store/rows/owners.ts";
import type { Scope } from "../../../../lib/store/rows/tenants.ts";
import { MAX_TYPE_NAME_CHARS } from "../../../../lib/events/type_names.ts";
import { checkSubscriptions, withoutRedundant } from "../../subscriptions/check_subscriptions.ts";
import { tenantOf } from "../../tenants/tenancy.ts";
import { nullableColumn, setting, withColumn } from "./setting.ts";
import { foreignTypes } from "../../sources/endpoint_rules.ts";

const isSameSet = (a: string[] | null, b: string[] | null): boolean =>
  a?.toSorted().join() === b?.toSorted().join();

const types = z.array(z.string().min(1).max(MAX_TYPE_NAME_CHARS)).min(1).max(MAX_ENDPOINT_TYPES).meta({
  description:
    "`*`, or names of event types and of their families: `order.*` takes every type that begins with " +
    "`order.`, later ones, too, and so do `orders/*`, `jira:*` and `ORDER_*`. An endpoint of a partner or the platform may also name types that tenants " +
    "register later. Its `*` does not take the events of sources, so name those, as in `stripe.*`. An entry that another one covers is left out.",
});

export const events = setting({
  label: "Event types",
  traits: { audit: "value", change: "matching", feature: null, kinds: "all", since: null },
  given: types.optional(),
  problems(events, { d, scope, old, budget, input }) {
    const foreign = old?.source && input.source === undefined
      ? foreignTypes(old.source.name, events, d.catalogue)
      : [];
    return foreign.length > 0 ? foreign : checkSubscriptions(d, scope, events, old?.events ?? [], budget);
  },
  // Only an endpoint with a source may be created without them.
  apply: (row, events, { old }) => ({
    ...row,
    events: events ? withoutRedundant(events) : old?.events ?? ["*"],
  }),
  show: (row) => row.events,
  shown: z.array(z.string()),
});

const RULE = { audit: "value", change: "matching", feature: "filters", kinds: "all", since: null } as const;

export const ruleSettings = {
  identity_ids: setting({
    label: "Identities",
    traits: { ...RULE, isInternal: true },
    given: z.array(idOf("identity")).min(1).max(100).nullish().meta({
      description: "Limits the endpoint to the events of these mailboxes.",
    }),
    problems: (ids, { d, scope }) => checkIdentities(d.kv, scope, ids),
    ...nullableColumn("identity_ids"),
    shown: z.array(idOf("identity")).nullable(),
    isSame: isSameSet,
  }),
  channels: setting({
    label: "Channels",
    traits: RULE,
    given: endpointChannels,
    apply: (row, names) => names === undefined ? row : withColumn(row, "channels", storedChannels(names)),
    shown: z.array(z.string()).nullable(),
    show: (row) => row.channels ?? null,
    isSame: isSameSet,
    plain: {
      section: "channels",
      help: `Up to ${MAX_CHANNELS} names, separated by commas. Only events with one of them are sent.`,
      input: { placeholder: "All events" },
      parse: (text) => text.match(/[^\s,]+/g),
      format: (names: string[]) => names.join(", "),
    },
  }),
  filter: setting({
    label: "Filter",
    traits: RULE,
    // Judged by `lib/filter/compile.ts`. A record of zod's would drop a field named `__proto__`.
    given: z.unknown().meta({ type: "object", additionalProperties: {} }).nullish().meta({
      description:
        'Only events whose `data` passes it are sent: `{ "amount": { "$gte": 100 } }`. Null and `{}`: all.',
    }),
    check: (json, { budget }) => json === null ? null : budget.run(PIECE_MS, () => filterText(json)),
    apply: (row, filter) => filter === undefined ? row : { ...row, filter },
    shown: z.record(z.string(), z.unknown()).nullable(),
    show: (row) => JSON.parse(row.filter ?? "null"),
  }),
};

/** Each must be an identity of the scope: what is out of it answers as what is not there. */
async function checkIdentities(kv: Kv, scope: Scope, ids: readonly IdentityId[]): Promise<FieldError[]> {
  const owners = await getAll(kv, ids.map(ownerKeys.ownerOf));
  const errors: FieldError[] = [];
  for (const [i, { value: owner }] of owners.entries()) {
    const path = `identity_ids.${i}`;
    if (ids.indexOf(ids[i]!) !== i) errors.push({ path, message: "is listed twice" });
    else if (!await inScope(kv, scope, owner?.tenant) || owner?.kind !== "mailbox") {
      errors.push({ path, message: "is not an identity this endpoint can see" });
    }
  }
  return errors;
}

async function inScope(kv: Kv, scope: Scope, tenant: TenantId | undefined): Promise<boolean> {
  if (scope.level === "platform") return true;
  if (scope.level === "tenant") return scope.tenant === tenant;
  return (await tenantOf(kv, tenant))?.partner_id === scope.partner;
}
