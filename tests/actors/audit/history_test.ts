/** The audit log over time: the service's own changes, a tenant's deletion, and the rows of earlier releases. */
import assert from "node:assert/strict";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { controlKeys } from "../../../lib/store/rows/control.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { openSchema } from "../../../migrations/versions.ts";
import { complete, firstSite, siteOf } from "../accounts/deletion/support.ts";
import { type Json, URL_OK } from "../../routes/api/support.ts";
import { responding } from "../../lib/destinations/chat/support.ts";
import { Visitor } from "../../routes/console/support.ts";
import { migrateSteps } from "../../support/migrations.ts";
import { World, world } from "../../support/world.ts";
import { storedAudit } from "./support.ts";
import { openMemoryStore } from "../../support/memory_store.ts";

Deno.test("an endpoint's history says that the service disabled it, and why", () =>
  world(async (w) => {
    const site = await siteOf(w), tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL_OK);
    w.net.at(URL_OK, responding(410, "Gone"));
    await w.append(tenant);
    await w.advance(2 * SECOND_MS);
    const [{ action, actor, changes }] = (await site.ok("GET", `/v1/webhooks/${id}/history`)).data;
    assert.deepEqual([action, actor.type, changes.map((one: Json) => one.new)], [
      "webhook.disabled",
      "service",
      [false, "gone"],
    ]);
  }));

Deno.test("a deleted tenant leaves no name, URL or user in the log, but who deleted it", () =>
  world(async (w) => {
    const site = await firstSite(w), path = "/v1/tenants/lindenhof";
    await site.ok("PUT", path, {});
    await site.ok("POST", `${path}/webhooks`, { url: "https://lindenhof.example.com/", events: ["*"] });
    await new Visitor(site).enter(
      (await site.ok("POST", `${path}/portal-links`, { mode: "read", actor: "noor@lindenhof.example" })).url,
    );
    assert.match(await storedAudit(w.store), /"email":"noor@lindenhof/);
    await w.done(site.ok("DELETE", path));
    await complete(w);
    assert.doesNotMatch(await storedAudit(w.store), /lindenhof|audit_endpoint/);
    const [deleted, used] = (await site.ok("GET", "/v1/audit-events")).data;
    assert.deepEqual([deleted.action, typeof deleted.actor.name, used.actor.type], [
      "tenant.deleted",
      "string",
      "portal",
    ]);
  }));

Deno.test("U1: old rows are found by paging, and at once when they are indexed", async () => {
  using store = await openMemoryStore();
  await store.set(storeKeys.schema(), { version: 7, job_shards: 1 });
  const w = new World(store, 1), schema = await openSchema({ kv: store, now: w.now, jobShards: 1 });
  const site = await siteOf(w, await w.isolate({ schema })), { system } = site.isolate;
  const { id } = await site.ok("POST", "/v1/webhooks", { url: URL_OK, events: ["*"] }),
    key = await site.key({ name: "Old" });
  // An earlier release deletes a tenant without its details.
  await store.delete(tenantKeys.tenant((await site.ok("PUT", "/v1/tenants/lindenhof", {})).id));
  for (let i = 0; i < 2_100; i++) {
    const row = {
      id: system.ids.next("audit"),
      at: w.now(),
      action: "webhook.updated",
      key_id: key.row.id,
      tenant_id: null,
      partner_id: null,
      subject: i === 0 ? id : "other",
    };
    await store.set(controlKeys.audit({ level: "platform" }, row.id), row);
  }
  const path = `/v1/webhooks/${id}/history`, first = await site.ok("GET", path);
  const second = await site.ok("GET", `${path}?cursor=${first.next_cursor}`);
  assert.deepEqual([first.data, second.data.length, second.data[0].actor.name, second.data[0].changes], [
    [],
    2,
    "Old",
    [],
  ]);

  const backfill = (steps: number): Promise<void> => migrateSteps("audit_index", system, steps);
  await backfill(99);
  assert.ok(!schema.isMigrated("audit_indexed"), "an earlier release may still write");
  await w.jump(2 * MINUTE_MS);
  await backfill(2);
  system.background.wake("audit_index");
  await w.advance(SECOND_MS);
  assert.deepEqual(await site.ok("GET", path), second);
  assert.doesNotMatch(await storedAudit(store), /lindenhof|audit_backfill/);
  await w.done(system.stop(0));
});
