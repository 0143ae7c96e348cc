/** What the dialer writes to a connection, and for how long it keeps one. */
import assert from "node:assert/strict";
import type { Socket } from "node:net";
import { test } from "node:test";
import { isOurCode } from "../../../../lib/http/outcome.ts";
import { ManualTimers, OK, receiver, reply, request, testDialer } from "../support.ts";

test("D4: a header that could split the request is our fault, and nothing is dialled", async () => {
  await using rx = await receiver(reply(OK));
  await using dialer = testDialer();
  for (
    const [name, value] of [
      ["x-a", "1\r\nx-b: 2"],
      ["x-a", "1\n"],
      ["x-a", "\u010a"], // its low byte is a line feed
      ["x-a: 1\r\nx-b", "2"],
      ["", "1"],
      ["Host", "other.example.com"],
      ["content-length", "0"],
      ["transfer-encoding", "chunked"],
    ] as const
  ) {
    const result = await dialer.dial(request(rx.port, { headers: { [name]: value } }));
    assert(result.kind === "failed" && isOurCode(result.detail), name);
  }
  assert.equal(rx.connections(), 0);
});

test("small and large bodies arrive whole on one connection, behind headers in Latin-1", async () => {
  await using rx = await receiver(reply(OK));
  await using dialer = testDialer();
  const bodies = [0, 1_000, 3_900, 4_000, 100_000].map((length) => "abcdefg".repeat(length).slice(0, length));
  for (const body of bodies) {
    await dialer.dial(request(rx.port, { headers: { "x-name": "é" }, body: new TextEncoder().encode(body) }));
  }
  assert.deepEqual(rx.requests.map(({ body }) => body), bodies);
  for (const { head } of rx.requests) assert.match(head, /\r\nx-name: é\r\n/);
  assert.equal(rx.connections(), 1);
});

for (
  const [head, connections] of [
    ["HTTP/1.0 204 OK", 2],
    ["HTTP/1.0 204 OK\r\nConnection: Keep-Alive", 1],
    ["HTTP/1.1 204 OK\r\nConnection: Upgrade, close", 2],
    ["HTTP/1.1 204 OK\r\nConnection: close\r\nConnection: keep-alive", 2],
    ["HTTP/1.1 204 OK\r\nKeep-Alive: timeout=2, max=100", 2],
    ["HTTP/1.1 204 OK\r\nKeep-Alive: timeout=60", 1],
  ] as const
) {
  test(`two requests take ${connections} connections after ${JSON.stringify(head)}`, async () => {
    await using rx = await receiver(reply(`${head}\r\n\r\n`));
    await using dialer = testDialer();
    for (let i = 0; i < 2; i++) assert.equal((await dialer.dial(request(rx.port))).kind, "response");
    assert.equal(rx.connections(), connections);
  });
}

test("an idle connection is closed before its receiver would, counted from its last response", async () => {
  await using rx = await receiver(reply("HTTP/1.1 204 OK\r\nKeep-Alive: timeout=5\r\n\r\n"));
  const timers = new ManualTimers();
  await using dialer = testDialer({ timers });
  for (const idleMs of [2_999, 2_999, 3_000, 0]) {
    assert.equal((await dialer.dial(request(rx.port))).kind, "response");
    timers.advance(idleMs);
  }
  await rx.closed(1);
  assert.deepEqual(rx.requests.map(({ connection }) => connection), [1, 1, 1, 2]);
});

test("bytes on an idle connection are not taken for the next response", async () => {
  const sockets: Socket[] = [];
  await using rx = await receiver(reply(OK), { onConnection: (socket) => sockets.push(socket) });
  await using dialer = testDialer();
  await dialer.dial(request(rx.port));
  sockets[0]!.write("HTTP/1.1 408 Request Timeout\r\nContent-Length: 0\r\n\r\n");
  await rx.closed(1);
  const result = await dialer.dial(request(rx.port));
  assert.equal(result.kind === "response" && result.status, 204);
});

test("L1: requests do not pile up on a connection whose receiver responds without reading", async () => {
  const sockets: Socket[] = [];
  await using rx = await receiver(() => {}, {
    onConnection: (socket) => {
      sockets.push(socket.pause());
      socket.write(OK);
    },
  });
  await using dialer = testDialer({ timers: new ManualTimers() });
  const body = new Uint8Array(32 * 1024 * 1024); // more than the kernel buffers
  const respondAgain = (): boolean => {
    sockets[0]!.write(OK);
    return true;
  };
  await dialer.dial(request(rx.port, { body }));
  await dialer.dial(request(rx.port, { body, mayWrite: respondAgain }));
  assert.equal(rx.connections(), 1, "one early response is legitimate: its body may still be read");
  await dialer.dial(request(rx.port, { body, mayWrite: respondAgain }));
  assert.equal(rx.connections(), 2);
});
