/** The hourly budgets of an address and a tenant, and the digest that reports what is over them. */
import assert from "node:assert/strict";
import { DIGEST_DELAY_MS } from "../../../actors/alerts/sender.ts";
import { HOUR_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { Email } from "../../../lib/runtime/mailer.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { complete, dump, mentioning } from "../accounts/deletion/support.ts";
import { OPS, type Scene, scene } from "./support.ts";
import { fullSizeTest } from "../../support/sizes.ts";

const digests = (s: Scene): Email[] => s.mail.accepted.filter(({ subject }) => subject.startsWith("Digest"));
const sizes = (s: Scene): number[] => digests(s).map(({ subject }) => Number(/\d+/.exec(subject)));

/** Creates and disables endpoints, and lets every instance send their alerts. */
async function disable(s: Scene, count: number, tenant = s.tenant): Promise<string[]> {
  const ids: string[] = [];
  for (let i = 0; i < count; i++) {
    const { id } = await s.w.endpoint(tenant, `https://example.com/secret-path/${s.w.secrets.size}`);
    await s.site.ok("PATCH", `/v1/webhooks/${id}`, { enabled: false, description: "<b>shop</b>" });
    ids.push(id);
  }
  for (const { system } of s.w.isolates) system.alerts!.wake();
  await s.w.settle();
  await s.w.jump(2 * SECOND_MS); // all instances find them due at the same moment
  return ids;
}

/** Causes 15 alerts in each round, from endpoints that are then deleted. */
async function flood(s: Scene, rounds: number): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    for (const id of await disable(s, 15)) await s.site.ok("DELETE", `/v1/webhooks/${id}`);
  }
}

async function otherTenant(s: Scene, address: string): Promise<TenantRow> {
  const tenant = await s.w.tenant();
  await s.subscribe(address, `/v1/tenants/${tenant.id}/alert-recipients`);
  return tenant;
}

Deno.test(
  "an address gets 30 alerts and one digest an hour, also after it is added again",
  scene(async (s) => {
    await s.subscribe(OPS, s.ofTenant);
    await flood(s, 2);
    await s.site.ok("DELETE", `${s.ofTenant}/${(await s.site.ok("GET", s.ofTenant)).data[0].id}`);
    await s.subscribe(OPS, s.ofTenant);
    const ids = await disable(s, 3);
    await s.w.jump(DIGEST_DELAY_MS);
    const { text, html } = s.mail.last;
    for (const id of ids) assert.match(text, new RegExp(`^Disabled: example.com · <b>shop.*${id}`, "m"));
    assert.doesNotMatch(html, /<b>|secret-path/);
    await disable(s, 2);
    await s.w.jump(HOUR_MS / 2);
    assert.deepEqual([s.mail.alerts().length, sizes(s)], [30, [3]]);
    await s.w.jump(HOUR_MS / 2);
    await disable(s, 1);
    assert.deepEqual([s.mail.alerts().length, sizes(s)], [31, [3, 2]]);
    assert.deepEqual(mentioning(await dump(s.w), ["alert_queue"]), []);
  }),
);

fullSizeTest(
  "F1: three instances send 100 alerts of a tenant, and another tenant's alerts go on",
  scene(async (s) => {
    for (let i = 0; i < 2; i++) await s.w.isolate({ email: s.mail.deps });
    const addresses = Array.from({ length: 8 }, (_, i) => `n${i}@example.com`);
    for (const address of addresses) await s.subscribe(address, s.ofTenant);
    await flood(s, 1);
    assert.equal(addresses.flatMap((to) => s.mail.alerts(to)).length, 100);
    await disable(s, 1, await otherTenant(s, OPS));
    assert.deepEqual(s.mail.alerts(), ["disabled"]);
    await s.w.jump(DIGEST_DELAY_MS);
    assert.equal(sizes(s).reduce((sum, size) => sum + size), 20);
    assert.equal(new Set(digests(s).map(({ to }) => to)).size, digests(s).length);
  }),
);

fullSizeTest(
  "F1: tenants share an address's digest, and one cannot crowd another out",
  scene(async (s) => {
    await s.subscribe(OPS, s.ofTenant);
    await flood(s, 2);
    const [quiet] = await disable(s, 1, await otherTenant(s, OPS));
    await flood(s, 4);
    await s.w.jump(DIGEST_DELAY_MS);
    assert.deepEqual([s.mail.alerts().length, sizes(s)], [30, [61]]);
    assert.match(s.mail.last.text, new RegExp(`${quiet}[^]*now deleted\nNot listed: 11 more`));
  }),
);

Deno.test(
  "a digest leaves out a deleted tenant, and one that the address has unsubscribed from",
  scene(async (s) => {
    await s.subscribe(OPS, s.ofTenant);
    await flood(s, 3);
    await s.open("POST", s.mail.last.unsubscribeUrl);
    const deleted = await otherTenant(s, OPS), [gone] = await disable(s, 1, deleted);
    await disable(s, 2, await otherTenant(s, OPS));
    s.mail.reply = () => ({ reason: "connect" });
    await s.w.done(s.site.ok("DELETE", `/v1/tenants/${deleted.id}`));
    await complete(s.w);
    assert.deepEqual(mentioning(await dump(s.w), [gone!]).filter((key) => key.startsWith("alert")), []);
    s.mail.reply = () => null;
    await s.w.jump(DIGEST_DELAY_MS);
    assert.deepEqual(sizes(s), [2]);
  }),
);

fullSizeTest(
  "a recovery does not overtake the failure that waits in a digest",
  scene(async (s) => {
    await s.subscribe(OPS, s.ofTenant);
    await flood(s, 2);
    await s.w.jump(HOUR_MS - DIGEST_DELAY_MS / 2);
    await s.fail();
    await s.w.jump(DIGEST_DELAY_MS / 2);
    await s.recover();
    await s.w.jump(DIGEST_DELAY_MS);
    assert.deepEqual([s.mail.alerts().length, sizes(s)], [30, [2]]);
    assert.match(s.mail.last.text, /^Recovered: hooks.example.com/m);
  }),
);

fullSizeTest(
  "deferred alerts use no budget until they are sent",
  scene(async (s) => {
    await s.subscribe(OPS, s.ofTenant);
    s.mail.reply = () => ({ reason: "deferred" });
    const waiting = await disable(s, 2);
    s.mail.reply = ({ text }) => waiting.some((id) => text.includes(id)) ? { reason: "deferred" } : null;
    await flood(s, 2);
    assert.equal(s.mail.alerts().length, 30);
    s.mail.reply = () => null;
    for (let i = 0; i < 2; i++) await s.w.jump(DIGEST_DELAY_MS);
    assert.deepEqual([s.mail.alerts().length, sizes(s)], [30, [2]]);
  }),
);
