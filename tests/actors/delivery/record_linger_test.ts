/** Which results wait to share a commit, and what ends the wait. */
import assert from "node:assert/strict";
import {
  MAX_LINGERING,
  MAX_LINGERING_WITH_FAILURE,
  RECORD_LINGER_MS,
} from "../../../actors/delivery/pipeline/record_linger.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { allAttempts, jobs } from "../../support/rows.ts";
import { type World, world } from "../../support/world.ts";

const URL = "https://hooks.example.com/in";
const recorded = async (w: World) => (await allAttempts(w)).length;

/** Sends four events one after the other, of which the first is recorded and three linger. */
const lingering = (body: (w: World, tenant: TenantRow) => Promise<void>) => () =>
  world(async (w) => {
    const tenant = await w.tenant();
    await w.endpoint(tenant, URL);
    for (let i = 0; i < 4; i++) await w.done(w.append(tenant));
    assert.deepEqual([await recorded(w), (await jobs(w)).length], [1, 3]);
    await body(w, tenant);
    await w.advance(RECORD_LINGER_MS);
  }, { recordLingerMs: RECORD_LINGER_MS });

Deno.test(
  "J1: successes that linger keep their job rows, and then share one commit",
  lingering(async (w) => {
    let commits = 0;
    w.first.kv.beforeCommit = () => void commits++;
    await w.advance(RECORD_LINGER_MS);
    assert.deepEqual([await recorded(w), (await jobs(w)).length, commits], [4, 0, 1]);
  }),
);

Deno.test(
  "linger: a failure waits too, but one that disables its endpoint is recorded at once, with the results before it",
  lingering(async (w, tenant) => {
    await w.advance(RECORD_LINGER_MS);
    w.net.at(URL, 500);
    await w.done(w.append(tenant));
    assert.equal(await recorded(w), 4);
    w.net.at(URL, 410);
    await w.done(w.append(tenant));
    assert.equal(await recorded(w), 6);
  }),
);

Deno.test(
  "linger: fewer results share the commit of a failure, and the next commit waits for more again",
  lingering(async (w, tenant) => {
    await w.advance(RECORD_LINGER_MS);
    w.net.at(URL, 500);
    await w.done(w.append(tenant));
    w.net.at(URL, 204);
    for (let i = 1; i < MAX_LINGERING_WITH_FAILURE; i++) {
      assert.equal(await recorded(w), 4);
      await w.done(w.append(tenant));
    }
    assert.equal(await recorded(w), 4 + MAX_LINGERING_WITH_FAILURE);
    for (let i = 0; i < MAX_LINGERING_WITH_FAILURE; i++) await w.done(w.append(tenant));
    assert.equal(await recorded(w), 4 + MAX_LINGERING_WITH_FAILURE);
  }),
);

Deno.test(
  "linger: enough successes are recorded without a wait",
  lingering(async (w, tenant) => {
    await w.done(w.append(tenant, MAX_LINGERING - 3));
    assert.equal(await recorded(w), 1 + MAX_LINGERING);
  }),
);

Deno.test(
  "linger: an ordered owner's events do not wait",
  lingering(async (w) => {
    const tenant = await w.tenant();
    await w.endpoint(tenant, `${URL}/ordered`, { ordering: "owner" });
    await w.done(w.append(tenant, 3));
    assert.equal(await recorded(w), 7);
  }),
);

Deno.test(
  "linger: a stop records the successes that wait",
  lingering(async (w) => {
    await w.done(w.first.system.stop(0));
    assert.deepEqual([await recorded(w), (await jobs(w)).length], [4, 0]);
  }),
);
