/** A type or a time that can select nothing is reported, not just an empty result. */
import assert from "node:assert/strict";
import type { EndpointId } from "../../../../lib/ids.ts";
import { recoveryKeys } from "../../../../lib/store/rows/recoveries.ts";
import { refused, withApi } from "../support.ts";
import { paid, shop } from "./support.ts";

const OPERATIONS = ["cancellations", "recoveries"];

Deno.test(
  "selectors: a misspelt type is named with the nearest: operations refuse it, and lists warn",
  withApi(async (api) => {
    const { call, endpoint } = await shop(api);
    const typos = [
      ["order.payed", "order.paid"],
      ["Order.Paid", "order.paid"],
      ["order.paid ", "order.paid"],
      ["ordr.*", "order.*"],
    ];
    for (const path of [await endpoint(), await endpoint("/v1/webhooks")]) {
      for (const [typo, meant] of typos as [string, string][]) {
        const answers = [
          [await call("POST", `${path}/cancellations`, { types: ["order.paid", typo] }), "types.1"],
          [await call("POST", `${path}/recoveries`, { types: [typo], dry_run: true }), "types.0"],
        ] as const;
        for (const [answer, field] of answers) {
          refused(answer, 400, "invalid_request", [field]);
          assert.ok(answer.body.error.message.includes(`the nearest is "${meant}"`), answer.text);
        }
        for (
          const [list, field] of [[`${path}/deliveries`, "event_type"], [
            "/v1/tenants/customer_42/events",
            "type",
          ]]
        ) {
          const { body } = await call("GET", `${list}?${field}=${encodeURIComponent(typo)}`);
          assert.deepEqual([body.data, body.warnings[0].path], [[], field]);
          assert.match(body.warnings[0].message, typo.endsWith("*") ? /wildcard/ : /nearest is "order.paid"/);
        }
      }
      assert.match((await call("POST", `${path}/test`, { type: "order.payed" })).text, /the nearest is/);
      refused(await call("POST", `${path}/cancellations`, { types: ["not.yet"] }), 400, "invalid_request");
      assert.deepEqual((await call("GET", `${path}/deliveries?event_type=not.yet`)).body, {
        data: [],
        next_cursor: null,
      });
    }
    const audited = async (action: string) =>
      (await call("GET", `/v1/audit-events?action=${action}`)).body.warnings;
    assert.match((await audited("webhook.craeted"))[0].message, /the nearest is "webhook.created"/);
    assert.deepEqual([await audited("webhook.created"), await audited("webhook.deleted")], [
      undefined,
      undefined,
    ]);
  }),
);

Deno.test(
  "selectors: a type that really occurs is accepted, and another tenant's is not revealed",
  withApi(async (api) => {
    const { call, endpoint, register, tenant } = await shop(api);
    await call("PUT", "/v1/tenants/other", {});
    await register("order.said", {}, "/v1/tenants/other");
    const own = await endpoint(), platform = await endpoint("/v1/webhooks");
    for (const operation of OPERATIONS) {
      for (const types of [["order.said"], ["order.*", "endpoint.failing"], ["*"]]) {
        const answer = await call("POST", `${platform}/${operation}`, { types, dry_run: true });
        assert.equal(answer.body.count, 0, answer.text);
      }
      const hidden = await call("POST", `${own}/${operation}`, { types: ["order.said"] });
      assert.match(hidden.body.error.message, /the nearest is "order.paid"/);
    }
    // Its type is not registered any more.
    const owner = { kind: "custom", tenant, id: "o" } as const;
    const event = await api.services.owners.run(owner, (tx) => tx.append({ type: "order.laid", data: {} }));
    await api.kv.set(recoveryKeys.missed(own.split("/").at(-1) as EndpointId, event.key), true);
    api.now += 1;
    assert.equal(
      (await call("POST", `${own}/recoveries`, { types: ["order.laid"], dry_run: true })).body.count,
      1,
    );
    assert.equal((await call("GET", "/v1/tenants/customer_42/events?type=order.laid")).body.data.length, 1);
  }),
);

Deno.test(
  "selectors: times are read in bodies and queries; 30 February is refused, and a reversed window named",
  withApi(async (api) => {
    const { call, endpoint } = await shop(api);
    const path = await endpoint(), events = "/v1/tenants/customer_42/events";
    await call("POST", "/v1/events", paid()); // at 2026-10-09T12:00:00Z
    const windows = [
      ["since=2026-10-09&until=2026-10-10", 1],
      ["until=2026-10-09", 0],
      ["since=2026-10-09T13:00:00+01:00", 1],
      ["since=2026-10-09T13:00:01+01:00", 0],
    ] as const;
    for (const [query, count] of windows) {
      assert.equal((await call("GET", `${events}?${query}`)).body.data.length, count, query);
    }
    for (const operation of [...OPERATIONS, "replay"]) {
      const answer = await call("POST", `${path}/${operation}`, {
        since: "2026-02-30T00:00:00Z",
        until: "2026-10-09",
      });
      refused(answer, 400, "invalid_request", ["since"]);
      assert.match(answer.body.error.message, /does not exist/);
    }
    const reversed = [
      [`${events}?since=2026-10-09&until=2026-10-08`, "until"],
      ["/v1/audit-events?since=2026-10-09&until=2026-10-08", "until"],
      [`${path}/deliveries?after=2026-10-09&before=2026-10-08`, "before"],
    ] as const;
    for (const [list, field] of reversed) {
      assert.equal((await call("GET", list)).body.warnings[0].path, field);
    }
    assert.deepEqual(Object.keys((await call("GET", events)).body), ["data", "next_cursor"]);
  }),
);

Deno.test(
  "selectors: a replay names the ids that it does not find, and treats another tenant's alike",
  withApi(async (api) => {
    const { call, endpoint } = await shop(api);
    const path = await endpoint();
    await call("POST", "/v1/events", paid({ event_id: "paid-1" }));
    const foreign = (await call("POST", "/v1/events", paid({ tenant: "other" }))).body.event.id;
    const { body } = await call("POST", `${path}/replay`, { event_ids: ["payd-1", "paid-1", foreign] });
    const message = "names no stored event in the endpoint's scope";
    assert.deepEqual(body, {
      queued: 1,
      warnings: [{ path: "event_ids.0", message }, { path: "event_ids.2", message }],
    });
  }),
);
