/** Reads the file of generated secrets. Any `NAME_FILE` may name one, so this loads no schema library. */
import type { LocalSecretsRow } from "../store/rows/store.ts";

const NAMES: readonly (keyof LocalSecretsRow)[] = ["PM_MASTER_KEY", "PM_KEY_PEPPER", "PM_HASH_KEY"];

const isBase64 = (value: unknown): boolean =>
  typeof value === "string" && value.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(value);

/** Null unless the text is JSON that `localSecretsRow` accepts. */
export function parseSecretsFile(text: string): LocalSecretsRow | null {
  try {
    const row = JSON.parse(text);
    return Object.keys(row).length === NAMES.length && NAMES.every((name) => isBase64(row[name]))
      ? row
      : null;
  } catch {
    return null;
  }
}
