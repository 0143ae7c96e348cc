/** The event catalogue: every type with its schema and its example. */
import assert from "node:assert/strict";
import { unknownType } from "../../../actors/event_types/catalogue.ts";
import { catalogue } from "../../../actors/owner_kinds.ts";
import { nearest } from "../../../lib/text/nearest.ts";

Deno.test("catalogue: a schema takes its example as it is and nothing beside it", () => {
  for (const { name, data, example } of catalogue.values()) {
    assert.deepEqual(data.parse(example), example, name);
    assert.equal(data.safeParse({ ...example as object, body: "canary" }).success, false, name);
    for (const key of Object.keys(example as object)) {
      const { [key]: _left, ...rest } = example as Record<string, unknown>;
      // Events about endpoints that an earlier release has stored lack these.
      const isNew = name.startsWith("endpoint.") && ["event_id", "event_type", "reason"].includes(key) &&
        data.shape[key].safeParse(undefined).success;
      if (key !== "reprocessed" && key !== "metrics" && !isNew) {
        assert.equal(data.safeParse(rest).success, false, `${name} without ${key}`);
      }
    }
  }
});

Deno.test("catalogue: the types of domains, jobs and the platform are exactly these", () => {
  const names = (owner: string) =>
    [...catalogue.values()].filter((t) => t.owner === owner).map((t) => t.name);
  assert.deepEqual(
    names("domain"),
    "created verified degraded failing suspended recovered reminder removed".split(" ").map((n) =>
      `domain.${n}`
    ),
  );
  assert.deepEqual(names("job"), [
    "erasure.completed",
    "erasure.failed",
    "export.completed",
    "identity.deleted",
  ]);
  assert.deepEqual(names("platform"), [
    "webhook.disabled",
    "endpoint.failing",
    "endpoint.degraded",
    "endpoint.recovered",
    "endpoint.disabled",
    "endpoint.deliveries_dead",
    "webhook.test",
    "member.invited",
    "member.joined",
    "member.role_changed",
    "member.removed",
    "billing.plan_changed",
    "billing.payment_failed",
    "billing.limit_reached",
    "tenant.policy_updated",
    "svix.endpoint.created",
    "svix.endpoint.updated",
    "svix.endpoint.deleted",
    "svix.message.attempt.exhausted",
  ]);
});

Deno.test("an unknown type is answered with the nearest one", () => {
  const TABLE = [
    ["message.recieved", "message.received"],
    ["Domain.Verified", "domain.verified"],
    ["webhooks.test", "webhook.test"],
    ["erasure.complete", "erasure.completed"],
  ];
  for (const [wrong, right] of TABLE) assert.equal(nearest(wrong!, catalogue.keys()), right);
  assert.equal(
    unknownType("order.payed", ["order.paid"]),
    'unknown event type "order.payed"; the nearest is "order.paid"',
  );
  assert.equal(nearest("x", []), null);
  assert.ok(nearest("x".repeat(1e6), catalogue.keys()));
});

Deno.test("L1: the search for a nearest name is bounded, however many names are known", () => {
  let compared = 0;
  function* known() {
    while (compared < 100_000) yield `${compared++}`.padEnd(128, "x");
  }
  assert.ok(nearest("y".repeat(128), known()));
  assert.ok(compared <= 100, `${compared} names of 128 characters were compared`);
});
