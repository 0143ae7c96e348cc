/**
 * The target's side of a transfer, a state machine in the schema row. Each call is one commit, and may be repeated.
 *
 * - draining: the instances stop their pipelines. No row has changed, so the import can still be undone.
 * - clearing: the store's rows are deleted, a page a call.
 * - writing: each page is committed with the cursor after it, so it is written exactly once.
 * - written: the last page is there. The caller compares both stores, and then finishes the import.
 * - discarding: the rows are deleted, and the store is then an empty one again.
 */
import * as z from "zod";
import { type ApiError, invalidRequest, invalidState } from "../../lib/errors.ts";
import type { Atomic } from "../../lib/store/kv.ts";
import { countActiveInstances } from "../../lib/store/versions/live_instances.ts";
import {
  NO_VERSION,
  schemaOfRows,
  type SchemaRow,
  type StoreImport,
  storeKeys,
  storeSchema,
} from "../../lib/store/rows/store.ts";
import { isEmpty } from "../../lib/store/transfer/is_empty.ts";
import { checksumOf, type Page } from "../../lib/store/transfer/page.ts";
import { readKeys } from "../../lib/store/transfer/read_page.ts";
import { commitPage } from "../../lib/store/transfer/write_page.ts";
import { frozenRow, transferId } from "./export.ts";
import { requireSameSecrets, secretChecks } from "../accounts/secrets/secret_checks.ts";
import {
  audited,
  commitState,
  isAbandoned,
  readState,
  type State,
  statusOf,
  type TransferDeps,
  transferEnded,
  type TransferStatus,
} from "./status.ts";

export const importRequest = z.strictObject({
  /** The id of the source's freeze, or any other name that stays the same when the import is resumed. */
  source: transferId,
  schema: storeSchema.extend({ job_shards: z.int().min(1).max(256).optional() }),
  secrets: secretChecks,
  /** Delete the rows of a frozen store. */
  replace: z.boolean().default(false),
  /** The import with this id starts over instead of being resumed. */
  restart: transferId.optional(),
});
export type ImportRequest = z.infer<typeof importRequest>;

/** Changes nothing, so a caller can ask before it freezes the source. @throws ApiError 409 */
export function requireImportable(target: TransferStatus, request: ImportRequest): void {
  if (request.schema.version > target.known_version) {
    throw invalidState(
      `Cannot import a store of version ${request.schema.version}: the target runs release ${target.release}, ` +
        `which knows versions up to ${target.known_version}.`,
      "Upgrade the target to the source's release.",
    );
  }
  if (target.state === "frozen" && target.transfer_id === request.source) {
    throw invalidState("Cannot import a store into itself.", "Name another target.");
  }
  if (target.state === "running" && !target.empty) throw notEmpty();
  if (target.state === "frozen" && !request.replace) {
    throw invalidState(
      "Cannot import: the target is frozen, and still holds its rows.",
      "To delete them, add --replace.",
    );
  }
  requireSameSecrets(request.secrets, target.secrets);
}

/** Begins or resumes an import, and takes one step towards the phase `writing`. @throws ApiError 409 */
export async function prepareImport(d: TransferDeps, request: ImportRequest): Promise<void> {
  const state = await readState(d), { transfer } = state.row;
  requireImportable(await statusOf(d), request);
  const resumes = transfer?.state === "importing" && transfer.source === request.source &&
    transfer.schema.version === request.schema.version && transfer.id !== request.restart &&
    transfer.phase !== "discarding";
  if (!resumes) {
    return await commitState(d.kv.atomic(), state, importingRow(newImport(d, state.row, request)));
  }
  if (transfer.phase === "draining") await endDraining(d, state, transfer);
  else if (transfer.phase === "clearing") {
    const { operation, next } = await deletions(d, transfer.cursor);
    const phase = next === null ? "writing" : "clearing";
    await commitState(operation, state, importingRow({ ...transfer, phase, cursor: next }));
  }
}

