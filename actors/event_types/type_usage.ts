/**
 * What a tenant's own event types count towards its quota: the bytes of their names, descriptions, labels, schemas and
 * examples. A type that was registered on first use has no definition, so only its events count.
 */
import { Buffer } from "node:buffer";
import type { TenantId } from "../../lib/ids.ts";
import type { Settled, Unit } from "../../lib/store/commit/committer.ts";
import { type StoredType, textBytesOf, type TypeSummary } from "../../lib/store/events/type_row.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { eventKeys, type EventTypeRow } from "../../lib/store/rows/events.ts";
import { type ListDeps, typeRows } from "./seen_types.ts";

/** The tenants' quotas (`actors/outbox/storage/`). Both methods throw 429 `storage_full` if `growth` bytes do not fit. */
export interface TypeQuota {
  requireRoom(id: TenantId, growth: number): Promise<void>;
  commitTypes(id: TenantId, growth: number, unit: Unit): Promise<Settled>;
}

type Described = Pick<TypeSummary, "name" | "description" | "group" | "feature_flags">;
type Texts = Pick<StoredType, "schemaText" | "exampleText" | "schemasText">;

const bytesOf = (...texts: string[]): number => texts.reduce((sum, text) => sum + Buffer.byteLength(text), 0);

const summaryBytes = ({ name, description = "", group = "", feature_flags = [] }: Described): number =>
  bytesOf(name, description, group, ...feature_flags);

/** The size of a type that is about to be stored with these texts. */
export const typeBytes = (type: Described, { schemaText, exampleText, schemasText }: Texts): number =>
  summaryBytes(type) + bytesOf(schemaText, exampleText, schemasText === "null" ? "" : schemasText);

/** The size of a stored type. A row without chunks needs no read. */
export async function rowBytes(kv: Kv, tenant: TenantId, row: EventTypeRow | null): Promise<number> {
  return row === null || row.first_use ? 0 : summaryBytes(row) + await textBytesOf(kv, tenant, row);
}

/** Adds up the tenant's types from their rows. Null: it has no types. */
export async function countTypes(d: ListDeps, tenant: TenantId): Promise<number | null> {
  let bytes: number | null = null;
  for await (const { value } of typeRows(d, { prefix: eventKeys.eventTypes(tenant) })) {
    bytes = (bytes ?? 0) + await rowBytes(d.kv, tenant, value);
  }
  return bytes;
}

export const hasTypes = async (kv: Kv, tenant: TenantId): Promise<boolean> =>
  !(await kv.list({ prefix: eventKeys.eventTypes(tenant) }, { limit: 1 }).next()).done;
