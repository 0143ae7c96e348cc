/** The audit log over time: the service's own changes, a tenant's deletion, and the rows of earlier releases. */
import assert from "node:assert/strict";
import { SECOND_MS } from "../../../lib/limits.ts";
import { controlKeys } from "../../../lib/store/rows/control.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { complete, firstSite, siteOf } from "../accounts/deletion/support.ts";
import { type Json, URL_OK } from "../../routes/api/support.ts";
import { responding } from "../../lib/destinations/chat/support.ts";
import { Visitor } from "../../routes/console/support.ts";
import { migrateSteps, migrateStore } from "../../support/migrations.ts";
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

Deno.test("migration: old audit rows are indexed, and those of a deleted tenant lose their details", async () => {
  using store = await openMemoryStore();
  const w = new World(store, 1);
  const site = await siteOf(w, await w.isolate()), { system } = site.isolate;
  const { id } = await site.ok("POST", "/v1/webhooks", { url: URL_OK, events: ["*"] }),
    key = await site.key({ name: "Old" });
  // An earlier release deletes a tenant without its details.
  await store.delete(tenantKeys.tenant((await site.ok("PUT", "/v1/tenants/lindenhof", {})).id));
  for (let i = 0; i < 500; i++) {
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
  await store.set(storeKeys.schema(), { version: 10, job_shards: 4, raised_at: 0 });
  await store.set(["audit_backfill"], "the cursor of an earlier release");
  await migrateSteps(store, "audit_index", 1);
  await migrateStore(store);
  const { data } = await site.ok("GET", `/v1/webhooks/${id}/history`);
  assert.deepEqual([data.length, data[0].actor.name, data[0].changes], [2, "Old", []]);
  assert.doesNotMatch(await storedAudit(store), /lindenhof|audit_backfill/);
  await w.done(system.stop(0));
});
