/** The HTTP server's deadlines for heads, bodies and idle connections, in real time. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { pause, turn, within } from "../../support/within.ts";
import { echoPath, get, HEAD, PATIENT, serve } from "../../lib/listen/server.ts";

/** Short enough to wait for. A request that is sent at once stays far below it, also on a busy machine. */
const DEADLINE_MS = 3_000;

test("connections: a head that is not sent to its end is answered 408, also when it drips", async () => {
  await using served = await serve(echoPath, { limits: { ...PATIENT, headMs: DEADLINE_MS } });
  const silent = await served.connect(), half = await served.connect("GET / HTTP/1.1\r\nHos");
  const second = await served.connect(get("/first"));
  await second.until(/<\/first>/);
  await second.send("GET /sec");
  const drips = await served.connect("GET / HTTP/1.1\r\nX: ");
  const dripping = (async () => {
    for (;;) {
      await drips.send("x");
      await pause(20);
      await turn(); // a response is read before the next write can fail and end the socket
    }
  })().catch(() => {}); // until the server hangs up
  for (const line of [silent, half, second, drips]) {
    assert.match(
      await line.ended(),
      /HTTP\/1.1 408/,
    );
  }
  await within("the client sees it", dripping);
});

test("connections: a body that drips is ended, and a connection without a request is not kept for ever", async () => {
  await using served = await serve(async (request) => new Response(await request.text()), {
    limits: { ...PATIENT, headMs: DEADLINE_MS, requestMs: DEADLINE_MS },
    idleMs: 300,
    failed: () => {}, // the body breaks off
  });
  const slow = await served.connect(`POST / HTTP/1.1\r\n${HEAD}Content-Length: 100\r\n\r\nx`);
  const idle = await served.connect(get("/"));
  assert.match(await slow.ended(), /HTTP\/1.1 408/);
  assert.match(await idle.ended(), /HTTP\/1.1 200/);
});
