/**
 * Where a store stands in a transfer. All of that is in its schema row, and each step is one commit that checks this
 * row. So any instance can take the next request, also one that has just started.
 */
import * as z from "zod";
import { ApiError, invalidState } from "../../lib/errors.ts";
import type { Ids } from "../../lib/ids.ts";
import { RELEASE } from "../../lib/release.ts";
import type { Atomic, Check, Kv } from "../../lib/store/kv.ts";
import { countActiveInstances } from "../../lib/store/versions/live_instances.ts";
import {
  importPhase,
  lastImportRow,
  schemaOfRows,
  type SchemaRow,
  schemaRow,
  storeKeys,
  storeSchema,
} from "../../lib/store/rows/store.ts";
import { isEmpty } from "../../lib/store/transfer/is_empty.ts";
import { writeAll } from "../../lib/store/commit/commit_batch.ts";
import { type SecretChecks, secretChecks } from "../accounts/secrets/secret_checks.ts";
import { auditWrites } from "../audit/write.ts";

export interface TransferDeps {
  kv: Kv;
  /** Unix ms. */
  now(): number;
  ids: Ids;
  secrets: SecretChecks;
  /** The newest store version that this release knows. */
  knownVersion: number;
  /** A command has opened the store itself. */
  direct: boolean;
  /** The command has opened the other store, too. The copy is then exact, and gets no audit row. */
  inProcess?: boolean;
}

export const transferStatus = z.object({
  state: z.enum(["running", "frozen", "importing"]),
  /** Of the freeze or the import. */
  transfer_id: z.string().nullable(),
  /** Instances whose pipeline has not stopped. */
  active_instances: z.int(),
  empty: z.boolean(),
  schema: storeSchema,
  known_version: z.int(),
  release: z.string(),
  secrets: secretChecks,
  import: lastImportRow.omit({ id: true }).extend({ phase: importPhase, cursor: z.string().nullable() })
    .nullable(),
  last_import: lastImportRow.nullable(),
});
export type TransferStatus = z.infer<typeof transferStatus>;

export async function statusOf(d: TransferDeps): Promise<TransferStatus> {
  const { row } = await readState(d), { transfer } = row;
  const [active, empty, last] = await Promise.all([
    countActiveInstances(d),
    isEmpty(d.kv),
    d.kv.get(storeKeys.lastImport()),
  ]);
  return {
    state: transfer?.state ?? "running",
    transfer_id: transfer?.id ?? null,
    active_instances: active,
    empty: empty || isAbandoned(row),
    schema: storeSchema.parse(schemaOfRows(row)),
    known_version: d.knownVersion,
    release: RELEASE,
    secrets: d.secrets,
    import: transferStatus.shape.import.parse(transfer?.state === "importing" ? transfer : null),
    last_import: last.value,
  };
}

/** A store whose interrupted copy left no import to resume is as good as new. */
export const isAbandoned = (row: SchemaRow): boolean => row.unfinished === true && row.transfer === undefined;

export interface State {
  row: SchemaRow;
  /** Fails once the row has changed. */
  check: Check;
}

/** A store that no service has started on yet reads as an empty one of the newest version. */
export async function readState({ kv, knownVersion }: TransferDeps): Promise<State> {
  const key = storeKeys.schema(), { value, versionstamp } = await kv.get(key);
  const row = value === null ? { version: knownVersion } : schemaRow.parse(value);
  return { row, check: { key, versionstamp } };
}

/**
 * Commits `operation` with the next state.
 * @throws ApiError 503 when another request changed the state first
 */
export async function commitState(operation: Atomic, { check }: State, next: SchemaRow): Promise<void> {
  if ((await operation.check(check).set(storeKeys.schema(), next).commit()).ok) return;
  throw new ApiError(
    "unavailable",
    "Cannot continue the transfer: another request changed it meanwhile.",
    "Retry in a moment.",
    undefined,
    { "retry-after": "1" },
  );
}

/** An operation that writes an audit row. The transfer key has no id, so none is named. */
export function audited(d: TransferDeps, action: string, subject: string): Atomic {
  const operation = d.kv.atomic();
  if (d.inProcess) return operation;
  writeAll(operation, auditWrites(d, { action, by: null, tenant: null, partner: null, subject }));
  return operation;
}

export const transferEnded = (): ApiError =>
  invalidState(
    "Cannot continue the transfer: it has ended, or another one has replaced it.",
    "Run pylota-webhooks store copy again, and only one at a time.",
  );
