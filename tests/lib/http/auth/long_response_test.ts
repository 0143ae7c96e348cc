/** A token response is read whole, where a delivery's is cut at 4 KB and one second. */
import assert from "node:assert/strict";
import type { Socket } from "node:net";
import { test } from "node:test";
import { MAX_TOKEN_RESPONSE_BYTES } from "../../../../lib/http/auth/fetch_token.ts";
import { BODY_READ_MS } from "../../../../lib/http/dial_result.ts";
import { makeFetchDialer } from "../../../../lib/http/dialer_fetch.ts";
import type { Dialer } from "../../../../lib/runtime/ports.ts";
import { ManualTimers, receiver, request, testDialer } from "../support.ts";

const TRANSPORTS: Record<string, (timers: ManualTimers) => Dialer> = {
  socket: (timers) => testDialer({ timers }),
  fetch: (timers) => makeFetchDialer({ fetch: globalThis.fetch, timers, permits: () => true }),
};

const LINE = `${"x".repeat(99)}\n`, CHUNK = `64\r\n${LINE}\r\n`;

for (const [name, dialerWith] of Object.entries(TRANSPORTS)) {
  test(`${name} transport: a body that is needed is read to its end or its bound, also when it is late`, async () => {
    for (const [chunks, bytes] of [[500, 50_000], [1_000, MAX_TOKEN_RESPONSE_BYTES]] as const) {
      const timers = new ManualTimers(), dialer = dialerWith(timers), asked = Promise.withResolvers<Socket>();
      await using server = await receiver((socket) => {
        const head = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nConnection: close\r\n\r\n";
        socket.write(head + CHUNK, () => asked.resolve(socket));
      });
      await using other = await receiver((socket) =>
        socket.end("HTTP/1.1 204 X\r\nConnection: close\r\n\r\n")
      );
      const to = (port: number) => request(port, { url: new URL(`http://127.0.0.1:${port}/`) });
      const dialled = dialer.dial({ ...to(server.port), maxBodyBytes: MAX_TOKEN_RESPONSE_BYTES });
      const socket = await Promise.race([asked.promise, dialled.then(() => assert.fail("it did not wait"))]);
      await dialer.dial(to(other.port)); // a round trip, during which the head arrives
      timers.advance(2 * BODY_READ_MS);
      socket.end(`${CHUNK.repeat(chunks - 1)}0\r\n\r\n`);
      const result = await dialled;
      await dialer.close();
      assert.ok(result.kind === "response");
      assert.equal(new TextDecoder().decode(await result.body), LINE.repeat(chunks).slice(0, bytes));
    }
  });
}
