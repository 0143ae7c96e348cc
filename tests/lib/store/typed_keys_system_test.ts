/** The type checker holds each read and write to the type of its key. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { runProgram } from "../../support/within.ts";

const ROOT = new URL("../../../", import.meta.url);
const HEAD = `
import type { TenantId } from "${ROOT}lib/ids.ts";
import { within } from "${ROOT}lib/store/key.ts";
import { getAll, type Kv, setRow, type Write } from "${ROOT}lib/store/kv.ts";
import { tenantKeys, type TenantRow, type UsageRow } from "${ROOT}lib/store/rows/tenants.ts";
declare const kv: Kv, id: TenantId, tenant: TenantRow, usage: UsageRow;
const key = tenantKeys.tenant(id), prefix = tenantKeys.tenants();
`;

const COMPILES = {
  "a write of the key's type": "setRow(key, tenant) satisfies Write",
  "the same in an atomic operation": "kv.atomic().set(key, tenant)",
  "a read": "(await kv.get(key)).value?.slug satisfies string | undefined",
  "reads of two types": "(await kv.getMany([key, tenantKeys.usage(id)]))[1].value satisfies UsageRow | null",
  "many reads": "(await getAll(kv, [key]))[0]!.value satisfies TenantRow | null",
  "a list": "for await (const { value } of kv.list({ prefix, start: within(prefix, id) })) value.slug",
  "a write to a listed key": "for await (const row of kv.list({ prefix })) setRow(row.key, tenant)",
};
const REFUSED = {
  "another row's value": "setRow(key, usage)",
  "a missing column": "setRow(tenantKeys.usage(id), { upto: '' })",
  "null": "setRow(key, null)",
  "a wrong value in an atomic operation": "kv.atomic().set(key, usage)",
  "a write to a prefix": "setRow(prefix, tenant)",
  "a write to an untyped key": "setRow(['tenant', id], tenant)",
  "a write that bypasses setRow": "({ op: 'set', key, value: usage }) satisfies Write",
  "a read as another type": "kv.get<UsageRow>(key)",
  "a list as another type": "kv.list<UsageRow>({ prefix })",
};

Deno.test("typed keys: reads need no cast, and a wrong write does not compile", async () => {
  const cases = Object.entries({ ...COMPILES, ...REFUSED });
  const dir = await Deno.makeTempDir();
  try {
    await Deno.writeTextFile(`${dir}/cases.ts`, HEAD + cases.map(([, code]) => `${code};\n`).join(""));
    const config = fileURLToPath(new URL("deno.json", ROOT));
    const { stderr } = await runProgram(Deno.execPath(), ["check", "--config", config, `${dir}/cases.ts`], {
      env: { NO_COLOR: "1" },
    });
    const firstLine = HEAD.split("\n").length;
    const refused = [...stderr.matchAll(/cases\.ts:(\d+):/g)].map(([, line]) =>
      cases[Number(line) - firstLine]?.[0]
    );
    assert.deepEqual([...new Set(refused)], Object.keys(REFUSED), stderr);
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
});
