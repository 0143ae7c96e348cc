/** The reader of the secrets file has no schema library, and must agree with the row's schema. */
import assert from "node:assert/strict";
import { parseSecretsFile } from "../../../lib/settings/secrets_file.ts";
import { localSecretsRow } from "../../../lib/store/rows/store.ts";

Deno.test("secrets file: it accepts exactly what the row's schema accepts", () => {
  const row = Object.fromEntries(Object.keys(localSecretsRow.shape).map((name) => [name, "YWJj"]));
  const values = ["", "YQ==", "YWI=", "YQ", "Y===", "Y=Q=", "YW-_", "YWJj\n", "YW j", 1234, null, undefined];
  const rows = values.map((PM_HASH_KEY) => ({ ...row, PM_HASH_KEY }));
  for (const value of [row, { ...row, other: "YWJj" }, null, "abc", [1, 2, 3], ...rows]) {
    const text = JSON.stringify(value);
    assert.deepEqual(parseSecretsFile(text), localSecretsRow.safeParse(value).data ?? null, text);
  }
});
