/** Each snapshot from 0.16.0 on keeps what it stored in the forms of store format 11. */
import assert from "node:assert/strict";
import { HOUR_MS } from "../../../../lib/limits.ts";
import { parseSecret, signV1 } from "../../../../lib/signing/signing.ts";
import { type Site, siteOf } from "../../../actors/accounts/deletion/support.ts";
import { returning } from "../../../actors/delivery/transform/code.ts";
import type { Received } from "../../../support/network.ts";
import type { Facts } from "../../../support/snapshots/facts.ts";
import {
  BATCH,
  BATCH_URL,
  CORRECTED_URL,
  OWNER,
  PLAIN_URL,
  ROTATED_URL,
} from "../../../support/snapshots/format_11.ts";
import { answerAsReceivers, opened, releasesFrom } from "../../../support/snapshots/opened.ts";
import { World } from "../../../support/world.ts";

interface Scene extends NonNullable<Facts["format11"]> {
  w: World;
  site: Site;
  /** Resends the event, and returns the request at the URL. */
  resent(endpoint: string, url: string): Promise<Received>;
}

function test(name: string, body: (scene: Scene) => Promise<void>): void {
  for (const release of releasesFrom("0.16.0")) {
    Deno.test(`upgrade from ${release}: ${name}`, () =>
      opened(release, async (kv, facts) => {
        const w = new World(kv, 1), stored = facts.format11!;
        w.time.now = facts.now;
        answerAsReceivers(w, facts);
        const site = await siteOf(w, await w.isolate(), stored.key);
        async function resent(endpoint: string, url: string): Promise<Received> {
          const before = w.net.to(url).length;
          await site.ok("POST", `/v1/webhooks/${endpoint}/replay`, { event_ids: [stored.event] });
          await w.advance(10_000);
          assert.equal(w.net.to(url).length, before + 1);
          return w.net.to(url).at(-1)!;
        }
        await body({ ...stored, w, site, resent });
      }));
  }
}

test("O3, an event has its owner, and each of three secrets signs it until its own expiry", async (s) => {
  for (const secrets of [s.secrets, [s.secrets[0]!, s.secrets[2]!]]) {
    const { id, timestamp, body, signature } = await s.resent(s.endpoints.rotated, ROTATED_URL);
    assert.deepEqual([body, JSON.parse(body).owner], [s.envelope, OWNER]);
    const signed = (secret: string): string =>
      signV1(parseSecret(secret)!, id, timestamp, new TextEncoder().encode(body));
    assert.deepEqual(signature.split(" "), secrets.map(signed));
    await s.w.jump(25 * HOUR_MS);
  }
});

test("a source's large batch is found by its second item's type, and is sent whole", async (s) => {
  await s.site.ok("POST", `/v1/webhooks/${s.batch.handler}/replay`, { event_ids: [s.batch.event] });
  await s.w.advance(10_000);
  assert.deepEqual(s.w.net.to(BATCH_URL).map(({ body }) => body === BATCH), [true]);
});

test("O3, the output or the envelope that replaced a refused output is sent again", async (s) => {
  const { corrected, plain } = s.endpoints;
  for (
    const [id, url, body] of [[corrected, CORRECTED_URL, "[2]"], [plain, PLAIN_URL, s.envelope]] as const
  ) {
    await s.site.ok("PUT", `/v1/webhooks/${id}/transformation`, { code: returning("{ body: [3] }") });
    assert.equal((await s.resent(id, url)).body, body);
    const log = `/v1/webhooks/${id}/deliveries`,
      first = (await s.site.ok("GET", log)).data.find(({ attempt }) => attempt === 1);
    assert.equal((await s.site.ok("GET", `${log}/${first.id}`)).transformed.body, "[1]");
  }
});

test("an attempt that lacked its form is in the delivery log", async (s) => {
  const { data } = await s.site.ok("GET", `/v1/webhooks/${s.endpoints.pinned}/deliveries`);
  assert.deepEqual(data.map(({ status, error }) => [status, error]), [["dead", "missing_form"]]);
});
