/**
 * Keeps an import's records, by which its next run tells a change in Svix from a change here (`cli/import/merge.ts`).
 *
 * A record has digests of passwords and headers, so it is sealed. The key is derived from `PM_HASH_KEY`, so that a
 * rotation of the master key need not read the records.
 */
import { createHmac } from "node:crypto";
import type { Random } from "../../../../lib/runtime/ports.ts";
import { makeSealer, sealAad, type Sealer, SealError } from "../../../../lib/runtime/seal.ts";
import type { Committer } from "../../../../lib/store/commit/committer.ts";
import { type Kv, setRow } from "../../../../lib/store/kv.ts";
import { type Listing, listRows, resolved } from "../../../../lib/store/listing.ts";
import { importRecordKeys } from "../../../../lib/store/rows/import_records.ts";
import type { ScopeName } from "../../../../lib/store/rows/tenants.ts";

export interface RecordDeps {
  kv: Kv;
  committer: Committer;
  random: Random;
  config: { hashKey: Uint8Array };
}

export interface ImportRecord {
  name: string;
  /** By field. Null: the record was sealed under another `PM_HASH_KEY`. */
  digests: Record<string, string> | null;
}

const sealerOf = ({ config, random }: RecordDeps): Sealer =>
  makeSealer(
    new Uint8Array(createHmac("sha256", config.hashKey).update("import records").digest()),
    null,
    random,
  );

const aadOf = (scope: ScopeName, name: string): string => sealAad("import_record", scope, name);

export async function saveImportRecord(
  d: RecordDeps,
  scope: ScopeName,
  { name, digests }: ImportRecord,
): Promise<void> {
  const sealed = await sealerOf(d).seal(
    new TextEncoder().encode(JSON.stringify(digests)),
    aadOf(scope, name),
  );
  await d.committer.commit({
    checks: [],
    writes: [setRow(importRecordKeys.importRecord(scope, name), { sealed })],
  });
}

export function listImportRecords(d: RecordDeps, scope: ScopeName): Listing<ImportRecord> {
  const sealer = sealerOf(d);
  const open = async (name: string, sealed: string): Promise<ImportRecord> => {
    try {
      return {
        name,
        digests: JSON.parse(new TextDecoder().decode(await sealer.open(sealed, aadOf(scope, name)))),
      };
    } catch (error) {
      if (!(error instanceof SealError)) throw error;
      return { name, digests: null };
    }
  };
  return resolved(
    listRows(d.kv, importRecordKeys.importRecords(scope)),
    (rows) => Promise.all(rows.map(({ id, value }) => open(id, value.sealed))),
  );
}
