/** The response header `webhook-delivery`. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import type { Json } from "../../../routes/api/support.ts";
import { OTHER, scene, URL } from "../../../actors/delivery/request_format/support.ts";
import { responseWith } from "./support.ts";

const RETRIED = ["failed", "succeeded"];
const CASES: [isOn: boolean, status: number, header: string, attempts: string[], disabled: string | null][] =
  [
    [false, 500, "abort-message", RETRIED, null],
    [false, 500, "disable", RETRIED, null],
    [true, 500, "abort-message", ["dead"], null],
    [true, 422, "Abort-Message", ["dead"], null],
    [true, 200, "abort-message", ["succeeded"], null],
    [true, 500, "later", RETRIED, null],
    [true, 200, "disable", ["succeeded"], "requested"],
    [true, 302, "disable", ["succeeded"], "requested"],
    [true, 500, "disable", ["failed", "dead"], "requested"],
  ];

for (const [delivery_control, status, header, attempts, disabled] of CASES) {
  Deno.test(
    `delivery control ${delivery_control ? "on" : "off"}: ${status} with ${header}`,
    scene(async ({ w, call, create, send, bodies }) => {
      const { id } = await create({ delivery_control, success_statuses: [302] }), path = `/v1/webhooks/${id}`;
      await create({ url: OTHER, events: ["endpoint.disabled"] });
      w.net.at(URL, (_, nth) => nth === 1 ? responseWith(status, { "webhook-delivery": header }) : 200);
      await send();
      await w.advance(MINUTE_MS);
      assert.deepEqual(
        (await call("GET", `${path}/deliveries`)).data.map((row: Json) => row.status).reverse(),
        attempts,
      );
      assert.equal((await call("GET", path)).disabled_reason, disabled);
      assert.deepEqual(bodies(OTHER).map((body) => JSON.parse(body).data.reason), disabled ? [disabled] : []);
    }),
  );
}

Deno.test(
  "delivery control: an early retry can be aborted, a replay sends it again, and a test disables nothing",
  scene(async ({ w, call, create, send }) => {
    const path = `/v1/webhooks/${(await create({ delivery_control: true })).id}`;
    w.net.at(URL, 500);
    const event = await send();
    w.net.at(URL, responseWith(500, { "webhook-delivery": "abort-message" }));
    await call("POST", `${path}/retry-now`);
    await w.advance(3 * MINUTE_MS);
    const { data: [last] } = await call("GET", `${path}/deliveries`);
    assert.deepEqual([last.attempt, last.early, last.status], [2, true, "dead"]);
    await call("POST", `${path}/replay`, { event_ids: [event] });
    await w.advance(MINUTE_MS);
    assert.equal(w.net.received.length, 3);
    w.net.at(URL, responseWith(200, { "webhook-delivery": "disable" }));
    await call("POST", `${path}/test`);
    assert.equal((await call("GET", path)).enabled, true);
  }),
);
