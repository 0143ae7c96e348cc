/** The forms of store format 6 in each snapshot that has them: they read as they did, and their work goes on. */
import assert from "node:assert/strict";
import { retain } from "../../../../actors/delivery/retention/retain.ts";
import { HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { parseSecret, signV1 } from "../../../../lib/signing/signing.ts";
import {
  complete,
  dump,
  familyOf,
  isRecord,
  mentioning,
  type Site,
  siteOf,
} from "../../../actors/accounts/deletion/support.ts";
import { Visitor } from "../../../routes/console/support.ts";
import { checkInvariants } from "../../../support/invariants.ts";
import { ALL_URL, EU_URL } from "../../../support/snapshots/application.ts";
import type { ApplicationFacts } from "../../../support/snapshots/facts.ts";
import { answerAsReceivers, opened, releasesFrom } from "../../../support/snapshots/opened.ts";
import { World } from "../../../support/world.ts";
import { sampleOf } from "../../../support/sizes.ts";

/** A later release may add fields. */
function assertHas(actual: unknown, expected: unknown, path: string): void {
  if (typeof expected !== "object" || expected === null) return assert.equal(actual, expected, path);
  if (Array.isArray(expected)) assert.equal((actual as unknown[]).length, expected.length, path);
  for (const [name, value] of Object.entries(expected)) {
    assertHas((actual as Record<string, unknown>)[name], value, `${path} ${name}`);
  }
}

async function checkAccess(site: Site, { uid, token, link }: ApplicationFacts): Promise<void> {
  await site.ok("GET", `/api/v1/app/${uid}/endpoint/eu`, undefined, token);
  await site.ok("GET", "/api/v1/event-type/cart.saved", undefined, token); // only with its feature flag
  assert.equal((await new Visitor(site).enter(link)).status, 303);
}

function checkOwed(w: World, { owed, secret }: ApplicationFacts): void {
  for (const [url, expected] of Object.entries(owed)) {
    const sent = w.net.to(url).toSorted((a, b) => a.id < b.id ? -1 : 1);
    assert.deepEqual(
      sent.map(({ id, body, headers }) => ({ id, body, contentType: headers["content-type"] })),
      expected,
    );
    for (const { id, timestamp, body, headers } of sent) {
      const signature = signV1(parseSecret(secret)!, id, timestamp, new TextEncoder().encode(body));
      assert.deepEqual([headers["svix-id"], headers["svix-signature"]], [id, signature]);
    }
  }
}

for (const release of sampleOf(releasesFrom("0.8.0"))) {
  Deno.test(`upgrade from ${release}: an application keeps its settings, messages and tokens`, (t) =>
    opened(release, async (kv, facts) => {
      const w = new World(kv, 1), app = facts.application!, at = `/api/v1/app/${app.uid}`;
      w.time.now = facts.now;
      answerAsReceivers(w, facts);
      const before = await dump(w), site = await siteOf(w, await w.isolate(), app.key);

      await t.step("it is shown as it was", async () => {
        for (const [path, body] of Object.entries(app.shown)) {
          assertHas(await site.ok("GET", path), body, path);
        }
      });

      await t.step("its token and its portal link work", () => checkAccess(site, app));

      await t.step("a repeated request gets its first response", async () => {
        for (const { path, body, idempotencyKey, id } of app.repeats) {
          const again = await site.ok("POST", path, body, app.key, { "idempotency-key": idempotencyKey });
          assert.equal(again.id, id);
        }
      });

      await t.step("retries are sent once, with the data alone", async () => {
        await w.advance(3 * MINUTE_MS);
        checkOwed(w, app);
      });

      await t.step("a new message goes by the stored channels", async () => {
        for (const [channel, urls] of [["eu", [ALL_URL, EU_URL]], ["us", [ALL_URL]]] as const) {
          const message = { eventType: "cart.saved", payload: {}, channels: [channel] };
          const { id } = await site.ok("POST", `${at}/msg`, message);
          await w.advance(1_000);
          assert.deepEqual(
            [ALL_URL, EU_URL].filter((url) => w.net.to(url).some((sent) => sent.id === id)),
            urls,
          );
        }
      });

      await t.step("deletions send nothing, and are completed", async () => {
        const left = mentioning(before, app.deleted.map(({ id }) => id)).map(familyOf);
        assert.ok(
          ["tenant_purge", "endpoint", "ev_tenant"].every((family) => left.includes(family)),
          `${left}`,
        );
        await complete(w);
        for (const { id, name } of app.deleted) {
          assert.deepEqual(w.net.to(`https://${name}.example.com/in`), []);
          assert.equal((await site.ok("GET", `/v1/tenant-deletions/${id}`)).status, "completed");
          // The attempts of the platform's endpoint keep the tenant's id.
          const rows = await dump(w),
            byId = mentioning(rows, [id]).filter((key) => familyOf(key) !== "attempt");
          assert.deepEqual([...byId, ...mentioning(rows, [name])].filter((key) => !isRecord(key)), []);
        }
      });
      await checkInvariants(w);

      await t.step("a payload is erased at its time", async () => {
        const payload = async () => (await site.ok("GET", `${at}/msg/${app.expiring}`)).payload;
        assert.deepEqual(await payload(), { n: 0 });
        await w.jump(2 * HOUR_MS);
        await w.done(retain(w.first.system));
        assert.deepEqual(await payload(), { expired: true });
      });
      assert.deepEqual(w.first.failures, []);
    }));
}
