/** The record of missing forms, from which an incident names the sender. */
import assert from "node:assert/strict";
import { RETRY_MS } from "../../../actors/core/write_behind.ts";
import { fittedToRow, FIXED_AFTER_MS } from "../../../actors/ingest/missing_forms/entries.ts";
import { missingFormsIn } from "../../../actors/ingest/missing_forms/read.ts";
import { MISSING_FORMS_FLUSH_MS } from "../../../actors/ingest/missing_forms/recorder.ts";
import { storedBytes } from "../../../lib/store/commit/measure.ts";
import { MAX_VALUE_BYTES } from "../../../lib/store/kv.ts";
import { MISSING_FORMS_KEPT_MS } from "../../../lib/store/rows/missing_forms.ts";
import { complete, siteOf } from "../accounts/deletion/support.ts";
import { A, type Scene, test, urlOf, withOldEndpoint } from "../delivery/payload_versions/support.ts";

const WITH_FORM = { versions: { [A]: { total: 1 } } };

async function reports({ w }: Scene, scope: object = { level: "platform" }) {
  await w.advance(MISSING_FORMS_FLUSH_MS);
  return await missingFormsIn(w.first.system, scope);
}

test("missing forms: one report sums up a type's tenants, and each scope sees only its own", async (s) => {
  const path = await withOldEndpoint(s), partner = await s.w.partner(), second = await s.w.tenant(partner);
  await s.endpoint("new");
  const theirs = await s.w.endpoint(second, urlOf("second"), { payload_version: A });
  const began = s.w.now();
  for (const event_id of ["1", "1", "2"]) await s.send([], { event_id });
  const last = await s.send([], { tenant: second.id }),
    [{ first_at, last_at, ...report }, ...rest] = await reports(s);
  assert.deepEqual([report, rest], [{
    type: "order.paid",
    version: A,
    count: 3,
    event_id: last.id,
    error: "data.total is required",
    endpoints: [theirs.id, path.split("/").at(-1)],
  }, []]);
  assert.deepEqual([first_at - began, last_at - began], [0, 300]);
  const counts = async (scope: object) => (await reports(s, scope)).map(({ count }) => count);
  assert.deepEqual(await counts({ level: "tenant", tenant: s.tenant.id }), [2]);
  assert.deepEqual(await counts({ level: "partner", partner }), [1]);
  assert.deepEqual(await counts({ level: "partner", partner: await s.w.partner() }), []);

  const deleted = s.site.ask("DELETE", `/v1/tenants/${second.id}`);
  await s.w.advance(40_000);
  await deleted;
  await complete(s.w);
  assert.deepEqual(await counts({ level: "platform" }), [2]);
});

test("missing forms: a report ends once any instance sees the form again, but not during a deployment", async (s) => {
  await withOldEndpoint(s);
  const other = await siteOf(s.w, await s.w.isolate(), s.site.token);
  for (let i = 1; i <= 4; i++) {
    await s.send([]);
    await other.ok("POST", "/v1/events", s.event(WITH_FORM));
    await s.w.advance(FIXED_AFTER_MS / 2);
    assert.equal((await reports(s))[0].count, i);
  }
  await s.w.advance(FIXED_AFTER_MS);
  assert.deepEqual(await reports(s), []);
});

for (const hook of ["beforeCommit", "afterCommit"] as const) {
  test(`missing forms: a write that fails in ${hook} is repeated, and counts once`, async (s) => {
    await withOldEndpoint(s);
    const { kv } = s.w.first;
    s.w.expected.add("missing_forms");
    kv[hook] = (...given) => {
      if (given.at(-1).some(([family]) => family === "missing_forms")) throw new Error("no result");
    };
    for (let i = 0; i < 3; i++) {
      await s.send([]);
      await s.w.advance(RETRY_MS);
    }
    kv[hook] = null;
    await s.w.advance(RETRY_MS);
    assert.deepEqual((await reports(s)).map(({ count }) => count), [3]);
  });
}

test("missing forms: an earlier form fixes nothing, and a report ends after a quiet day", async (s) => {
  await withOldEndpoint(s);
  await s.send([], WITH_FORM);
  await s.send([]);
  await s.w.advance(2 * FIXED_AFTER_MS);
  assert.equal((await reports(s)).length, 1);
  await s.w.jump(MISSING_FORMS_KEPT_MS);
  assert.deepEqual(await reports(s), []);
});

Deno.test("missing forms: a full row loses no count to many tenants, and no entry to one tenant's flood", () => {
  const entry = (tenant: string, type: string, at: number) => ({
    ...{
      tenant_id: `ten_${tenant}`,
      partner_id: null,
      type,
      version: A,
      count: 1,
      first_at: at,
      last_at: at,
    },
    ...{ event_id: `evt_${at}`, error: "é".repeat(200), endpoints: [`whk_${at}`] },
  });
  const many = Array.from({ length: 300 }, (_, i) => entry(String(i), "order.paid", i));
  const flood = Array.from({ length: 300 }, (_, i) => entry("noisy", `own.${i}`, 1_000 + i));
  for (const all of [many, [...many, ...flood]]) {
    const entries = fittedToRow(all), ours = entries.filter(({ type }) => type === "order.paid");
    assert.ok(storedBytes({ entries }) < MAX_VALUE_BYTES && entries.length > 50);
    assert.equal(ours.reduce((sum, { count }) => sum + count, 0), 300);
  }
});