/** @throws ApiError 400 for a damaged page, 409 for one that is not the next */
export async function importPage(d: TransferDeps, id: string, page: Page): Promise<void> {
  if (checksumOf(page) !== page.checksum) {
    throw invalidRequest([{ path: "page.checksum", message: "does not match the page" }], "Send it again.");
  }
  const state = await readState(d), { transfer } = state.row;
  if (transfer?.state !== "importing" || transfer.id !== id) throw transferEnded();
  if (transfer.checksum === page.checksum) return; // its response was lost
  if (transfer.phase !== "writing" || transfer.cursor !== page.after) {
    throw invalidState(
      "Cannot import this page: it does not follow the last one.",
      "Run pylota-webhooks store copy again, and only one at a time.",
    );
  }
  await commitPage(d.kv, page, d.now(), (operation, { rows, bytes }) =>
    commitState(
      operation,
      state,
      importingRow({
        ...transfer,
        phase: page.next === null ? "written" : "writing",
        cursor: page.next,
        checksum: page.checksum,
        rows: transfer.rows + rows,
        bytes: transfer.bytes + bytes,
      }),
    ));
}

/** From this commit on, the store's instances run their pipelines. @throws ApiError 409 */
export async function finishImport(d: TransferDeps, id: string): Promise<void> {
  const state = await readState(d), { transfer } = state.row;
  if (transfer?.state !== "importing" || transfer.id !== id) {
    if ((await d.kv.get(storeKeys.lastImport())).value?.id === id) return; // its response was lost
    throw transferEnded();
  }
  if (transfer.phase !== "written") {
    throw invalidState(
      "Cannot finish the import: pages are missing.",
      "Run pylota-webhooks store copy again.",
    );
  }
  // The source's database says nothing about this one.
  const { source, rows, bytes, schema: { database: _, ...schema } } = transfer;
  const operation = audited(d, "store.imported", source).set(storeKeys.lastImport(), {
    id,
    source,
    rows,
    bytes,
  });
  await commitState(operation, state, schema);
}

/** One step towards a store without an import. Before any row was deleted, the store becomes what it was. */
export async function discardImport(d: TransferDeps): Promise<void> {
  const state = await readState(d), { transfer } = state.row;
  if (transfer?.state !== "importing") return;
  const discarded = (): Atomic => audited(d, "store.import_discarded", transfer.source);
  if (transfer.phase === "draining") return await commitState(discarded(), state, rowBefore(transfer));
  const { operation, keys, next } = await deletions(
    d,
    transfer.phase === "discarding" ? transfer.cursor : null,
  );
  if (transfer.phase === "discarding" && keys === 0 && next === null) {
    return await commitState(discarded(), state, transfer.before.schema);
  }
  await commitState(operation, state, importingRow({ ...transfer, phase: "discarding", cursor: next }));
}

function newImport(d: TransferDeps, row: SchemaRow, { source, schema }: ImportRequest): StoreImport {
  const { transfer } = row;
  const start = { id: d.ids.ulid(), source, schema, direct: d.direct };
  const progress = { cursor: null, checksum: null, rows: 0, bytes: 0 };
  if (transfer?.state === "importing") {
    return {
      ...transfer,
      ...start,
      ...progress,
      phase: transfer.phase === "draining" ? "draining" : "clearing",
    };
  }
  const own = isAbandoned(row) ? { version: d.knownVersion } : schemaOfRows(row);
  const before = { schema: own, freeze: transfer?.id ?? null };
  return {
    state: "importing",
    ...start,
    ...progress,
    before,
    phase: isAbandoned(row) ? "clearing" : "draining",
  };
}

/** A request that was accepted before the instances stopped may have brought data. It is kept. */
async function endDraining(d: TransferDeps, state: State, transfer: StoreImport): Promise<void> {
  if (await countActiveInstances(d) > 0) return;
  if (transfer.before.freeze === null && !await isEmpty(d.kv)) {
    await commitState(d.kv.atomic(), state, rowBefore(transfer));
    throw notEmpty();
  }
  const operation = d.kv.atomic().delete(storeKeys.lastImport());
  await commitState(operation, state, importingRow({ ...transfer, phase: "clearing" }));
}

async function deletions(
  { kv }: TransferDeps,
  after: string | null,
): Promise<{ operation: Atomic; keys: number; next: string | null }> {
  const { keys, next } = await readKeys(kv, after), operation = kv.atomic();
  for (const key of keys) operation.delete(key);
  return { operation, keys: keys.length, next };
}

const importingRow = (transfer: StoreImport): SchemaRow => ({
  version: NO_VERSION,
  unfinished: true,
  transfer,
});

const rowBefore = ({ before: { schema, freeze } }: StoreImport): SchemaRow =>
  freeze === null ? schema : frozenRow(freeze, schema);

const notEmpty = (): ApiError =>
  invalidState(
    "Cannot import: the target holds more than API keys, and a store in use is never overwritten.",
    "Name a service with a new store. Or, to delete its rows, run pylota-webhooks store freeze on it and add --replace.",
  );
