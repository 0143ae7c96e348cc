/** J1: job rows vanish at random from a mixed workload, and the background check delivers everything all the same. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import { MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { seeded } from "../../../support/manual_time.ts";
import { jobs } from "../../../support/rows.ts";
import { type World, world } from "../../../support/world.ts";
import { finished, ORDERED, repairsLogged, URL } from "./support.ts";
import { sized } from "../../../support/sizes.ts";

const OPTIONS = { repairs: true, hotHandOff: false };
const OWNERS = ["a", "b", "c"], FILTER = { filter: { wanted: true } };

interface Data {
  owner: string;
  n: number;
  wanted: boolean;
}

async function run(w: World, random: () => number): Promise<void> {
  await w.isolate(OPTIONS);
  const pick = <T>(list: readonly T[]): T => list[Math.floor(random() * list.length)]!;
  const partner = await w.partner(), tenant = await w.tenant(partner);
  const endpoints = [], sent: Data[] = [];
  let failureRate = 0.3;
  for (const [i, settings] of [{}, ORDERED, FILTER, { ...ORDERED, ...FILTER }].entries()) {
    const row = await w.endpoint(pick([tenant, partner, null]), URL + i, settings), accepted: Data[] = [];
    endpoints.push({ row, accepted });
    w.net.at(
      row.url,
      ({ body }) => random() < failureRate ? 500 : (accepted.push(JSON.parse(body).data), 200),
    );
  }
  const sweep = async (ms: number): Promise<void> => {
    await w.jump(ms);
    await finished(w, Promise.all(w.isolates.map(({ system }) => system.background.wake("repair"))));
  };

  const pumps = w.isolates.map(({ system }) => system.flow.pump);
  for (let n = 0; n < 20; n++) {
    await Promise.all(pumps.map((pump) => pump.stop()));
    const data = { owner: pick(OWNERS), n, wanted: random() < 0.6 };
    sent.push(data);
    await w.done(w.append(tenant, [{ data }], data.owner, pick(w.isolates)));
    for (const { key } of await jobs(w)) if (random() < 0.3) await w.store.delete(key);
    for (const pump of pumps) pump.start();
    await w.done(updateEndpoint(w.first.system, pick(endpoints).row.id, { description: `edit ${n}` }, null));
    await sweep(pick([1, 10, 100]) * SECOND_MS);
  }
  failureRate = 0;
  for (const minutes of [5, 30, 120, 480]) await sweep(minutes * MINUTE_MS);

  assert.ok(repairsLogged(w).length > 0);
  for (const { row, accepted } of endpoints) {
    for (const owner of OWNERS) {
      const got = accepted.filter((data) => data.owner === owner);
      const owed = sent.filter((data) => data.owner === owner && (data.wanted || !row.filter));
      assert.deepEqual(row.ordering ? got : got.sort((a, b) => a.n - b.n), owed, `${row.url} of ${owner}`);
    }
  }
}

for (let seed = 1; seed <= sized(1, 4); seed++) {
  Deno.test(`J1: with jobs deleted at random, each delivery arrives once and in order (seed ${seed})`, () =>
    world((w) => run(w, seeded(seed)), { ...OPTIONS, seed }));
}
