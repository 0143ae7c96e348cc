/** The `Sockets` port behaves the same on every runtime. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { randomBytes } from "node:crypto";
import { test } from "node:test";
import { reservePort } from "../../support/free_port.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { eventually, turn, within } from "../../support/within.ts";
import { listen } from "./fake_server.ts";

const { sockets } = postgresPorts;
/** More than the system buffers for a connection. */
const FLOOD_BYTES = 64 * 1024 * 1024;

test("sockets: bytes arrive in order through a small buffer, and the end follows the last of them", async () => {
  const sent = randomBytes(200_000);
  using server = await listen((peer) => peer.write(sent));
  const socket = await sockets.connectTcp("127.0.0.1", server.port), parts: Buffer[] = [];
  const into = new Uint8Array(999);
  for (let length; (length = await within("a read", socket.read(into))) !== null;) {
    parts.push(Buffer.from(into.subarray(0, length)));
  }
  socket.close();
  assert.ok(Buffer.concat(parts).equals(sent));
});

test("sockets: what nobody reads stays with the sender", async () => {
  let isSent = false;
  using server = await listen(async (peer) => {
    await peer.write(Buffer.alloc(FLOOD_BYTES));
    isSent = true;
  });
  const socket = await sockets.connectTcp("127.0.0.1", server.port), into = new Uint8Array(65_536);
  let received = (await within("a read", socket.read(into)))!;
  for (let i = 0; i < 2_000; i++) await turn(); // enough for a socket without backpressure to take it all
  assert.equal(isSent, false);
  while (received < FLOOD_BYTES) received += (await within("a read", socket.read(into)))!;
  await eventually("all is sent", () => isSent);
  socket.close();
});

test("sockets: close fails a read that waits", async () => {
  using server = await listen((peer) => peer.gone());
  const socket = await sockets.connectTcp("127.0.0.1", server.port);
  const failed = assert.rejects(socket.read(new Uint8Array(1)));
  socket.close();
  await within("the read fails", failed);
});

test("sockets: a closed port has the system's code", async () => {
  await assert.rejects(sockets.connectTcp("127.0.0.1", await reservePort()), { code: "ECONNREFUSED" });
});

test("sockets: a signal aborts the attempt to connect, and not a connected socket", async () => {
  using server = await listen(async (peer) => peer.write((await peer.read())!));
  const control = new AbortController();
  const socket = await sockets.connectTcp("127.0.0.1", server.port, control.signal);
  control.abort();
  await socket.write(Uint8Array.of(7));
  assert.equal(await within("the echo", socket.read(new Uint8Array(9))), 1);
  socket.close();
  await assert.rejects(sockets.connectTcp("127.0.0.1", server.port, control.signal), { name: "AbortError" });
});
