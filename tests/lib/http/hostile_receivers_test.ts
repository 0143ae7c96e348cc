/**
 * L1: receivers that answer without end. No clock moves in these tests, so no deadline helps: what a receiver sends ends
 * its own connection.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import type net from "node:net";
import { BODY_READ_MS, MAX_ANSWER_READS, MAX_DRAINING_PER_ADDRESS } from "../../../lib/http/dial_result.ts";
import { turn } from "../../support/within.ts";
import { ManualTimers, OK, receiver, reply, request, SEVERAL_LOOPBACKS, testDialer } from "./support.ts";

const CHUNKED = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
const FLOOD_BYTES = 65_536;

/** Writes `head`, and then `more` again and again, as fast as it is taken. */
const endless = (head: string, more: string) => (socket: net.Socket) => {
  const block = more.repeat(Math.ceil(FLOOD_BYTES / more.length));
  const go = () => {
    while (!socket.destroyed && socket.write(block));
  };
  socket.on("drain", go);
  socket.write(head);
  go();
};

/** Packets that were dripped. */
let dripped = 0;

/** Writes `head`, and then `more` again and again, each in a packet of its own. */
const drip = (head: string, more: string) => (socket: net.Socket) => {
  socket.setNoDelay(true);
  socket.write(head);
  const next = () => void (socket.destroyed || socket.write(more, () => (dripped++, setTimeout(next, 0))));
  next();
};

type Answering = Parameters<typeof receiver>[0];
const ATTACKS: [reason: string, answer: Answering, result: number | "connect"][] = [
  ["interim answers", endless("", "HTTP/1.1 103 Early Hints\r\n\r\n"), "connect"],
  ["interim answers that drip", drip("", "HTTP/1.1 102 Processing\r\n\r\n"), "connect"],
  ["large interim answers", endless("", `HTTP/1.1 103 E\r\nLink: ${"x".repeat(9_000)}\r\n\r\n`), "connect"],
  ["100 Continue, which nobody asked for", endless("", "HTTP/1.1 100 Continue\r\n\r\n"), "connect"],
  ["the text beside a status", endless("HTTP/1.1 200 ", "very "), "connect"],
  ["headers", endless("HTTP/1.1 200 OK\r\n", "a:\r\n"), "connect"],
  ["a head that drips", drip("HTTP/1.1 200 OK\r\n", "a"), "connect"],
  ["line breaks before the answer", endless("", "\r\n"), "connect"],
  ["words that are no HTTP", endless("", "hello "), "connect"],
  ["chunks of one byte", endless(CHUNKED, "1\r\na\r\n"), 200],
  ["chunks that drip", drip(CHUNKED, "1\r\na\r\n"), 200],
  ["an extension of a chunk", endless(`${CHUNKED}1;`, "x"), 200],
  ["trailers", endless(`${CHUNKED}0\r\n`, "a: b\r\n"), 200],
  ["a body", endless("HTTP/1.1 200 OK\r\n\r\n", "x"), 200],
  ["a body of a refusal", endless("HTTP/1.1 400 No\r\n\r\n", "x"), 400],
  ["answers behind the answer", endless("", OK), 204],
  ["line breaks behind the answer", endless(OK, "\r\n"), 204],
];

for (const [reason, answer, expected] of ATTACKS) {
  test(`L1: a receiver loses its connection over an endless answer: ${reason}`, async () => {
    await using rx = await receiver(answer);
    await using dialer = testDialer({ timers: new ManualTimers() });
    const before = dripped, result = await dialer.dial(request(rx.port));
    assert.equal(result.kind === "response" ? result.status : result.error, expected);
    await rx.closed(1);
    assert.equal(rx.requests.length, 1);
    assert.ok(dripped - before < 640, `${dripped - before} packets`);
  });
}

test("L1: an answer may come in some pieces and with many lines, and keeps its connection", async () => {
  const body = "{}\n".repeat(300);
  const parts = [`HTTP/1.1 400 No\r\nContent-Length: ${body.length}\r\n`, "Server: a\r\n", "\r\n", body];
  assert(parts.length < MAX_ANSWER_READS);
  await using rx = await receiver((socket) => {
    socket.setNoDelay(true);
    const next = (at: number) =>
      void (at < parts.length && socket.write(parts[at]!, () => setTimeout(next, 0, at + 1)));
    next(0);
  });
  await using dialer = testDialer();
  for (let i = 0; i < 3; i++) {
    const result = await dialer.dial(request(rx.port));
    assert(result.kind === "response");
    assert.equal(new TextDecoder().decode(await result.body), body);
  }
  assert.equal(rx.connections(), 1);
});

