/** Failovers and kills at chosen commits of a simulated world. Seeds reach these moments too seldom to guard them. */
import assert from "node:assert/strict";
import { setTransformation } from "../../../actors/accounts/endpoints/transformations.ts";
import type { TenantId } from "../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import { controlKeys } from "../../../lib/store/rows/control.ts";
import { nobody } from "../../../lib/store/rows/owners.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { MOODS } from "../acts.ts";
import { NEVER_FAILS } from "../code.ts";
import { FAMILY } from "../facts.ts";
import { checkEnd } from "../final.ts";
import type { HttpWay } from "../ingest/clients.ts";
import { type Destination, INGESTED_TYPE } from "../ingest/producers.ts";
import { CONFIG } from "../scenario.ts";
import { PROBE_HOST, setUp } from "../setup.ts";
import { World } from "../world.ts";

const IDEMPOTENCY = controlKeys.requests()[0];

interface Scene {
  world: World;
  /** An owner whose events go to an ordered endpoint. */
  cart: Destination;
  /** Sends a request to the isolate with this index, and lets two seconds pass. */
  post(isolate: number, way: HttpWay, ...destinations: Destination[]): Promise<void>;
  /** Runs the function right after the next commit that writes a row of the family. */
  after(family: unknown, then: () => void): void;
}

/** Plays the scene on two isolates. No rule may be broken, and so many events must be stored in the end. */
async function play(events: number, scene: (s: Scene) => Promise<void>): Promise<void> {
  const config = { ...CONFIG, remote: true, postgres: true, ingestion: true, endpoints: 0, latencyMs: 0 };
  const world = new World(1, config), { clock, model } = world, cast = await setUp(world);
  const isolates = [world.spawn(), world.spawn()];
  let waiting = 0;
  await clock.run(SECOND_MS / 2);
  await scene({
    world,
    cart: { tenant: cast.tenants.at(-1)!.id, owner: "cart" },
    post(isolate, way, ...destinations): Promise<void> {
      world.clients.send(isolates[isolate]!, way, destinations);
      return clock.run(2 * SECOND_MS);
    },
    after(family, then): void {
      waiting++;
      void world.nextCommitOf(family, MINUTE_MS).then(() => {
        waiting--;
        then();
      });
    },
  });
  assert.deepEqual(
    [waiting, world.clients.pending.size],
    [0, 0],
    "every fault came, and every request has ended",
  );
  world.net.mood(PROBE_HOST, MOODS.healthy);
  await clock.run(5 * MINUTE_MS, () => model.jobs.due.size === 0);
  await clock.run(SECOND_MS);
  checkEnd(world);
  world.end();
  assert.deepEqual(model.violations, []);
  assert.equal(model.events.size, events);
}

Deno.test("J1: a job whose first results were lost in a failover is not closed by its last ones", () =>
  play(4, async ({ world, cart: { tenant }, post, after }) => {
    world.net.mood(PROBE_HOST, MOODS.hopeless);
    after(FAMILY.event, () => after(FAMILY.attempt, world.stopReplication()));
    await post(0, "batch", ...Array(4).fill({ tenant }));
  }));

Deno.test("O1: no response is stored for a batch that a failover lost during its request", () =>
  play(1, async ({ world, cart, post, after }) => {
    after(IDEMPOTENCY, () => after(FAMILY.event, world.stopReplication()));
    await post(0, "batch", cart);
  }));

for (const way of ["event", "owner"] as const) {
  Deno.test(`O1: a failover loses an event together with its key, so a repeat creates it again (${way})`, () =>
    play(1, async ({ world, cart, post, after }) => {
      const promote = world.stopReplication();
      after(FAMILY.event, () => {
        world.kill(world.isolates[0]!);
        promote();
      });
      await post(0, way, cart);
      await world.clock.run(20 * SECOND_MS);
    }));
}

for (const way of ["event", "batch", "owner"] as const) {
  Deno.test(`V1: the repeat of a request whose instance was killed does not wait for its key's lease (${way})`, () =>
    play(1, async ({ world, cart, post, after }) => {
      after(IDEMPOTENCY, () => world.kill(world.isolates[0]!));
      await post(0, way, cart);
      await world.clock.run(20 * SECOND_MS);
    }));
}

Deno.test("O1: no event is appended to a cached tenant that a failover lost", () =>
  play(1, async ({ world, post }) => {
    const promote = world.stopReplication(), { owners } = world.isolates[0]!.system;
    await post(0, "event", { tenant: "customer" });
    const [lost] = world.model.events.values();
    // This command has its tenant before the failover, and commits after the isolate has noticed it.
    const append = owners.run(nobody(lost!.tenant as TenantId), async (tx) => {
      await pause(3 * SECOND_MS, world.clock);
      await tx.append({ type: lost!.type, data: {} });
    }).catch((error) => error.code ?? error);
    await world.clock.run(0);
    promote();
    await world.clock.run(4 * SECOND_MS);
    assert.equal(await append, "tenant_not_found");
    await post(0, "event", { tenant: "customer" });
  }));

