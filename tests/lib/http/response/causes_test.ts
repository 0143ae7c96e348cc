/** A failed attempt names its real cause, on every runtime, and keeps the error code that it always had. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import type { Socket } from "node:net";
import { test } from "node:test";
import { CAUSES } from "../../../../lib/destinations/causes.ts";
import { diagnose } from "../../../../lib/destinations/diagnosis.ts";
import { makeFetchDialer } from "../../../../lib/http/dialer_fetch.ts";
import { dialOutcome } from "../../../../lib/http/guard/dial_outcome.ts";
import { MAX_RESPONSE_HEAD_BYTES } from "../../../../lib/http/response/response_reader.ts";
import { DEADLINE_MS } from "../../../../lib/limits.ts";
import type { DialResult } from "../../../../lib/runtime/ports.ts";
import { inDays, issue, type Issued } from "../mutual_tls/certificates.ts";
import { reservePort } from "../../../support/free_port.ts";
import { eventually } from "../../../support/within.ts";
import { ManualTimers, OK, receiver, reply, request, testDialer } from "../support.ts";

/** `tls certificate_expired` */
function told(result: DialResult): string {
  const { outcome } = dialOutcome(result, request(0).url, () => 0);
  return outcome.kind === "failed" ? `${outcome.error} ${outcome.cause}` : outcome.kind;
}

const latin1 = (text: string): Buffer => Buffer.from(text, "latin1");
const refusal = (page: string): string =>
  `HTTP/1.1 400 Bad Request\r\nContent-Length: ${page.length}\r\n\r\n${page}`;
const alert = (code: number): string => `\x15\x03\x03\x00\x02\x02${String.fromCharCode(code)}`;
const SETTINGS = "\x00\x00\x00\x04\x00\x00\x00\x00\x00";
const TLS_1_0_HELLO = `\x16\x03\x01\x00\x2a\x02\x00\x00\x26\x03\x01${"r".repeat(32)}\x00\x00\x2f\x00`;

test("what a receiver sends instead of a response is named, without waiting for a close", async () => {
  let response = "";
  await using rx = await receiver((socket) => socket.write(latin1(response)));
  await using dialer = testDialer({ timers: new ManualTimers() });
  for (
    const [bytes, expected] of [
      ["thanks", "connect malformed_response"],
      ["HTTP/1.1 OK\r\n\r\n", "connect malformed_response"],
      ["HTTP/1.1 2000 OK\r\n\r\n", "connect malformed_response"],
      ["HTTP/1.1 099 OK\r\n\r\n", "connect malformed_response"],
      [SETTINGS, "connect http2_only"],
      [alert(10), "connect tls_required"],
      ["HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n", "connect protocol_switched"],
      [`HTTP/1.1 200 OK\r\nA: ${"x".repeat(MAX_RESPONSE_HEAD_BYTES)}\r\n\r\n`, "connect response_too_long"],
      [
        refusal("<title>400 The plain HTTP request was sent to HTTPS port</title>"),
        "status_4xx tls_required",
      ],
      [
        refusal("<title>400 No required SSL certificate was sent</title>"),
        "status_4xx client_certificate_required",
      ],
      [refusal("<title>400 The SSL certificate error</title>"), "status_4xx client_certificate_rejected"],
      [refusal("bad signature"), "status_4xx undefined"],
    ] as const
  ) {
    response = bytes;
    assert.equal(told(await dialer.dial(request(rx.port))), expected, bytes.slice(0, 80));
  }
});

test("a connection that was never made is told from one that closed after the request", async () => {
  await using dialer = testDialer();
  assert.equal(told(await dialer.dial(request(await reservePort()))), "connect connection_refused");
  const ends = [
    (s: Socket) => s.end(),
    (s: Socket) => s.resetAndDestroy(),
    (s: Socket) => s.end("HTTP/1.1 100 Continue\r\n\r\n"),
  ];
  for (const end of ends) {
    await using rx = await receiver(end);
    assert.equal(told(await dialer.dial(request(rx.port))), "connect closed_without_response");
  }
  await using rx = await receiver(() => {}, {
    onConnection: (socket) => socket.once("data", () => socket.end()),
  });
  assert.equal(
    told(await dialer.dial(request(rx.port, { scheme: "https" }))),
    "connect closed_before_request",
  );
});

test("a timeout in the handshake is told from one after the request", async () => {
  let heard = 0;
  await using rx = await receiver(() => {}, { onConnection: (socket) => socket.once("data", () => heard++) });
  const timers = new ManualTimers();
  await using dialer = testDialer({ timers });
  const dialled = ["https", "http"].map((scheme) => dialer.dial(request(rx.port, { scheme })));
  await eventually("both connections have sent something", () => heard === 2);
  timers.advance(DEADLINE_MS);
  assert.deepEqual((await Promise.all(dialled)).map(told), [
    "timeout tls_handshake_timeout",
    "timeout undefined",
  ]);
});