test("F1: a 2xx is settled by its status line, and its connection is kept if the body ends in time", async () => {
  const rest: (() => void)[] = [];
  await using rx = await receiver((socket) => {
    socket.write("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nfi");
    rest.push(() => void socket.write("ne"));
  });
  const timers = new ManualTimers();
  await using dialer = testDialer({ timers });
  const first = await dialer.dial(request(rx.port));
  assert(first.kind === "response" && first.body instanceof Promise);
  rest[0]!();
  assert.equal(new TextDecoder().decode(await first.body), "fine");
  const second = await dialer.dial(request(rx.port));
  assert.equal(rx.connections(), 1);
  assert(second.kind === "response" && second.body instanceof Promise);
  timers.advance(BODY_READ_MS);
  assert.equal(new TextDecoder().decode(await second.body), "fi");
  await rx.closed(1);
});

for (const [what, status] of [["another answer than a 2xx", 400], ["a 2xx that is stored", 200]]) {
  test(`F1: ${what} waits for its text, a second at most`, async () => {
    await using rx = await receiver(
      reply(`HTTP/1.1 ${status} No\r\nContent-Length: 99\r\n\r\nwrong signature`),
    );
    const timers = new ManualTimers();
    await using dialer = testDialer({ timers });
    const dialled = dialer.dial(request(rx.port, { keepsSuccess: status === 200 }));
    await rx.arrived(1);
    await using other = await receiver(reply(OK));
    for (let i = 0; i < 5; i++) await dialer.dial(request(other.port)); // by then the answer has been read
    timers.advance(BODY_READ_MS);
    const result = await dialled;
    assert(result.kind === "response" && result.body instanceof Uint8Array);
    assert.equal(new TextDecoder().decode(result.body), "wrong signature");
    await rx.closed(1);
  });
}

test(
  "F1: however many bodies an address never ends, another address finds room",
  SEVERAL_LOOPBACKS,
  async () => {
    const unfinished = reply("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n");
    await using rx = await receiver(unfinished, { alsoOn: "127.0.0.2" });
    await using dialer = testDialer({ timers: new ManualTimers() });
    const beyond = 10;
    for (let i = 0; i < MAX_DRAINING_PER_ADDRESS + beyond; i++) await dialer.dial(request(rx.port));
    await rx.closed(beyond);
    const result = await dialer.dial(request(rx.port, { address: "127.0.0.2" }));
    assert(result.kind === "response" && result.body instanceof Promise);
  },
);

test("F1: few connections are opened at once, and receivers take turns, also at one address", async () => {
  await using many = await receiver(reply(OK));
  await using one = await receiver(reply(OK));
  await using dialer = testDialer();
  const order: number[] = [];
  const dial = (port: number) => dialer.dial(request(port)).then(() => order.push(port));
  await Promise.all([...Array(300).fill(many.port), one.port].map(dial));
  assert.ok(order.indexOf(one.port) < 100, `${order.indexOf(one.port)} came before it`);
});

test("F1: a stop waits for no body", async () => {
  await using rx = await receiver(reply("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf"));
  const dialer = testDialer({ timers: new ManualTimers() });
  const result = await dialer.dial(request(rx.port));
  assert(result.kind === "response");
  await dialer.close();
  assert.equal(new TextDecoder().decode(await result.body), "half");
  await rx.closed(1);
});

test("D4: a body over the limit, and the end of its connection with it, leave nothing that throws later", async () => {
  for (const [status, length] of [[200, 4_097], [200, 5_000], [200, 20_000], [500, 4_097], [500, 5_000]]) {
    const head = `HTTP/1.1 ${status} X\r\nconnection: close\r\n\r\n`;
    await using rx = await receiver((socket) => void socket.end(head + "x".repeat(length!)));
    await using dialer = testDialer({ timers: new ManualTimers() });
    const result = await dialer.dial(request(rx.port));
    assert.equal(result.kind === "response" && result.status, status);
    await rx.closed(1);
    await turn();
  }
});
