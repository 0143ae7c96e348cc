/** S1: a repair sends only what the store shows to have been matched and not ended. */
import assert from "node:assert/strict";
import { rotateSecret } from "../../../../actors/accounts/endpoints/credentials/rotation.ts";
import { deleteEndpoint, type EndpointPatch } from "../../../../actors/accounts/endpoints/endpoints.ts";
import { updateTenant } from "../../../../actors/accounts/tenants/tenancy.ts";
import { setTransformation } from "../../../../actors/accounts/endpoints/transformations.ts";
import { auditWrites } from "../../../../actors/audit/write.ts";
import type { Doubt } from "../../../../actors/delivery/repair/report.ts";
import type { EventKey } from "../../../../lib/ids.ts";
import { DAY_MS, SECOND_MS } from "../../../../lib/limits.ts";
import type { AuditRow } from "../../../../lib/store/rows/control.ts";
import { changeEvent } from "../../../support/rows.ts";
import { check, type Scene, scene, URL } from "./support.ts";

type Step = (scene: Scene) => Promise<unknown>;

const drop: Step = (s) => s.drop();
const append: Step = ({ w, tenant }) => w.done(w.append(tenant));
const edit = (patch: EndpointPatch): Step => (s) => s.edit(patch);
const respond = (status: number): Step => async ({ w }) => w.net.at(URL, status);
const wait = (ms: number): Step => ({ w }) => w.jump(ms);
const rotate: Step = async ({ w, endpoint: { id } }) =>
  w.secrets.set(id, (await rotateSecret(w.first.system, id, 0, null)).secret);
const keepDays = (events_days: number): Step => ({ w, tenant }) =>
  updateTenant(w.first.system, tenant.id, { policy: { retention: { events_days } } }, null);
const remove = (family: string): Step => async ({ w }) => {
  for await (const { key } of w.store.list({ prefix: [family] })) await w.store.delete(key);
};
const cancel: Step = ({ w: { first: { system } }, endpoint: { id: subject }, tenant }) => {
  const entry = {
    action: "webhook.deliveries_cancelled",
    by: null,
    tenant: tenant.id,
    partner: null,
    subject,
  };
  return system.deliveries.cancel(subject, {}, auditWrites(system, entry));
};
/** Earlier releases audit an edit without saying what it changed. */
const asEarlierRelease: Step = async ({ w }) => {
  for await (const { key, value: { before: _, ...row } } of w.store.list<AuditRow>({ prefix: ["audit"] })) {
    if (row.action === "webhook.updated") await w.store.set(key, row);
  }
};
const skipAll: Step = ({ w, endpoint }) =>
  setTransformation(w.first.system, endpoint.id, "export default () => ({ cancel: true })", null);
const dropAndErase: Step = async (s) =>
  await changeEvent(s.w.store, (await s.drop())[0]!.slice(4) as EventKey, { body: null });
const copyInOneCommit: Step = async ({ w }) => {
  const commit = w.store.atomic();
  for await (const { key, value } of w.store.list({ prefix: [] })) commit.set(key, value);
  await commit.commit();
};
const disable = edit({ enabled: false }), enable = edit({ enabled: true });
const takeOther = edit({ events: ["order.sent"] }), takeBoth = edit({ events: ["order.*"] });

const CASES: [what: string, steps: Step[], expected: "sent" | "not sent" | Doubt][] = [
  ["a new description", [drop, edit({ description: "new" })], "sent"],
  ["one more type", [drop, takeBoth], "sent"],
  ["a filter that is set again", [edit({ filter: { n: 0 } }), drop, edit({ filter: { n: 0 } })], "sent"],
  ["a rotation by an earlier release", [drop, rotate, asEarlierRelease], "sent"],
  ["disabled and enabled since", [drop, disable, enable], "sent"],
  ["disabled by a 410, and enabled since", [drop, respond(410), append, enable], "sent"],
  ["the store was copied", [drop, copyInOneCommit], "sent"],
  ["a cancel before the event", [cancel, drop], "sent"],

  ["delivered", [append], "not sent"],
  ["dead", [edit({ retry_schedule: [] }), respond(500), append], "not sent"],
  ["cancelled", [respond(500), append, cancel], "not sent"],
  ["skipped by its code", [skipAll, append], "not sent"],
  ["a failed test", [respond(500), (s) => s.w.first.system.deliveries.test(s.endpoint.id)], "not sent"],
  ["missed", [disable, append, enable], "not sent"],
  ["erased", [dropAndErase], "not sent"],
  ["past the tenant's retention", [keepDays(1), drop, wait(DAY_MS)], "not sent"],
  ["past the replay window", [keepDays(90), drop, wait(30 * DAY_MS)], "not sent"],
  [
    "its endpoint is deleted",
    [drop, (s) => deleteEndpoint(s.w.first.system, s.endpoint.id, null)],
    "not sent",
  ],
  ["an endpoint created later", [append, (s) => s.w.endpoint(s.tenant, `${URL}2`)], "not sent"],
  [
    "an endpoint created later in the same millisecond",
    [(s) => append(s).then(() => s.w.endpoint(s.tenant, `${URL}2`))],
    "not sent",
  ],
  ["its type was added later", [takeOther, append, takeBoth], "not sent"],
  ["its type was removed", [drop, takeOther], "not sent"],
  ["its filter says no", [edit({ filter: { n: 1 } }), drop], "not sent"],

  ["its type was removed and added", [drop, takeOther, takeBoth], "rules_changed"],
  ["a filter was removed", [edit({ filter: { n: 1 } }), append, edit({ filter: null })], "rules_changed"],
  ["channels were removed", [edit({ channels: ["eu"] }), append, edit({ channels: null })], "rules_changed"],
  ["an edit by an earlier release", [takeOther, append, takeBoth, asEarlierRelease], "rules_changed"],
  ["missed without a row", [disable, drop, enable], "disabled"],
  ["missed without a row, then rotated", [disable, drop, rotate, enable], "disabled"],
  ["a cancel after the drop", [drop, cancel], "cancelled"],
  [
    "its result left during a short retention",
    [append, wait(3 * DAY_MS), keepDays(1), remove("attempt"), keepDays(30)],
    "retention",
  ],
];

for (const [what, steps, expected] of CASES) {
  Deno.test(`repair: ${what}: ${expected}`, () =>
    scene({}, async (s) => {
      const { w } = s;
      for (const step of steps) {
        await step(s);
        await w.advance(SECOND_MS);
      }
      w.net.at(URL, 200);
      const before = w.net.received.length, sent = expected === "sent" ? 1 : 0;
      const { dropped, uncertain_examples } = await check(w);
      assert.deepEqual([dropped, w.net.received.length - before], [sent, sent]);
      assert.deepEqual(
        uncertain_examples.map(({ reason }) => reason),
        expected.endsWith("sent") ? [] : [expected],
      );
    }));
}