test("a refused handshake is named", async () => {
  let response = "";
  await using rx = await receiver(() => {}, {
    onConnection: (socket) => socket.once("data", () => socket.end(latin1(response))),
  });
  await using dialer = testDialer();
  for (
    const [bytes, cause] of [
      [alert(40), "tls_ciphers"],
      [alert(71), "tls_ciphers"],
      [alert(70), "tls_version"],
      [TLS_1_0_HELLO, "tls_version"],
      [alert(112), "tls_unknown_name"],
      [alert(120), "http2_only"],
      [refusal(""), "tls_not_spoken"],
    ] as const
  ) {
    response = bytes;
    assert.equal(told(await dialer.dial(request(rx.port, { scheme: "https" }))), `tls ${cause}`, cause);
  }
});

const HOST = "hooks.example.com";
const root = issue("Root", { isAuthority: true }), stranger = issue("Stranger", { isAuthority: true });
const served = (...chain: Issued[]) => ({ key: chain[0]!.key, cert: chain.map(({ cert }) => cert).join("") });

test("each fault of a certificate is named, also the second time, and nothing is sent", async () => {
  const middle = issue("Middle", { issuer: root, isAuthority: true });
  const lapsed = issue("Lapsed", { issuer: root, isAuthority: true, until: inDays(-1) });
  await using dialer = testDialer({ ca: root.cert });
  for (
    const [cause, ...chain] of [
      ["certificate_expired", issue(HOST, { issuer: root, until: inDays(-1) })],
      ["certificate_expired", issue(HOST, { issuer: lapsed }), lapsed],
      ["certificate_not_yet_valid", issue(HOST, { issuer: root, from: inDays(1) })],
      ["certificate_name_mismatch", issue("other.example.com", { issuer: root })],
      ["certificate_self_signed", issue(HOST)],
      ["certificate_untrusted", issue(HOST, { issuer: stranger }), stranger],
      ["certificate_chain_incomplete", issue(HOST, { issuer: middle })],
    ] as const
  ) {
    await using rx = await receiver(reply(OK), { tls: served(...chain) });
    for (let i = 0; i < 2; i++) {
      assert.equal(told(await dialer.dial(request(rx.port, { scheme: "https" }))), `tls ${cause}`);
    }
    assert.equal(rx.requests.length, 0);
  }
});

test("a receiver that demands a client certificate is named, in TLS 1.2 and 1.3", async () => {
  await using dialer = testDialer({ ca: root.cert });
  for (const maxVersion of ["TLSv1.2", "TLSv1.3"]) {
    const tls = {
      ...served(issue(HOST, { issuer: root })),
      requestCert: true,
      rejectUnauthorized: true,
      ca: root.cert,
      maxVersion,
    };
    await using rx = await receiver(reply(OK), { tls });
    const result = await dialer.dial(request(rx.port, { scheme: "https" }));
    assert.equal(told(result), "tls client_certificate_required", maxVersion);
  }
});

test("the fetch transport names what the platform tells it", async () => {
  const dialer = makeFetchDialer({ fetch, timers: new ManualTimers(), permits: () => true });
  const dial = async (port: number, scheme = "http") =>
    told(await dialer.dial(request(port, { url: new URL(`${scheme}://127.0.0.1:${port}/`) })));
  await using untidy = await receiver(reply("HTTP/1.1 200 OK\r\nSet-Cookie: a=\x01\r\n\r\n"));
  await using closing = await receiver((socket) => socket.end());
  await using plain = await receiver(() => {}, {
    onConnection: (socket) => socket.once("data", () => socket.end(refusal(""))),
  });
  assert.equal(await dial(untidy.port), "connect response_not_strict");
  assert.equal(await dial(closing.port), "connect closed_without_response");
  assert.equal(await dial(await reservePort()), "connect connection_refused");
  assert.equal(await dial(plain.port, "https"), "tls tls_not_spoken");
  await dialer.close();
});

test("every cause says what happened and what helps, and an unknown one falls back to its error code", () => {
  const of = (cause?: string) => diagnose({ error: "tls", http_status: null, cause })!;
  for (const cause of CAUSES.keys()) {
    assert(of(cause).what !== "" && of(cause).help !== "" && of(cause).what !== of().what, cause);
  }
  for (const cause of ["of_a_later_release", "constructor"]) assert.deepEqual(of(cause), of());
});