Deno.test("W1: of two commands in one turn, the one that expects an old version of a row does not pass on the other's check", () =>
  play(0, async ({ world, cart }) => {
    const tenant = cart.tenant as TenantId,
      key = tenantKeys.tenant(tenant),
      { owners } = world.isolates[0]!.system;
    let runs = 0;
    void owners.run(nobody(tenant), (tx) => {
      if (runs++ === 0) tx.check({ key, versionstamp: null });
      tx.delete(controlKeys.idempotency("key", tenant, "k"));
    });
    void owners.run(nobody(tenant), (tx) => tx.get(key));
    await world.clock.run(SECOND_MS);
    assert.equal(runs, 2);
  }));

Deno.test("Q1: an owner whose first commit was lost gets its line again", () =>
  play(2, async ({ world, cart, post }) => {
    const promote = world.stopReplication();
    await post(0, "event", cart);
    promote();
    await world.clock.run(2 * SECOND_MS);
    world.net.mood(PROBE_HOST, MOODS.hopeless);
    await post(0, "batch", cart, cart);
  }));

Deno.test("Q1: a line that is cached from lost commits lets no event overtake", () =>
  play(3, async ({ world, cart, post }) => {
    await post(0, "event", cart);
    const promote = world.stopReplication();
    await post(0, "event", cart);
    promote();
    await world.clock.run(2 * SECOND_MS);
    world.net.mood(PROBE_HOST, MOODS.hopeless);
    await post(1, "event", cart);
    await post(0, "event", cart);
  }));

Deno.test("O3: code that a failover lost does not run in place of the next version, which has its number", () =>
  play(1, async ({ world, cart, post }) => {
    const { id } = world.model.endpointAt(PROBE_HOST)!.now;
    async function postWith(code: string): Promise<void> {
      void setTransformation(world.isolates[0]!.system, id, code, null);
      await world.clock.run(SECOND_MS);
      await post(0, "event", cart);
    }
    const promote = world.stopReplication();
    await postWith(INGESTED_TYPE);
    promote();
    await world.clock.run(2 * SECOND_MS);
    await postWith(NEVER_FAILS);
    assert.deepEqual([...world.model.states.values()].map(({ status }) => status), ["succeeded"]);
  }));

Deno.test("V1: the first event of a new tenant is accepted when a failover loses that tenant", () =>
  play(1, async ({ world, post, after }) => {
    after(tenantKeys.tenants()[0], world.stopReplication());
    await post(0, "event", { tenant: "newcomer" });
  }));

/** Lets the standby take over after the isolate's next read of the family. The read returns once the isolate has noticed. */
function promoteAfterRead(world, isolate, family, promote) {
  const { port } = world.isolates[isolate], { getMany } = port;
  port.getMany = async (keys) => {
    const rows = await getMany(keys);
    if (keys[0][0] !== family) return rows;
    port.getMany = getMany;
    promote();
    await pause(3 * SECOND_MS, world.clock);
    return rows;
  };
}

Deno.test("D1: a replay queues nothing for a delivered event that a failover loses after its selection", () =>
  play(0, async ({ world, cart: { tenant }, post }) => {
    const promote = world.stopReplication(), { resender } = world.isolates[1]!.system;
    await post(0, "event", { tenant });
    promoteAfterRead(world, 1, FAMILY.attempt, promote);
    const endpoint = world.model.endpointAt(PROBE_HOST)!.now.id;
    await Promise.all([
      resender.replay(endpoint, { keys: [...world.model.events.keys()] }),
      world.clock.run(20 * SECOND_MS),
    ]);
    assert.equal(world.model.states.size, 0);
  }));

Deno.test("V1: the repeat of a message that a failover loses during the lookup gets 503", () =>
  play(0, async ({ world, cart: { tenant } }) => {
    const promote = world.stopReplication(), body = { eventType: INGESTED_TYPE, payload: { n: 0 } };
    const send = async () => {
      const reply = world.isolates[0]!.ingress!.post({
        path: `/api/v1/app/${tenant}/msg`,
        body,
        idempotencyKey: "k",
      });
      await world.clock.run(5 * SECOND_MS);
      return (await reply).status;
    };
    assert.equal(await send(), 202);
    promoteAfterRead(world, 0, FAMILY.event, promote);
    assert.equal(await send(), 503);
  }));
