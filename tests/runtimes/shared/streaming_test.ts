/** Streamed responses: sent while they are produced, stopped with their client, and never ended cleanly after a failure. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { STREAMED } from "../../../lib/listen/listen.ts";
import { within } from "../../support/within.ts";
import { get, serve } from "../../lib/listen/server.ts";

const utf8 = new TextEncoder();
const streamOf = (source: UnderlyingDefaultSource<Uint8Array>) => () =>
  Promise.resolve(new Response(new ReadableStream(source, { highWaterMark: 0 }), { headers: STREAMED }));

test("a stream's pieces arrive before its end, and a failure leaves out the last chunk", async () => {
  for (const fails of [false, true]) {
    const arrived = Promise.withResolvers<void>();
    await using served = await serve(streamOf({
      start: (controller) => controller.enqueue(utf8.encode("first")),
      pull: (controller) =>
        arrived.promise.then(() => fails ? controller.error(new Error()) : controller.close()),
    }));
    const line = await served.connect(get("/", "Connection: close\r\n"));
    await line.until(/first/);
    arrived.resolve();
    assert.equal((await line.ended()).endsWith("first\r\n0\r\n\r\n"), !fails);
  }
});

test("a stream is cancelled when its client goes away", async () => {
  const cancelled = Promise.withResolvers<void>(), piece = utf8.encode("x".repeat(65_536));
  await using served = await serve(streamOf({
    pull: (controller) => controller.enqueue(piece),
    cancel: () => cancelled.resolve(),
  }));
  const line = await served.connect(get("/"));
  await line.until(/xxx/);
  line.close();
  await within("the stream is cancelled", cancelled.promise);
});
