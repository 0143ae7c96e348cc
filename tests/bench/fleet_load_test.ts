/** The load that `bench fleet` creates: its hosts, their responses, and its record of events. */
import assert from "node:assert/strict";
import { once } from "node:events";
import net from "node:net";
import { text } from "node:stream/consumers";
import {
  drawResponseMs,
  HEALTHY,
  type Host,
  standardFleet,
  zipf,
} from "../../bench/fleet/receivers/hosts.ts";
import { Receiver } from "../../bench/fleet/receivers/receiver.ts";
import type { Arrival } from "../../bench/fleet/receivers/server.ts";
import { WorkerPool } from "../../bench/fleet/receivers/worker_pool.ts";
import { Traffic } from "../../bench/fleet/traffic.ts";
import { spread } from "../../bench/payload.ts";
import { seeded } from "../support/manual_time.ts";
import { eventually, within } from "../support/within.ts";

const assertNear = (actual: number, expected: number): void =>
  assert.ok(Math.abs(actual / expected - 1) < 0.15, `${actual} is not near ${expected}`);

Deno.test("fleet: each behaviour has its share of the hosts, and about that share of the events", () => {
  const hosts = standardFleet(1_000), drawn = Array.from({ length: 20_000 }, zipf(1_000, seeded(1)));
  const behaviours: [count: number, has: (host: Host) => boolean][] = [
    [50, ({ state }) => state !== "up"],
    [100, ({ rejects }) => rejects !== undefined],
    [91, ({ keepAliveMs }) => keepAliveMs === 5_000],
    [91, ({ keepAliveMs }) => keepAliveMs === 0],
  ];
  for (const [count, has] of behaviours) {
    assert.equal(hosts.filter(has).length, count);
    assertNear(drawn.filter((tenant) => has(hosts[tenant]!)).length, 20 * count);
  }
  const eventsOf = (rank: number): number => drawn.filter((tenant) => tenant === rank - 1).length;
  for (const rank of [2, 5]) assertNear(eventsOf(rank), eventsOf(1) / rank);
});

Deno.test("fleet: response times have a median of 200 ms and a p99 of 640 ms", () => {
  const random = seeded(1);
  const { p50, p99 } = spread(Array.from({ length: 5_000 }, () => drawResponseMs(HEALTHY, random)));
  assertNear(p50, 200);
  assertNear(p99, 640);
});

Deno.test("fleet: requests queue for workers, and only work that was done counts as busy", () => {
  const pool = new WorkerPool(2);
  assert.deepEqual([0, 0, 10].map((now) => pool.enqueue(now, 100)), [100, 100, 190]);
  assert.deepEqual([50, 150, 900].map((now) => pool.busyMs(now)), [100, 250, 300]);
  assert.equal(pool.enqueue(900, 100), 100);
});

Deno.test("fleet: a host rejects, closes and hangs as described, and counts an abandoned request", async () => {
  const cases: [host: Partial<Host>, response: RegExp, timeouts: number][] = [
    [{ keepAliveMs: 1 }, /^HTTP\/1.1 200 (?!.*connection:)/s, 0],
    [{ keepAliveMs: 0, rejects: { share: 1, status: 422 } }, /^HTTP\/1.1 422 .*connection: close/s, 0],
    [{ state: "hanging" }, /^$/, 1],
  ];
  for (const [host, response, timeouts] of cases) {
    const arrivals: number[] = [], closed = Promise.withResolvers();
    const receiver = new Receiver({ ...HEALTHY, responseMs: 0, ...host }, seeded(1), (n) => arrivals.push(n));
    await using server = net.createServer((socket) =>
      receiver.accept(socket.on("close", closed.resolve), false)
    );
    await once(server.listen(0, "127.0.0.1"), "listening");
    const client = net.connect((server.address() as net.AddressInfo).port, "127.0.0.1"),
      received = text(client);
    using _client = { [Symbol.dispose]: () => void client.destroy() };
    client.write('POST /hook HTTP/1.1\r\ncontent-length: 8\r\n\r\n{"n":42}');
    await eventually("the event arrives", () => arrivals.includes(42));
    if (host.state === "hanging") client.end();
    assert.match(await within("the host closes", received), response);
    await within("the host's socket is closed", closed.promise);
    const counts = receiver.counts();
    assert.deepEqual([counts.requests, counts.badSignatures, counts.timeouts], [1, 1, timeouts]);
  }
});

Deno.test("fleet: a delay ends at the first attempt, a refused event stays late, and a 400 fails the run", async () => {
  const statuses: Record<string, number> = { "shop-0": 201, "shop-1": 503, "shop-2": 400 };
  await using server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => Response.json({}, { status: statuses[(await request.json()).tenant] }),
  );
  const arrivals: Arrival[] = [];
  using traffic = new Traffic({ port: server.addr.port, key: "key" }, { takeArrivals: async () => arrivals });
  const sent = await traffic.burst(2, (i) => i), { sentAtMs } = sent[0]!;
  arrivals.push([0, sentAtMs + 8], [0, sentAtMs + 30_000]);
  await traffic.settle(sent, 0);
  assert.deepEqual(sent.map(({ delayMs, refused }) => [delayMs, refused]), [[8, false], [Infinity, true]]);
  await assert.rejects(
    async () => traffic.settle(await traffic.offer(100, 0.01, () => 2), 0),
    /HTTP\/1.1 400/,
  );
});
