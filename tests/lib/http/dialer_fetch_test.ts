/** The transport over `fetch`, for platforms that refuse raw sockets: the same results as the dialer's. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { BODY_READ_MS, MAX_RESPONSE_BYTES } from "../../../lib/http/dial_result.ts";
import { makeFetchDialer } from "../../../lib/http/dialer_fetch.ts";
import { DEADLINE_MS } from "../../../lib/limits.ts";
import { reservePort } from "../../support/free_port.ts";
import { cert, ManualTimers, receiver, request } from "./support.ts";

/** `fetch` cannot be pinned, so the URL names the address itself here. */
const here = (port: number, scheme = "http") =>
  request(port, { url: new URL(`${scheme}://127.0.0.1:${port}/hook`) });

function fetchDialer(permits = () => true) {
  const timers = new ManualTimers();
  return { timers, dialer: makeFetchDialer({ fetch: globalThis.fetch, timers, permits }) };
}

test("fetch transport: a redirect is an answer, never followed; Retry-After is passed on", async () => {
  await using rx = await receiver((socket) =>
    socket.end("HTTP/1.1 302 Found\r\nLocation: /next\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
  );
  const { dialer, timers } = fetchDialer();
  const result = await dialer.dial(here(rx.port));
  assert.equal(result.kind === "response" && result.status, 302);
  assert.equal(rx.requests.length, 1);
  assert.equal(timers.pending, 0);
});

test("fetch transport: 4 KB of the body are kept", async () => {
  await using rx = await receiver((socket) => {
    socket.write(
      "HTTP/1.1 503 Busy\r\nRetry-After: 7\r\nContent-Length: 100000\r\nConnection: close\r\n\r\n",
    );
    socket.write("z".repeat(100_000));
  });
  const { dialer } = fetchDialer();
  const result = await dialer.dial(here(rx.port));
  assert(result.kind === "response");
  assert.equal(result.retryAfter, "7");
  assert.equal((await result.body).length, MAX_RESPONSE_BYTES);
});

test("fetch transport: a 2xx is settled by its status line, and a body that does not end costs its connection", async () => {
  await using rx = await receiver((socket) =>
    socket.write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf")
  );
  const { dialer, timers } = fetchDialer();
  const result = await dialer.dial(here(rx.port));
  assert(result.kind === "response" && result.body instanceof Promise);
  assert.match(rx.requests[0]!.head, /\r\naccept-encoding: identity(\r\n|$)/);
  timers.advance(BODY_READ_MS);
  assert.match(new TextDecoder().decode(await result.body), /^(half)?$/);
  await rx.closed(1);
  assert.equal(timers.pending, 0);
});

test("fetch transport: deadline, refused connection, bad certificate and shutdown have the same codes", async () => {
  await using silent = await receiver(() => {});
  const { dialer, timers } = fetchDialer();
  const hung = dialer.dial(here(silent.port));
  await silent.arrived(1);
  timers.advance(DEADLINE_MS);
  assert.deepEqual(await hung, { kind: "failed", error: "timeout", detail: "deadline" });

  const refused = await dialer.dial(here(await reservePort()));
  assert.equal(refused.kind === "failed" && refused.error, "connect");

  await using secure = await receiver(() => {}, { tls: { key: cert("self_key"), cert: cert("self") } });
  const untrusted = await dialer.dial(here(secure.port, "https"));
  assert.equal(untrusted.kind === "failed" && untrusted.error, "tls");

  const open = dialer.dial(here(silent.port));
  await silent.arrived(2);
  await dialer.close();
  assert.deepEqual(await open, { kind: "failed", error: "connect", detail: "shutdown" });
});

test("fetch transport: a TLS connection that breaks off is no fault of TLS", async () => {
  // What Deno says when a receiver closes its socket without an answer. A trusted certificate is for a name, and `fetch` cannot be pinned.
  const cause = new Error("peer closed connection without sending TLS close_notify: https://docs.rs/rustls");
  const fetch = () => Promise.reject(new TypeError("fetch failed", { cause }));
  const dialer = makeFetchDialer({ fetch, timers: new ManualTimers(), permits: () => true });
  assert.deepEqual(await dialer.dial(here(443, "https")), {
    kind: "failed",
    error: "connect",
    detail: "fetch",
  });
});

test("D4: the code of the socket's error counts where fetch passes it on", async () => {
  for (const [code, error] of [["EMFILE", "connect"], ["UND_ERR_CONNECT_TIMEOUT", "timeout"]]) {
    const fetch = () => Promise.reject(new TypeError("fetch failed", { cause: { code } }));
    const dialer = makeFetchDialer({ fetch, timers: new ManualTimers(), permits: () => true });
    assert.deepEqual(await dialer.dial(here(443, "https")), { kind: "failed", error, detail: code });
  }
});

test("fetch transport: what the guard does not permit is blocked before a socket opens", async () => {
  await using rx = await receiver(() => {});
  const { dialer } = fetchDialer(() => false);
  const result = await dialer.dial(here(rx.port));
  assert.equal(result.kind === "failed" && result.error, "ssrf_blocked");
  assert.equal(rx.connections(), 0);
});
