/** A fault of the service is kept apart from customers' receivers that are down. */
import assert from "node:assert/strict";
import { NO_ROUTE } from "../../../lib/http/guard/request.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { withApi } from "../../routes/api/support.ts";
import { seedOutage } from "../../routes/console/outage.ts";
import { terminalFor } from "../../cli/commands/daily/support.ts";
import { world } from "../../support/world.ts";
import { DOWN, failingTenant, operatorOf } from "./support.ts";

Deno.test("faults: status --service, the dashboard and the gauges call for the service and for widespread outages only", () =>
  world(async (w) => {
    const o = await operatorOf(w), visitor = await o.signIn();
    await using cli = terminalFor((request) => w.done(o.fetch(request)), o.token);
    async function look() {
      const { text } = await visitor.get("/console/platform"),
        metrics = (await o.ask("GET", "/metrics")).text;
      const gauge = (name) => Number(metrics.split(`\nwebhook_${name} `)[1].split("\n")[0]);
      return [
        (await cli.run("status")).code,
        (await cli.run("status --service")).code,
        /Service faults|\d+ tenants began to fail/.exec(text)?.[0],
        ["outage_tenants", "recent_outage_tenants", 'incident_endpoints{fault="service"}'].map(gauge),
      ];
    }
    for (let i = 0; i < 9; i++) await failingTenant(w, { endpoints: 2 });
    assert.deepEqual(await look(), [1, 0, undefined, [9, 9, 0]]);
    await failingTenant(w);
    assert.deepEqual(await look(), [1, 1, "10 tenants began to fail", [10, 10, 0]]);
    await w.jump(15 * MINUTE_MS);
    assert.deepEqual(await look(), [1, 0, undefined, [10, 0, 0]]);
    assert.match(
      (await cli.run("status")).out,
      /Service: no fault\nReceivers: 1 incident at 10 tenants \(endpoints: 19 failing\)/,
    );

    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, DOWN);
    w.net.at(DOWN, 500);
    await w.done(w.append(tenant));
    await w.advance(1_000);
    o.services.guard.ownFaults.note(id, { kind: "ours", reason: NO_ROUTE });
    assert.deepEqual(await look(), [1, 1, "Service faults", [10, 0, 1]]);
    assert.equal((await cli.json("endpoints list --status failing")).data.length, 19);
    assert.equal((await cli.run("status --service --strict")).code, 2);
  }));

Deno.test(
  "faults: a key that may not see a dead letter is not told that the service works",
  withApi(async (api) => {
    await seedOutage(api.services);
    for (const [permissions, state] of [[["platform:read"], "incident"], [[], "unknown"]]) {
      const { secret: key } = await api.key({ permissions: ["webhooks:read", ...permissions] });
      assert.equal((await api.call("GET", "/v1/status", { key })).body.service_state, state);
    }
  }),
);
