/** Finds the change that came before each endpoint's failures, in batched reads. `show.ts` decides what a key sees of it. */
import { type EndpointId, ulidTime } from "../../../lib/ids.ts";
import { DAY_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";
import type { Key } from "../../../lib/store/key.ts";
import { getValues, type Kv } from "../../../lib/store/kv.ts";
import type { Failure } from "../../../lib/store/rows/troubles.ts";
import type { Actor } from "../../../lib/store/rows/audit.ts";
import { controlKeys } from "../../../lib/store/rows/control.ts";
import type { EndpointRow, HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { type EvidenceRow, incidentKeys, type IncidentRow } from "../../../lib/store/rows/incidents.ts";
import { type DeliverItem, jobKeys } from "../../../lib/store/rows/jobs.ts";
import { type ChangeKind, NONE_TRIED } from "../../../lib/store/rows/request_changes.ts";
import { scopeNamed, tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { allFail } from "../../delivery/endpoints/outage.ts";
import { waitsForCode } from "../../delivery/transform/waiting_for_code.ts";
import { likeliest, type Onset, ownSuspects, relevantKinds, type Suspect } from "./suspects.ts";

export interface ChangeSubject {
  row: EndpointRow;
  health: HealthRow | null;
  degraded: IncidentRow | null;
  last: Failure | null;
  codeFails?: boolean;
}

export interface Change extends Suspect {
  actor: Actor | null;
  /** When the failures began. */
  since: number;
}

/** What fails at an endpoint, since when, and which kinds of change can be the cause. */
interface Failing extends ChangeSubject, Onset {
  type: string | undefined;
  kinds: readonly ChangeKind[];
}

/** How far back a change counts where the last success of what fails is unknown, because other requests succeed. */
const LOOKBACK_MS = { type: DAY_MS, code: 15 * MINUTE_MS, share: MINUTE_MS };
const MAX_PARKED_ROWS = 20;

export async function findChanges(
  kv: Kv,
  subjects: readonly ChangeSubject[],
): Promise<Map<EndpointId, Change>> {
  const [evidence, parked] = await Promise.all([
    readEach(kv, subjects.map(({ row, degraded }) => degraded && incidentKeys.evidence(row.id))),
    Promise.all(subjects.map(({ row, codeFails }) => codeFails ? firstParked(kv, row) : null)),
  ]);
  const failures = subjects.flatMap((subject, i) => failureOf(subject, evidence[i]!, parked[i]!) ?? []);
  const schemas = await schemaChanges(kv, failures);
  const found = failures.map((one, i) => suspectOf(one, schemas[i]!));
  const details = await readEach(
    kv,
    found.map((one) => one?.audit && controlKeys.auditDetail(one.audit.scope, one.audit.id)),
  );
  return new Map(
    failures.flatMap(({ row, since }, i) =>
      found[i] ? [[row.id, { ...found[i], since, actor: details[i]?.actor ?? null }]] : []
    ),
  );
}

const suspectOf = (one: Failing, schemas: readonly Suspect[]): Suspect | null =>
  likeliest(
    [...ownSuspects(one.row), ...schemas].filter(({ kind }) => one.kinds.includes(kind)),
    one,
    one.last,
  );

/** Whether the endpoint's own row shows a change before its failures. It needs no read. */
export function hasOwnChange(subject: ChangeSubject): boolean {
  const failing = subject.row.changes && failureOf(subject, null, null);
  return Boolean(failing && suspectOf(failing, []));
}

function failureOf(
  subject: ChangeSubject,
  evidence: EvidenceRow | null,
  parked: DeliverItem | null,
): Failing | null {
  const { row, health, degraded, last } = subject;
  const after = health?.last_success_at ?? 0, tried = health?.tried ?? NONE_TRIED;
  const failure = { ...subject, after, type: last?.event_type, kinds: relevantKinds(health, last) };
  const ofStreak = health?.failing_since ? { ...failure, since: health.failing_since, tried } : null;
  if (!row.enabled) return row.disabled_reason === "manual" ? null : ofStreak;
  if (allFail(row, health)) return ofStreak;
  if (parked !== null) {
    // Each version of the code runs again on the events that wait.
    const code = row.changes?.findLast(({ kinds }) => kinds.includes("code"));
    const since = Math.max(ulidTime(parked.event), (code?.at ?? 0) + 1);
    const onset = after >= since
      ? { after: since - LOOKBACK_MS.code }
      : { tried: { ...tried, first_failed: Infinity } };
    return { ...failure, ...onset, since, type: parked.type, kinds: ["code", "schema"] };
  }
  if (degraded === null) return ofStreak;
  const [first] = degraded.types, { since } = first ?? degraded;
  if (first === undefined) return { ...failure, since, after: since - LOOKBACK_MS.share };
  const succeededAt = evidence?.types.find(({ type }) => type === first.type)?.succeeded_at;
  return { ...failure, since, type: first.type, after: succeededAt || since - LOOKBACK_MS.type };
}

async function firstParked(kv: Kv, row: EndpointRow): Promise<DeliverItem | null> {
  for await (
    const { key, value } of kv.list({ prefix: jobKeys.parkedOf(row.id) }, { limit: MAX_PARKED_ROWS })
  ) {
    if (waitsForCode(key, row)) return value.items[0]!;
  }
  return null;
}

/** For each failure, the last change to the schema of its type, in the narrowest scope that defines the type. */
async function schemaChanges(kv: Kv, failures: readonly Failing[]): Promise<Suspect[][]> {
  const names = failures.map(({ type, kinds }) => kinds.includes("schema") ? type : undefined);
  const tenantIds = failures.map(({ row, last }) => row.tenant_id ?? last?.tenant_id);
  const tenants = await readEach(kv, tenantIds.map((id, i) => id && names[i] ? tenantKeys.tenant(id) : null));
  const wanted = failures.flatMap(({ row }, i) =>
    [tenants[i]?.id, tenants[i]?.partner_id ?? row.partner_id, "platform" as const].flatMap((whose) =>
      whose && names[i] ? { row, whose, key: eventKeys.eventType(whose, names[i]) } : []
    )
  );
  const types = await readEach(kv, wanted.map(({ key }) => key));
  return failures.map(({ row }) => {
    const i = wanted.findIndex((one, i) => one.row === row && types[i] && !types[i].first_use),
      type = types[i];
    if (!type?.schema_change || type.schema_change.at < row.created_at) return [];
    const { name, feature_flags, schema_change: { at, audit: id } } = type;
    const audit = id && { scope: scopeNamed(wanted[i]!.whose), id };
    return [{ kind: "schema", at, audit, type: { name, feature_flags } }];
  });
}

/** The value of each key that is given. Equal keys are read once. A damaged row must not hide the incident itself (K3). */
async function readEach<T>(kv: Kv, keys: readonly (Key<T> | null | undefined)[]): Promise<(T | null)[]> {
  const distinct = new Map(keys.flatMap((key) => key ? [[key.join(), key]] : []));
  const values = await getValues(kv, [...distinct.values()]).catch(skipDamaged);
  const byName = new Map([...distinct.keys()].map((name, i) => [name, values?.[i]]));
  return keys.map((key) => key && byName.get(key.join()) || null);
}
