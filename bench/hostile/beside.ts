/**
 * What stands beside the service under attack, as a program: `idle` does nothing, `neighbour` is another customer. It appends events, gets
 * them at a receiver of its own, and asks `/health`. `GET /` answers a `Beside` and begins anew.
 *
 * The neighbour gets the service's port, its own tenant and key, the port it listens on, and optionally the ms between two
 * events as arguments.
 */
import { CONNECTION_LIMITS } from "../../lib/listen/limits.ts";
import { makeApi, makeEndpoint, makeTenantType, TYPE } from "../../tests/e2e/process/support/api.ts";
import { endWithParent } from "../../tests/e2e/hostile/end_with_parent.ts";
import { type Spread, spread } from "../payload.ts";
import { LateTimer } from "./late_timer.ts";

export interface Beside {
  /** The longest stall of its own event loop, ms. */
  stall: number;
  /** Answers of `/health`, and from an event's request to its receipt, ms. */
  health: Spread;
  delivery: Spread;
  /** Each time that `delivery` summarizes, unrounded. */
  deliveryMs: number[];
}

const EVENT_EVERY_MS = 25, HEALTH_EVERY_MS = 20;
/** Of each kind. A service that gets little of a busy machine falls behind, and cuts off a client with too many connections. */
const MAX_UNDER_WAY = CONNECTION_LIMITS.connectionsPerClient / 4;

if (import.meta.main) {
  endWithParent();
  const [role, port, tenant, key, own = "0", eventEveryMs = EVENT_EVERY_MS] = Deno.args;
  const timer = new LateTimer(), health: number[] = [], delivery: number[] = [];
  const sentAt = new Map<string, number>();
  /** What is still under way counts with its age, so that an answer that never comes shows, too. */
  const open = (since: Iterable<number>) => [...since].map((at) => performance.now() - at);
  const asked = new Map<number, number>();
  const server = Deno.serve(
    { hostname: "127.0.0.1", port: Number(own), onListen: () => {} },
    async (request) => {
      if (request.method === "POST") {
        const { data } = await request.json(), began = sentAt.get(data.n);
        if (began !== undefined) delivery.push(performance.now() - began);
        sentAt.delete(data.n);
        return new Response(null, { status: 204 });
      }
      const deliveryMs = [...delivery.splice(0), ...open(sentAt.values())];
      const found: Beside = {
        stall: timer.take(),
        health: spread([...health.splice(0), ...open(asked.values())]),
        delivery: spread(deliveryMs),
        deliveryMs,
      };
      return Response.json(found);
    },
  );
  if (role === "neighbour") {
    const call = makeApi(port!, key!);
    await makeTenantType(call, tenant!);
    await makeEndpoint(call, tenant!, `http://127.0.0.1:${own}/in`);
    let turn = 0, appending = 0;
    setInterval(async () => {
      if (appending >= MAX_UNDER_WAY) return;
      appending++;
      const n = `${turn++}`;
      sentAt.set(n, performance.now());
      const body = { type: TYPE, data: { n } };
      const { status } = await call("POST", `/v1/tenants/${tenant}/owners/o${turn % 50}/events`, body);
      appending--;
      if (status !== 201) console.error(`the neighbour's event was answered ${status}`);
    }, Number(eventEveryMs));
    setInterval(async () => {
      if (asked.size >= MAX_UNDER_WAY) return;
      const id = turn++, began = performance.now();
      asked.set(id, began);
      await makeApi(port!, null)("GET", "/health");
      asked.delete(id);
      health.push(performance.now() - began);
    }, HEALTH_EVERY_MS);
  }
  console.log(JSON.stringify({ port: server.addr.port }));
}
