/** How long the dialer keeps connections, how many, and what a connection costs that a NAT has forgotten. */
import assert from "node:assert/strict";
import type { Socket } from "node:net";
import { test } from "node:test";
import { dialOutcome } from "../../../lib/http/guard/dial_outcome.ts";
import { KEEP_ALIVE_MS } from "../../../lib/http/response/strict_head.ts";
import { DEADLINE_MS, MINUTE_MS } from "../../../lib/limits.ts";
import type { DialRequest } from "../../../lib/runtime/ports.ts";
import {
  LOSS_REMEMBERED_MS,
  TRUSTED_IDLE_MS,
  YIELD_AFTER_MS,
} from "../../../runtimes/shared/dialer/address_pool.ts";
import { ConnectQueue, type HostState } from "../../../runtimes/shared/dialer/connect_queue.ts";
import type { SocketLimits } from "../../../runtimes/shared/dialer/socket_budget.ts";
import { within } from "../../support/within.ts";
import { ManualTimers, OK, receiver, request, testDialer } from "./support.ts";

const STALE = { kind: "failed", error: "timeout", cause: "stale_connection", httpStatus: null };
const BACKLOG = { kind: "ours", reason: "connect_backlog" };
const TIMEOUT = { kind: "failed", error: "timeout", httpStatus: null };

/** A dialer on a manual clock, and a receiver that responds unless `next` holds something else to do. */
async function setUp(socketLimits?: SocketLimits, response: string = OK) {
  const timers = new ManualTimers(), next: ((socket: Socket) => unknown)[] = [];
  const rx = await receiver((socket) => next.length > 0 ? next.shift()!(socket) : socket.write(response));
  const dialer = testDialer({ timers, socketLimits });
  async function send(host: string = "hooks", more: Partial<DialRequest> = {}) {
    const url = new URL(`http://${host}.example.com:${rx.port}/`);
    return dialOutcome(await dialer.dial(request(rx.port, { url, ...more })), url, () => 0).outcome;
  }
  return {
    timers,
    next,
    rx,
    send,
    staySilent: () => next.push(() => timers.advance(DEADLINE_MS)),
    /** For each idle time in turn, the connection that carries the request after it. */
    async connectionsAfter(...idleTimes: number[]): Promise<number[]> {
      for (const ms of idleTimes) {
        timers.advance(ms);
        assert.equal((await send()).kind, "succeeded");
      }
      return rx.requests.slice(-idleTimes.length).map(({ connection }) => connection);
    },
    [Symbol.asyncDispose]: () => dialer.close().then(rx[Symbol.asyncDispose]),
  };
}

test("an idle connection is kept for as long as its host allows, announced or not", async () => {
  await using unannounced = await setUp();
  assert.deepEqual(await unannounced.connectionsAfter(0, 10 * MINUTE_MS, KEEP_ALIVE_MS), [1, 1, 2]);
  await using announced = await setUp(undefined, "HTTP/1.1 204 OK\r\nKeep-Alive: timeout=75\r\n\r\n");
  assert.deepEqual(await announced.connectionsAfter(0, 72_000, 73_000), [1, 1, 2]);
});

test("D4: a request that a NAT resets is repeated on a new connection", async () => {
  await using t = await setUp();
  await t.send();
  t.next.push((socket) => socket.resetAndDestroy());
  assert.deepEqual(await t.connectionsAfter(MINUTE_MS), [2]);
});

test("D4: silence after an idle time is a stale connection, and the host's connections are kept half as long", async () => {
  await using t = await setUp();
  await Promise.all([t.send(), t.send()]);
  t.timers.advance(MINUTE_MS);
  t.staySilent();
  assert.deepEqual(await t.send(), STALE);
  assert.deepEqual(await t.connectionsAfter(0, 29_000, 30_000), [3, 3, 4]);
  assert.deepEqual(await t.connectionsAfter(LOSS_REMEMBERED_MS / 2, LOSS_REMEMBERED_MS / 2, MINUTE_MS), [
    5,
    6,
    6,
  ]);
});

