/** How long an event takes to its receiver: from its commit in an application's PostgreSQL, and through the API. */
import { Connection } from "../lib/postgres/connection.ts";
import sql from "../lib/postgres/outbox.sql" with { type: "text" };
import { postgresPorts } from "../runtimes/deno/sockets.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../tests/e2e/process/support/api.ts";
import { makePlace, platformKey, startService } from "../tests/e2e/process/support/process.ts";
import { startReceiver } from "../tests/e2e/process/support/receiver.ts";
import { within } from "../tests/support/within.ts";
import type { Found } from "./roles/role.ts";
import { atRate, spread } from "./payload.ts";

const PER_SECOND = 200, TURNS = 6, CONNECTIONS = 8, OWNERS = 50;

/** Half of the events take at most so long, each way. The ways take turns of a second, the first to warm up. */
export async function arrivals(database: string): Promise<Found> {
  const waiting = new Map<string, () => void>();
  await using receiver = startReceiver(({ body }) => {
    waiting.get(JSON.parse(body).data.n)?.();
    return 204;
  });
  const open = () => Connection.open(database, postgresPorts);
  const apps = await Promise.all(Array.from({ length: CONNECTIONS }, open));
  await apps[0]!.run(sql);
  await using place = await makePlace({ PM_OUTBOX: database, PM_ALLOWED_TARGETS: receiver.target });
  const call = makeApi(place.env.PM_PORT!, await platformKey(place.env));
  await using _service = await startService(place.env);
  const tenant = await makeTenant(call, "producer");
  await makeEndpoint(call, tenant, receiver.url("/"));

  const ways: Record<string, (n: string, owner: string, i: number) => Promise<unknown>> = {
    api: (n, owner) =>
      expecting(
        201,
        call("POST", `/v1/tenants/${tenant}/owners/${owner}/events`, { type: TYPE, data: { n } }),
      ),
    outbox: (n, owner, i) =>
      apps[i % CONNECTIONS]!.rows("select pylota.emit($1, $2, $3, $4)", [
        tenant,
        owner,
        TYPE,
        JSON.stringify({ n }),
      ]),
  };
  const took: Record<string, number[]> = { api: [], outbox: [] };
  for (let turn = 0; turn < TURNS; turn++) {
    for (const [way, send] of Object.entries(ways)) {
      const arrived: Promise<unknown>[] = [];
      await atRate(PER_SECOND, PER_SECOND, async (i) => {
        const n = `${way}-${turn}-${i}`, sent = performance.now();
        arrived.push(
          new Promise<void>((resolve) => waiting.set(n, resolve))
            .then(() => turn > 0 && took[way]!.push(performance.now() - sent)),
        );
        await send(n, `order-${i % OWNERS}`, i);
      });
      await within("all events arrive", Promise.all(arrived));
    }
  }
  for (const app of apps) app.close();
  return { apiMs: spread(took.api!).p50, outboxMs: spread(took.outbox!).p50 };
}
