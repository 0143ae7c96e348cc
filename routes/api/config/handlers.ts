/** The `endpoints` of a declared source. Each is planned like an entry of the section `endpoints`, in the source's tenant. */
import { declaredName } from "../../../actors/accounts/endpoints/declared/declaration.ts";
import { exportEndpoint } from "../../../actors/accounts/endpoints/declared/export.ts";
import { type FieldError, invalidRequest } from "../../../lib/errors.ts";
import { membersOf } from "../../../lib/json/json.ts";
import { cuttingMs } from "../../../lib/json/large.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { sendsEventsToWorkflow } from "../../../lib/destinations/chat/url_problem.ts";
import type { SourceRow } from "../../../lib/store/rows/sources.ts";
import { endpointsOfScope, handlerId, planEndpoint } from "./endpoints.ts";
import { sourceAddress } from "./protocol.ts";
import { type ConfigDeps, type EntryContext, faultsOf, type Plan } from "./section.ts";

type HandlersPlan = Required<Pick<Plan, "endpoints" | "warnings" | "quotas">> & Pick<Plan, "write">;

/** Each costs a DNS lookup, so one request has a limited number. */
const MAX_DECLARED_HANDLERS = 100;

/** By their names in a file, which lack the prefix of `handlerId`. */
async function handlersOf(d: ConfigDeps, source: SourceRow): Promise<Map<string, EndpointRow>> {
  const all = await endpointsOfScope(d, { level: "tenant", tenant: source.tenant_id });
  const own = new Map([...all].filter(([, row]) => row.source?.id === source.id)),
    prefix = handlerId(source, "");
  return new Map(Array.from(own, ([id, row]) => {
    const short = id.slice(prefix.length);
    return [id.startsWith(prefix) && short !== "" && !own.has(short) ? short : declaredName(row), row];
  }));
}

/** An entry without `endpoints` leaves them alone. One that is to be deleted loses all. @throws ApiError 400 */
export async function planHandlers(entry: EntryContext, source: SourceRow): Promise<HandlersPlan> {
  const { services, key, settings, budget } = entry;
  const declared = settings === null
    ? new Map()
    : await budget.run(2 * cuttingMs(settings.text.length), () => {
      const text = membersOf(settings)!.get("endpoints");
      return text && membersOf(text)!;
    });
  if (declared === undefined) return { endpoints: [], warnings: [], quotas: [] };
  if (declared.size > MAX_DECLARED_HANDLERS) {
    throw invalidRequest([{
      path: "endpoints",
      message: `must have at most ${MAX_DECLARED_HANDLERS} entries`,
    }]);
  }
  const stored = await handlersOf(services, source),
    result: HandlersPlan = { endpoints: [], warnings: [], quotas: [] };
  const faults: FieldError[] = [], writes: NonNullable<Plan["write"]>[] = [];
  const tenant = JSON.stringify(sourceAddress(entry.name, settings?.value).tenant);
  const policy = `policies: { ${tenant}: { internal_targets: true } }`,
    listedEndpoints = [...declared.keys()];
  // Deletions come last, so that no event falls between a handler and its replacement.
  for (const name of new Set([...declared.keys(), ...stored.keys()])) {
    if (!declared.has(name) && settings !== null && !entry.prunes) {
      result.endpoints.push({ name, action: "keep", fields: [] });
      continue;
    }
    const placed = ({ path, message }: FieldError): FieldError => ({
      path: `endpoints.${name}${path && "."}${path}`,
      message: message.includes("policy.internal_targets")
        ? `${message} To set that policy, write ${policy}`
        : message,
    });
    // Each has its own round of the event loop and its own budget (L1).
    await pause(0, services.timers);
    try {
      const one = {
        ...entry,
        name,
        listedEndpoints,
        settings: declared.get(name) ?? null,
        budget: services.budgetOf(key.id),
      };
      const { action, fields = [], warnings = [], quotas = [], write } = await planEndpoint(
        one,
        stored,
        source,
      );
      if (action !== "none") result.endpoints.push({ name, action, fields });
      if (write) writes.push(write);
      result.quotas.push(
        ...quotas.map((quota) => ({ ...quota, subject: `${quota.subject} in the tenant ${tenant}` })),
      );
      result.warnings.push(...warnings.map(placed));
    } catch (error) {
      faults.push(...faultsOf(error).map(placed));
    }
  }
  if (faults.length > 0) throw invalidRequest(faults);
  async function write(): Promise<void> {
    for (const one of writes) await one();
  }
  return { ...result, ...writes.length > 0 && { write } };
}

/** A handler verifies with its source's secret and gets the provider's body, so those settings are left out. */
export async function exportHandlers(d: ConfigDeps, source: SourceRow): Promise<Record<string, unknown>> {
  const exported = new Map<string, unknown>();
  for (const [name, row] of await handlersOf(d, source)) {
    exported.set(name, {
      ...await exportEndpoint(d, row),
      ...row.external_id === name && { external_id: name },
      ...row.events[0] === "*" && { events: undefined },
      source: undefined,
      secret: undefined,
      ...!sendsEventsToWorkflow(row) && { body: undefined },
      payload_version: undefined,
    });
  }
  return Object.fromEntries([...exported].sort(([a], [b]) => a < b ? -1 : 1));
}
