/** What the last import from Svix has seen of each application, endpoint and event type. */
import * as z from "zod";
import type { Key, Prefix } from "../key.ts";
import type { ScopeName } from "./tenants.ts";

/** It outlives what it describes, so that a later import does not create that again. */
export const importRecordRow = z.object({
  /** JSON of field → digest, sealed. */
  sealed: z.string(),
});
export type ImportRecordRow = z.infer<typeof importRecordRow>;

export const importRecordKeys = {
  importRecord: (scope: ScopeName, name: string): Key<ImportRecordRow> => ["import_record", scope, name],
  importRecords: (scope: ScopeName): Prefix<ImportRecordRow> => ["import_record", scope],
};
