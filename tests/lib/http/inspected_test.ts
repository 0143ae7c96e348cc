/** What a dialer tells of an answer beside its status: some headers, and how long each step took. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { KEPT_HEADER_CHARS, KEPT_HEADERS } from "../../../lib/http/dial_result.ts";
import { makeFetchDialer } from "../../../lib/http/dialer_fetch.ts";
import { type DialResult, realTimers } from "../../../lib/runtime/ports.ts";
import { cert, receiver, reply, request, testDialer } from "./support.ts";

const TLS = { key: cert("cert_key"), cert: cert("cert") };
const headersOf = (result: DialResult) => result.kind === "response" ? result.headers : undefined;
const answer = (status: number, ...headers: string[]) =>
  reply([`HTTP/1.1 ${status} X`, ...headers, "Content-Length: 0", "", ""].join("\r\n"));

test("a failure tells its steps: a connection that is used again has no connect and no TLS", async () => {
  await using rx = await receiver(answer(500), { tls: TLS });
  await using dialer = testDialer({ ca: cert("ca") });
  const numbers = async () => {
    const { steps } = await dialer.dial(request(rx.port, { scheme: "https" }));
    return [steps!.connect_ms, steps!.tls_ms, steps!.first_byte_ms].map((ms) => typeof ms === "number");
  };
  assert.deepEqual(await numbers(), [true, true, true]);
  assert.deepEqual(await numbers(), [false, false, true]);
  assert.equal(rx.connections(), 1);
});

test("a failure tells how far it came", async () => {
  await using rx = await receiver((socket) => socket.destroy());
  await using dialer = testDialer();
  const { steps } = await dialer.dial(request(rx.port));
  assert.equal(typeof steps!.connect_ms, "number");
  assert.deepEqual([steps!.tls_ms, steps!.first_byte_ms], [null, null]);
});

test("a 2xx tells headers and steps only when it is asked for them", async () => {
  await using rx = await receiver(answer(200, "X-A: 1"));
  await using dialer = testDialer();
  const plain = await dialer.dial(request(rx.port));
  assert.deepEqual([headersOf(plain), plain.steps], [undefined, undefined]);
  const asked = await dialer.dial(request(rx.port, { inspect: true }));
  assert.deepEqual(headersOf(asked), { "x-a": "1", "content-length": "0" });
  assert.equal(typeof asked.steps!.first_byte_ms, "number");
});

test("headers are kept without cookies, and few of them, and short", async () => {
  const many = Array.from({ length: 25 }, (_, i) => `X-${i}: ${"v".repeat(300)}`);
  await using rx = await receiver(answer(500, "Set-Cookie: session=secret", "__proto__: a\tb", ...many));
  await using dialer = testDialer();
  await using fetching = fetchDialer();
  for (const dial of [dialer.dial, fetching.dial]) {
    const headers = headersOf(
      await dial({ ...request(rx.port), url: new URL(`http://127.0.0.1:${rx.port}/`) }),
    )!;
    assert.equal(Object.keys(headers).length, KEPT_HEADERS);
    assert.equal(headers["set-cookie"], undefined);
    assert.ok(Object.values(headers).every((value) => value.length <= KEPT_HEADER_CHARS));
    assert.equal(Object.getOwnPropertyDescriptor(headers, "__proto__")?.value, "a b");
  }
});

function fetchDialer() {
  const dialer = makeFetchDialer({ fetch, timers: realTimers, permits: () => true });
  return { ...dialer, [Symbol.asyncDispose]: () => dialer.close() };
}
