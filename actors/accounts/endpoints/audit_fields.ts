/** The changes of an endpoint. Secrets are compared in plain text, because the same one is sealed differently each time. */
import { Buffer } from "node:buffer";
import { maskedUrl } from "../../../lib/destinations/chat/masking.ts";
import { type Sealer, SealError } from "../../../lib/runtime/seal.ts";
import type { FieldChange } from "../../../lib/store/rows/audit.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { codeVersionOf } from "../../../lib/store/rows/transformations.ts";
import { changesOf, PartlySecret } from "../../audit/changes.ts";
import { type SealedColumn, secretAad } from "../../delivery/endpoints/secrets.ts";
import { settingList } from "./settings/all.ts";

const PUBLIC_FIELDS = settingList.flatMap(([name, { traits: { audit } }]) =>
  audit === "masked" ? [] : audit === "value" ? [name] : audit.map((member) => `${name}.${member}`)
);

type Opener = Pick<Sealer, "open">;

/** The members of a setting that a column holds. One whose master key is lost differs from every other. */
export async function openMembers(sealer: Opener, row: EndpointRow, column: SealedColumn): Promise<object> {
  try {
    const plain = Buffer.from(await sealer.open(row[column]!, secretAad(column, row.id)));
    return column === "tls_enc" ? { client_key: plain.toString("base64") } : JSON.parse(plain.toString());
  } catch (error) {
    if (error instanceof SealError || error instanceof SyntaxError) return { credentials: row[column] };
    throw error;
  }
}

/** @param other the row on the other side of the change. A secret that both share is not opened. */
async function fieldsOf(sealer: Opener, row: EndpointRow, other: EndpointRow): Promise<object> {
  const fields: Record<string, unknown> = {};
  for (const [name, { show, secret, isSame }] of settingList) {
    if (show === undefined) continue;
    const shown = show(row, true);
    if (isSame?.(shown as never, show(other, true) as never)) continue;
    fields[name] = secret && row[secret] && row[secret] !== other[secret]
      ? { ...shown as object, ...await openMembers(sealer, row, secret as SealedColumn) }
      : shown;
  }
  return {
    ...fields,
    url: urlOf(row),
    secret: row.secret_enc,
    transformation: { version: codeVersionOf(row) },
  };
}

const urlOf = (row: EndpointRow): PartlySecret => new PartlySecret(row.url, maskedUrl(row));

/**
 * @param old of a new endpoint, its row before any setting was applied, so that defaults are no changes
 * @param row has its URL in the same form as `old`, whole or masked
 */
export async function endpointChanges(
  sealer: Opener,
  old: EndpointRow,
  row: EndpointRow,
  isNew: boolean,
): Promise<FieldChange[]> {
  if (row.deleted_at !== null) {
    return changesOf(
      { url: urlOf(old), events: old.events, description: old.description },
      null,
      PUBLIC_FIELDS,
    );
  }
  const before = {
    ...await fieldsOf(sealer, old, row),
    ...isNew && { url: null, events: null, integration: null },
  };
  return changesOf(before, await fieldsOf(sealer, row, old), PUBLIC_FIELDS);
}

export const spellingsIn = ({ header_spellings = [], legacy_spellings = [] }: EndpointRow): string =>
  [...header_spellings, ...legacy_spellings].sort().join();

/** Whether an edit has changed a setting, or the letter case of a header's name. */
export const hasChanged = async (sealer: Opener, old: EndpointRow, row: EndpointRow): Promise<boolean> =>
  spellingsIn(old) !== spellingsIn(row) || (await endpointChanges(sealer, old, row, false)).length > 0;
