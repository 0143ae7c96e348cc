/** What came with store format 6 works on the rows of older releases: `/api/v1` lists them, and a deletion finds them. */
import assert from "node:assert/strict";
import type { TenantId } from "../../../../lib/ids.ts";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { svixIdOf } from "../../../../lib/svix/ids.ts";
import { attemptOut } from "../../../../routes/svix/history/show_attempt.ts";
import { messageShown } from "../../../../routes/svix/messages/show.ts";
import {
  complete,
  dump,
  isRecord,
  mentioning,
  type Site,
  siteOf,
} from "../../../actors/accounts/deletion/support.ts";
import type { Json } from "../../../routes/api/support.ts";
import { attempts, deadLetters, endpoints, events, jobs, parked } from "../../../support/rows.ts";
import { answerAsReceivers, opened } from "../../../support/snapshots/opened.ts";
import { World } from "../../../support/world.ts";

const KEPT = /^(attempt|pair|failure|undelivered|ev_request|ev_erased)\b/;
const ids = (items: Json[]): string[] => items.map(({ id }) => id).sort();

async function checkLists(w: World, site: Site, tenant: TenantId): Promise<void> {
  const get = (path: string) => site.ok("GET", `/api/v1/app/${svixIdOf("app", tenant)}${path}`);
  const stored = (await events(w.store)).filter(({ row }) => row.tenant === tenant);
  const { data: messages } = await get("/msg?limit=250");
  const idOf = ({ key, row }: typeof stored[number]): string => svixIdOf("msg", row.id ?? key);
  assert.deepEqual(ids(messages), stored.filter(({ row }) => row.kind === "custom").map(idOf).sort());
  const byMessage: Json[] = [], byEndpoint: Json[] = [];
  for (const message of messages) {
    assert.match(messageShown.parse(message).id, /^msg_[A-Za-z0-9]{27}$/);
    assert.deepEqual(await get(`/msg/${message.id}`), message);
  }
  // The service's own events are not listed, but their attempts are.
  for (const id of stored.map(idOf)) byMessage.push(...(await get(`/attempt/msg/${id}`)).data);
  const made: string[] = [];
  for (const { value: { id, tenant_id } } of await endpoints(w)) {
    if (tenant_id !== tenant) continue;
    made.push(...(await attempts(w, id)).map((row) => svixIdOf("atmpt", row.id)));
    byEndpoint.push(...(await get(`/attempt/endpoint/${svixIdOf("ep", id)}?limit=250`)).data);
  }
  assert.ok(made.length > 0);
  assert.deepEqual([ids(byMessage), ids(byEndpoint)], [made.sort(), made]);
  for (const attempt of byEndpoint) {
    const { id, msgId } = attemptOut.parse(attempt);
    assert.deepEqual(await get(`/msg/${msgId}/attempt/${id}`), attempt);
  }
}

// 0.1.0 has an index row for each event. Up to 0.3.0 a producer's id went out itself. 0.7.0 has the most forms.
for (const release of ["0.1.0", "0.3.0", "0.7.0"]) {
  Deno.test(`upgrade from ${release}: /api/v1 lists a tenant's history, and deleting the tenants leaves nothing`, () =>
    opened(release, async (kv, facts) => {
      const w = new World(kv, 1);
      w.time.now = facts.now;
      answerAsReceivers(w, facts);
      const site = await siteOf(w, await w.isolate());
      await checkLists(w, site, facts.tenant as TenantId);

      // Retries, parked deliveries and a dead letter still wait.
      const tenants = ids((await site.ok("GET", "/v1/tenants?limit=100")).data);
      const ofTenants = tenants.map((id) => id.slice(4));
      const ofEndpoints = (await endpoints(w)).flatMap(({ value }) =>
        value.tenant_id === null ? [] : value.id
      );
      const ofEvents = (await events(w.store)).flatMap(({ key, row }) => row.tenant === null ? [] : key);
      for (const id of tenants) {
        const deleted = site.ok("DELETE", `/v1/tenants/${id}`);
        await w.advance(id === tenants[0] ? 10_000 : 0); // the first deletion waits for other instances' caches
        await deleted;
      }
      await complete(w);
      await w.advance(MINUTE_MS);
      for (const id of tenants) {
        assert.equal((await site.ok("GET", `/v1/tenant-deletions/${id}`)).status, "completed");
      }
      // The platform's endpoint keeps its attempts, which hold ids and codes alone.
      const rows = await dump(w), isKept = (key: string) => isRecord(key) || KEPT.test(key);
      assert.deepEqual(mentioning(rows, [...ofTenants, ...ofEvents]).filter((key) => !isKept(key)), []);
      assert.deepEqual(mentioning(rows, ofEndpoints).filter((key) => !isRecord(key)), []);
      assert.deepEqual([await jobs(w), await parked(w), await deadLetters(w)], [[], [], []]);
      assert.deepEqual(w.first.failures, []);
    }));
}
