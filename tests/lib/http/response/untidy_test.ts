/** Responses as real receivers send them, over real sockets: the status counts, and only a strict one keeps its connection. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import type { Socket } from "node:net";
import { test } from "node:test";
import { ManualTimers, OK, receiver, request, testDialer } from "../support.ts";
import { type Sample, STRICT, UNTIDY } from "./samples.ts";

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString("latin1");

/** Each sample is followed by a request that gets a 204. No clock moves, so no deadline ends a response. */
async function check(samples: Sample[], status: number, reused: boolean, inspect = true): Promise<void> {
  let respond = (_socket: Socket): unknown => null;
  await using rx = await receiver((socket) => void respond(socket));
  await using dialer = testDialer({ timers: new ManualTimers() });
  for (const [reason, response, body = "ok", closes] of samples) {
    const bytes = Buffer.from(response.replace("STATUS", String(status)), "latin1"),
      before = rx.requests.length;
    respond = (socket) => closes ? socket.end(bytes) : socket.write(bytes);
    const result = await dialer.dial(request(rx.port, { inspect }));
    assert(result.kind === "response", `${reason}: ${JSON.stringify(result)}`);
    assert.deepEqual(
      [result.status, result.retryAfter, text(await result.body)],
      [status, status === 429 ? "7" : null, body],
      reason,
    );
    respond = (socket) => socket.write(OK);
    const next = await dialer.dial(request(rx.port));
    assert.equal(next.kind === "response" && next.status, 204, reason);
    const [first, second, ...more] = rx.requests.slice(before);
    assert.deepEqual([first!.connection === second!.connection, more], [reused, []], reason);
  }
}

for (const status of [200, 429]) {
  test(`a strict ${status} keeps its connection`, () => check(STRICT, status, true));
  test(`an untidy ${status} keeps its status, Retry-After and body, and loses its connection`, () =>
    check(UNTIDY, status, false));
}

test("a strict 200 keeps its connection also when nobody reads its body", () =>
  check(STRICT, 200, true, false));

test("an untidy 200 loses its connection also when nobody reads its body", () =>
  check(UNTIDY.filter(([reason]) => reason.includes("second response")), 200, false, false));

test("a 204 or 304 that announces or sends a body loses its connection", async () => {
  const samples: Sample[] = [
    ["a length without a body", "HTTP/1.1 STATUS X\r\nContent-Length: 2\r\n\r\n", ""],
    ["a body", "HTTP/1.1 STATUS X\r\nContent-Length: 2\r\n\r\nok", ""],
    ["a body without a length", "HTTP/1.1 STATUS X\r\n\r\nok", ""],
    ["chunks", "HTTP/1.1 STATUS X\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", ""],
  ];
  for (const status of [204, 304]) await check(samples, status, false);
});

test("the headers of an untidy response are kept unfolded, without cookies and interim headers", async () => {
  await using rx = await receiver((socket) =>
    socket.write(
      "HTTP/1.1 103 E\nLink: a\n\nHTTP/1.1 302 Found\nLocation : /next\nSet-Cookie: a=1;\n secret\n" +
        "X-Note: one\n\ttwo\nno colon\nContent-Length: 0\n\n",
    )
  );
  await using dialer = testDialer();
  const result = await dialer.dial(request(rx.port));
  assert.deepEqual(result.kind === "response" && result.headers, {
    location: "/next",
    "x-note": "one two",
    "content-length": "0",
  });
});

test("a line that the connection's end cuts short is no status line and no header", async () => {
  let response = "";
  await using rx = await receiver((socket) => socket.end(response));
  await using dialer = testDialer();
  for (
    const [bytes, expected] of [
      ["HTTP/1.1 200", "malformed_response"],
      ["HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 O", "malformed_response"],
      ["HTTP/1.1 200 OK\r\nContent-Le", "200 null"],
      ["HTTP/1.1 429 Wait\r\nRetry-After: 12", "429 null"],
    ] as const
  ) {
    response = bytes;
    const result = await dialer.dial(request(rx.port));
    assert.equal(
      result.kind === "response" ? `${result.status} ${result.retryAfter}` : result.cause,
      expected,
    );
  }
});

test("bytes that arrive between two requests close the connection, and are no response", async () => {
  for (const stray of ["HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n", "HTTP/1.1 200 OK\n\n", "\r\n"]) {
    const sockets: Socket[] = [];
    await using rx = await receiver((socket) => {
      sockets.push(socket);
      socket.write("HTTP/1.1 500 No\r\nContent-Length: 0\r\n\r\n");
    });
    await using dialer = testDialer({ timers: new ManualTimers() });
    await dialer.dial(request(rx.port));
    sockets[0]!.write(stray);
    await rx.closed(1);
    const result = await dialer.dial(request(rx.port));
    assert.equal(result.kind === "response" && result.status, 500);
    assert.deepEqual(rx.requests.map(({ connection }) => connection), [1, 2]);
  }
});

test("a response that comes before the request was read counts, and the request is still sent", async () => {
  await using rx = await receiver(() => {}, {
    onConnection: (socket) => socket.write("HTTP/1.1 202 Accepted\nContent-Length: 0\n\n"),
  });
  await using dialer = testDialer();
  const result = await dialer.dial(request(rx.port));
  assert.equal(result.kind === "response" && result.status, 202);
  await rx.arrived(1);
});
