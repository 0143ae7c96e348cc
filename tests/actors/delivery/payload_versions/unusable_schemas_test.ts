/** A schema that was stored before its version was listed may be invalid. No endpoint gets a form that it cannot check. */
import assert from "node:assert/strict";
import { scanEndpoints } from "../../../../actors/doctor/endpoint_scan.ts";
import { withNames } from "../../../../actors/accounts/payload_versions/ranks.ts";
import { realTimers } from "../../../../lib/runtime/ports.ts";
import { NO_VERSIONS } from "../../../../lib/store/events/version_list.ts";
import { versionKeys } from "../../../../lib/store/rows/payload_versions.ts";
import { storeKeys } from "../../../../lib/store/rows/store.ts";
import { withOperator } from "../../../cli/config/support.ts";
import { linesOf } from "../../doctor/support.ts";
import { A, B, test, TYPE } from "./support.ts";

const INVALID = { type: "text" };

test("unusable schemas: a version is not listed while a type of any scope has an invalid schema for it", async (s) => {
  for (const path of [TYPE, `${s.base}/event-types/order.sent`]) {
    await s.ok("PUT", path, { schemas: { [A]: INVALID } });
    const message = await s.refused(400, "PUT", "/v1/payload-versions", { versions: [A, B] });
    assert.match(
      message,
      /versions\.0 would enforce an invalid schema of the type order\..*schemas\.2026-01\.type/,
    );
    await s.ok("PUT", path, { schemas: { [A]: {}, unlisted: INVALID } });
  }
  assert.deepEqual((await s.list([A, B])).versions, [A, B]);
});

test("unusable schemas: under a stored list, the delivery fails unsent, and the doctor names the type", async (s) => {
  const path = await s.endpoint("old");
  await s.ok("PUT", TYPE, { schemas: { [A]: INVALID } });
  await s.w.store.set(versionKeys.payloadVersions(), withNames(NO_VERSIONS, [A, B]));
  await s.w.advance(31_000);
  await s.endpoint("new");
  const { warnings } = await s.ok("POST", "/v1/events", s.event());
  assert.match(warnings[0].message, /do not get the event.*that schema is invalid/);
  assert.deepEqual([s.got("old"), s.got("new")], [[], ["data"]]);
  assert.equal((await s.ok("GET", `${path}/deliveries`)).data[0].error, "missing_form");

  await s.w.store.set(storeKeys.schema(), { version: 10, job_shards: 1 });
  const { system } = s.w.first, sealer = { ...system.sealer, isCurrent: () => true };
  const lines = linesOf(await scanEndpoints({ ...system, sealer, timers: realTimers }, false));
  assert.match(lines, /payload version 2026-01 get no events of the type order\.paid of platform/);
});

Deno.test(
  "unusable schemas: a configuration stops before it lists such a version, unless it also corrects the schema",
  withOperator(async (o) => {
    await o.call("PUT", TYPE, { schemas: { [A]: INVALID } });
    const file = { payload_versions: [A, B] };
    assert.match((await o.expectNoWrite(1, "config apply --yes", file)).text, /invalid schema/);
    await o.expect(0, "config apply --yes", { ...file, types: { "order.paid": { schemas: { [A]: {} } } } });
    const removal = { payload_versions: [A], types: { "order.paid": { schemas: { [B]: INVALID } } } };
    await o.expectNoWrite(1, "config diff", removal);
  }),
);