test("a receiver that hangs is charged on a new or recently used connection", async () => {
  await using t = await setUp();
  t.staySilent();
  assert.deepEqual(await t.send(), TIMEOUT);
  await t.send();
  t.timers.advance(TRUSTED_IDLE_MS);
  t.staySilent();
  assert.deepEqual(await t.send(), TIMEOUT);
  await t.send();
  t.timers.advance(MINUTE_MS);
  t.next.push((socket) => socket.resetAndDestroy());
  t.staySilent();
  assert.deepEqual(await t.send(), TIMEOUT);
});

test("a slow receiver has its whole timeout on a connection that was idle, and gets no duplicate", async () => {
  await using t = await setUp();
  await t.send();
  t.next.push((socket) => (t.timers.advance(DEADLINE_MS - 1), socket.write(OK)));
  assert.deepEqual(await t.connectionsAfter(MINUTE_MS), [1]);
  assert.equal(t.rx.requests.length, 2);
});

test("a request that needs a live connection does not take one that was idle for long", async () => {
  await using t = await setUp();
  await t.send();
  t.timers.advance(MINUTE_MS);
  t.staySilent();
  assert.deepEqual(await t.send("hooks", { needsLiveConnection: true }), TIMEOUT);
});

test("an idle connection gives up the receiver's only worker to a new one that waits for it", async () => {
  await using t = await setUp();
  const sockets: Socket[] = [], hold = (socket: Socket) => sockets.push(socket);
  t.next.push(hold, hold);
  const both = [t.send(), t.send()];
  await t.rx.arrived(2);
  sockets[0]!.once("close", () => sockets[1]!.write(OK)).write(OK);
  await Promise.race(both);
  t.timers.advance(YIELD_AFTER_MS);
  assert.deepEqual((await Promise.all(both)).map(({ kind }) => kind), ["succeeded", "succeeded"]);
});

test("at the bound on sockets, the connection that has been idle longest makes room", async () => {
  await using t = await setUp({ outbound: 2, attempts: 2 });
  for (const host of "abacab") await t.send(host);
  assert.deepEqual(t.rx.requests.map(({ connection }) => connection), [1, 2, 1, 3, 1, 4]);
  await t.rx.closed(2);
});

test("D4, V1: hedged connections leave each attempt a socket, and a refusal is not charged", async () => {
  await using t = await setUp({ outbound: 2, attempts: 1 });
  for (const round of [1, 2]) {
    t.next.push(() => {}, () => {});
    const all = [t.send("a", { isHedge: true }), t.send("b", { isHedge: true }), t.send("c"), t.send("d")];
    await t.rx.arrived(2 * round);
    t.timers.advance(DEADLINE_MS);
    assert.deepEqual(await Promise.all(all), [TIMEOUT, BACKLOG, TIMEOUT, BACKLOG]);
  }
});

test("D4: a request whose deadline passes before its turn to connect is neither charged nor dialled", async () => {
  await using t = await setUp();
  const late = t.send();
  t.timers.advance(DEADLINE_MS);
  assert.deepEqual(await late, BACKLOG);
  assert.deepEqual(await t.connectionsAfter(0), [1]);
});

for (
  const [state, before, after] of [
    ["responding", "unknown", "unknown"],
    ["unknown", "unknown", "failing"],
    ["responding", "responding", "failing"],
  ] as const
) {
  test(`F1: a host (${state}) connects in the next round, between 1,000 ${before} and 1,000 ${after} hosts`, async () => {
    const perRound = 24, queue = new ConnectQueue(new ManualTimers(), perRound), order: string[] = [];
    const pass = (host: string, state: HostState) => queue.pass(host, state).then(() => order.push(host));
    const crowd = (name: string, state: HostState) =>
      Array.from({ length: 1_000 }, (_, i) => pass(name + i, state));
    const all = Promise.all([...crowd("before", before), pass("healthy", state), ...crowd("after", after)]);
    await Promise.resolve();
    assert.equal(order.length, perRound);
    await within("every host has its turn", all);
    assert(order.indexOf("healthy") < 2 * perRound);
  });
}
