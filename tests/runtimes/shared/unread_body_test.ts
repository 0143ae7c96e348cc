/** How long the server discards a body after it has responded. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { BODY_DEADLINE_MS } from "../../../lib/listen/limits.ts";
import { ManualTimers } from "../../lib/http/support.ts";
import { eventually, turn } from "../../support/within.ts";
import { echoPath, get, HEAD, PATIENT, serve } from "../../lib/listen/server.ts";

const INTERVALS = 5, LINGER_MS = BODY_DEADLINE_MS / INTERVALS, PIECE = "x".repeat(65_536), PIECES = 10;

/** Sends one piece of an unread body in each of so many intervals, and then calls `rest`. */
async function afterPieces(count, rest) {
  const time = new ManualTimers(), delays = [];
  const after = (ms, run) => (delays.push(ms), time.after(ms, run));
  await using served = await serve(echoPath, {
    limits: { ...PATIENT, lingerMs: LINGER_MS },
    timers: { after, cancel: (id) => time.cancel(id) },
    clock: () => time.now,
  });
  const line = await served.connect(
    `POST /large HTTP/1.1\r\n${HEAD}Content-Length: ${PIECES * PIECE.length}\r\n\r\n`,
  );
  await line.until(/<\/large>/);
  await eventually("the server waits for the body", () => delays.includes(LINGER_MS));
  for (let i = 0; i < count; i++) {
    delays.length = 0;
    await line.send(PIECE);
    // The server schedules its next round of reads after each piece.
    await eventually("the server reads the piece", () => delays.includes(0));
    await turn();
    time.advance(LINGER_MS);
  }
  await rest(line, time);
}

test("unread body: while it keeps arriving, the connection stays open for the next request", () =>
  afterPieces(INTERVALS - 1, async (line) => {
    await line.send(PIECE.repeat(PIECES - INTERVALS + 1) + get("/next"));
    await line.until(/<\/next>/);
  }));

test("unread body: the connection closes after an interval without a piece", () =>
  afterPieces(1, async (line, time) => {
    time.advance(LINGER_MS);
    assert.match(await line.ended(), /<\/large>$/);
  }));

test("unread body: the connection closes at the deadline, although pieces still arrive", () =>
  afterPieces(INTERVALS, async (line) => assert.match(await line.ended(), /<\/large>$/)));
