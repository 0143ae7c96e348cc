/** TLS sessions are resumed within one pool. Deno resumes none under a private authority, such as that of these tests. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { EventEmitter } from "node:events";
import { test } from "node:test";
import type { TLSSocket } from "node:tls";
import type { TlsIdentity } from "../../../lib/runtime/ports.ts";
import { MAX_SESSION_AGE_MS, TlsSession } from "../../../runtimes/shared/dialer/tls_session.ts";
import { RUNTIME } from "../../support/runtime.ts";
import { cert, door, ManualTimers, receiver, reply, request, testDialer } from "./support.ts";

const TLS = { key: cert("cert_key"), cert: cert("cert") };
const CLOSE = "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n";
const FULL = "full", RESUMED = RUNTIME === "deno" ? FULL : "resumed";

for (const maxVersion of ["TLSv1.2", "TLSv1.3"] as const) {
  test(`${maxVersion}: a session is resumed for an hour, and only for its own name, identity and trust`, async () => {
    let handshake = "";
    await using rx = await receiver(reply(CLOSE), {
      tls: { ...TLS, maxVersion },
      onConnection: (socket) => handshake = (socket as TLSSocket).isSessionReused() ? "resumed" : FULL,
    });
    const timers = new ManualTimers();
    await using dialer = testDialer({ timers, ca: cert("ca") });
    async function send(tls?: TlsIdentity, host: string = "hooks"): Promise<string> {
      const url = new URL(`https://${host}.example.com:${rx.port}/`);
      const result = await dialer.dial(request(rx.port, { url, tls }));
      return result.kind === "response" ? handshake : result.error;
    }
    for (const tls of [undefined, { id: "a", ca: cert("ca") }, { id: "b", ca: cert("ca") }]) {
      assert.deepEqual([await send(tls), await send(tls)], [FULL, RESUMED]);
    }
    const distrusting = { id: "c", ca: cert("self") };
    assert.deepEqual([await send(distrusting), await send(distrusting)], ["tls", "tls"]);
    assert.deepEqual([await send(undefined, "other"), await send(undefined, "other")], ["tls", "tls"]);
    timers.advance(MAX_SESSION_AGE_MS - 1);
    assert.equal(await send(), RESUMED);
    timers.advance(1);
    assert.deepEqual([await send(), await send()], [FULL, RESUMED]);
  });
}

// Only some servers renew a ticket, so the socket is a stand-in.
test("the ticket of a resumed handshake does not postpone the next check of the certificate", () => {
  let now = 0;
  const session = new TlsSession(() => now), offered: (string | undefined)[] = [];
  for (const ticket of ["first", "renewed", "third"]) {
    session.resume((bytes) => {
      offered.push(bytes?.toString());
      return Object.assign(new EventEmitter(), { isSessionReused: () => bytes !== undefined }) as TLSSocket;
    }).emit("session", Buffer.from(ticket));
    now += MAX_SESSION_AGE_MS / 2;
  }
  assert.deepEqual(offered, [undefined, "first", undefined]);
});

if (RUNTIME === "node") {
  test("D4: a handshake that is aborted after it offered a session is made again without one", async () => {
    const resumed: boolean[] = [], kinds: string[] = [];
    await using rx = await receiver(reply(CLOSE), {
      tls: TLS,
      onConnection: (socket) => resumed.push((socket as TLSSocket).isSessionReused()),
    });
    await using abortsEveryOther = await door(rx);
    await using dialer = testDialer({ ca: cert("ca") });
    while (kinds.length < 3) {
      kinds.push((await dialer.dial(request(abortsEveryOther.port, { scheme: "https" }))).kind);
    }
    assert.deepEqual([kinds, resumed], [["failed", "response", "response"], [false, false]]);
  });
}
