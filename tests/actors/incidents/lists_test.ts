/** The lists of incidents, troubled endpoints and their tenants. */
import assert from "node:assert/strict";
import { world } from "../../support/world.ts";
import { DOWN, ENDPOINT_ROWS, failingTenant, onAllPages, operatorOf } from "./support.ts";
import { fullSizeTest } from "../../support/sizes.ts";

fullSizeTest("troubles: every list is paged, with the newest incident first", () =>
  world(async (w) => {
    const oldest = await w.tenant(),
      late = await w.endpoint(oldest, DOWN, { retry_schedule: [36_000] }),
      all = [];
    while (all.length < 51) {
      all.unshift(await failingTenant(w, { url: `https://h${all.length}.example.com/in` }));
    }
    w.net.at(DOWN, 502);
    await w.done(w.append(oldest, 5));
    await w.advance(3_000);
    all.unshift({ tenant: oldest, id: late.id });
    const unused = await w.endpoint(await w.tenant(), `${DOWN}/unused`), ids = all.map(({ id }) => id);
    const o = await operatorOf(w), visitor = await o.signIn();

    assert.deepEqual(await o.listed("failing=true"), ids);
    assert.deepEqual(await onAllPages(visitor, "/console/platform", ENDPOINT_ROWS), ids);
    assert.deepEqual(await onAllPages(visitor, "/console/platform/endpoints", ENDPOINT_ROWS), [
      ...ids,
      unused.id,
    ]);
    assert.deepEqual(
      await onAllPages(visitor, "/console/tenants?view=incidents", /data-tenant="(\w+)"/g),
      all.map(({ tenant }) => tenant.id),
    );
    const first = await o.get("/v1/status?limit=30");
    await o.ok("DELETE", `/v1/webhooks/${ids[29]}`);
    await w.jump(20_000);
    const second = await o.get(`/v1/status?limit=30&cursor=${first.next_cursor}`);
    assert.deepEqual([...first.incidents, ...second.incidents].map(({ endpoints }) => endpoints[0].id), ids);
    assert.deepEqual([first.totals.incidents.receiver, second.next_cursor], [52, null]);
  }));

Deno.test("troubles: filters, totals and the search by a tenant's name stay within the key's reach", () =>
  world(async (w) => {
    const partner = await w.partner(),
      resold = await failingTenant(w, { partner }),
      direct = await failingTenant(w);
    const healthy = await failingTenant(w, { status: 200 }), o = await operatorOf(w);
    const [unused, paused, disabled] = [
      await w.endpoint(null, `${DOWN}/1`),
      await w.endpoint(null, `${DOWN}/2`),
      await w.endpoint(null, `${DOWN}/3`),
    ];
    await o.ok("PATCH", `/v1/webhooks/${paused.id}`, { paused: true });
    for (const [status, { id }] of Object.entries({ healthy, paused })) {
      assert.deepEqual(await o.listed(`status=${status}`), [id]);
    }
    assert.deepEqual(await o.listed("status=new"), [disabled.id, unused.id]);
    await o.ok("PATCH", `/v1/webhooks/${disabled.id}`, { enabled: false });
    assert.deepEqual(await o.listed("status=disabled"), [disabled.id]);
    assert.deepEqual((await o.get("/v1/webhooks?status=failing")).data, []);
    for (const query of ["status=down", "status=new&external_id=a"]) {
      assert.equal((await o.ask("GET", `/v1/webhooks?${query}`)).status, 400);
    }

    for (
      const [spec, ids] of [[{}, [direct.id, resold.id]], [{ level: "partner", partner_id: partner }, [
        resold.id,
      ]], [{ level: "tenant", tenant_id: direct.tenant.id }, [direct.id]]]
    ) {
      const { secret } = await o.key(spec), { totals, outages } = await o.get("/v1/status", secret);
      assert.deepEqual(
        [await o.listed("status=failing", secret), totals.endpoints.failing, outages.tenants],
        [ids, ids.length, ids.length],
      );
    }
    for (const [permissions, ids] of [[["tenants:read"], [direct.id]], [[], []]]) {
      const visitor = await o.signIn(
        (await o.key({ permissions: ["webhooks:read", ...permissions] })).secret,
      );
      assert.deepEqual(
        await onAllPages(visitor, `/console/platform/endpoints?q=${direct.tenant.name}`, ENDPOINT_ROWS),
        ids,
      );
    }
  }));
