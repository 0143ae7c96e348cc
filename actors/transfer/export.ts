/** The source's side of a transfer: freeze the store, read its pages, thaw it. Each call may be repeated. */
import * as z from "zod";
import { invalidState } from "../../lib/errors.ts";
import { withHold } from "../../lib/store/live/hold.ts";
import { withRaisedFloor } from "../../lib/store/live/sequence_floor.ts";
import { NO_VERSION, type SchemaRow, type StoreSchema } from "../../lib/store/rows/store.ts";
import { SchemaTooNewError } from "../../lib/store/versions/schema.ts";
import { cursor, type Page } from "../../lib/store/transfer/page.ts";
import { readPage } from "../../lib/store/transfer/read_page.ts";
import { audited, commitState, readState, type TransferDeps, transferEnded } from "./status.ts";

export const transferId = z.string().min(1).max(64);

export const exportRequest = z.strictObject({
  transfer_id: transferId,
  after: cursor.nullable().default(null),
  digests: z.boolean().default(false),
});
export type ExportRequest = z.infer<typeof exportRequest>;

export const frozenRow = (id: string, schema: StoreSchema): SchemaRow => ({
  version: NO_VERSION,
  transfer: { state: "frozen", id, schema },
});

/**
 * Every instance stops its pipeline at its next heartbeat. The audit row is part of the export.
 * @throws ApiError 409 during an import
 */
export async function freeze(d: TransferDeps): Promise<void> {
  const state = await readState(d), { transfer } = state.row;
  if (transfer?.state === "frozen") return;
  if (state.row.unfinished) throw importUnfinished("freeze");
  if (state.row.version > d.knownVersion) throw new SchemaTooNewError(state.row.version, d.knownVersion);
  const id = d.ids.ulid();
  await commitState(audited(d, "store.frozen_for_export", id), state, frozenRow(id, state.row));
}

/** The copy is complete and takes this store's place, so this one is held from now on (H1). */
export async function finishExport(d: TransferDeps): Promise<void> {
  const state = await readState(d);
  await commitState(d.kv.atomic(), state, withHold(state.row, { reason: "moved", as_of: d.now() }));
}

/**
 * A thaw after a move goes back to this store. The copy may have given out sequences meanwhile (O2).
 * @throws ApiError 409 during an import
 */
export async function thaw(d: TransferDeps): Promise<void> {
  const state = await readState(d), { transfer } = state.row;
  if (state.row.unfinished) throw importUnfinished("thaw");
  if (transfer === undefined) return;
  const { hold, ...unheld } = transfer.schema;
  const next = hold?.reason === "moved" ? withRaisedFloor(unheld, d.now()) : transfer.schema;
  await commitState(audited(d, "store.thawed", transfer.id), state, next);
}

/**
 * Values leave only a frozen store, so every export has its audit row. An import is read back as digests.
 * @throws ApiError 409 unless the store is in that transfer
 */
export async function exportPage(d: TransferDeps, request: ExportRequest): Promise<Page> {
  const { transfer } = (await readState(d)).row;
  if (transfer?.id !== request.transfer_id) throw transferEnded();
  if (transfer.state === "importing" && !request.digests) throw importUnfinished("export");
  return await readPage(d.kv, { ...request, inProcess: d.inProcess }, d.now);
}

export const importUnfinished = (what: "export" | "freeze" | "thaw") =>
  invalidState(
    `Cannot ${what} this store: an import into it has not finished.`,
    "Run that pylota-webhooks store copy again, or empty the store with: pylota-webhooks store thaw --discard-import",
  );
