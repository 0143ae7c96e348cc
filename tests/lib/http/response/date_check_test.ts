/** The unverified handshake that reads a certificate's dates on Deno carries no request, and opens the way for none. */
import assert from "node:assert/strict";
import net, { type Socket } from "node:net";
import { test } from "node:test";
import type { TLSSocket } from "node:tls";
import { DEADLINE_MS } from "../../../../lib/limits.ts";
import type { DialResult } from "../../../../lib/runtime/ports.ts";
import { inDays, issue } from "../mutual_tls/certificates.ts";
import { RUNTIME } from "../../../support/runtime.ts";
import { eventually } from "../../../support/within.ts";
import { ManualTimers, OK, receiver, reply, request, testDialer } from "../support.ts";

const ON_DENO = { skip: RUNTIME !== "deno" };
const issuer = issue("Root", { isAuthority: true });
const { key, cert } = issue("hooks.example.com", { issuer, until: inDays(-1) });
const told = (result: DialResult): unknown => result.kind === "failed" ? result.cause : result.status;

test("no byte is written after it, and no later connection resumes its session", ON_DENO, async () => {
  for (const maxVersion of ["TLSv1.2", "TLSv1.3"]) {
    let bytes = 0, resumed = 0;
    const onConnection = (socket: Socket): void => {
      if ((socket as TLSSocket).isSessionReused()) resumed++;
      socket.on("data", (data) => bytes += data.length);
    };
    const tls = { key, cert, maxVersion };
    await using rx = await receiver(reply(OK), { tls, onConnection });
    await using dialer = testDialer();
    for (let i = 0; i < 3; i++) {
      assert.equal(told(await dialer.dial(request(rx.port, { scheme: "https" }))), "certificate_expired");
    }
    await rx.closed(rx.connections());
    assert.deepEqual(
      { knocks: rx.knocks(), bytes, resumed },
      { knocks: 6, bytes: 0, resumed: 0 },
      maxVersion,
    );
  }
});

test("an attempt ends at its deadline while that handshake hangs", ON_DENO, async () => {
  await using rx = await receiver(reply(OK), { tls: { key, cert } });
  let knocks = 0;
  await using front = await receiver(() => {}, {
    onConnection(socket) {
      if (++knocks > 1) return;
      const onward = net.connect(rx.port, "127.0.0.1").on("error", () => {});
      socket.on("close", () => onward.destroy()).pipe(onward).pipe(socket);
    },
  });
  const timers = new ManualTimers();
  await using dialer = testDialer({ timers });
  const dialled = dialer.dial(request(front.port, { scheme: "https" }));
  await eventually("the second handshake has begun", () => knocks === 2);
  timers.advance(DEADLINE_MS);
  assert.equal(told(await dialled), "tls_handshake_timeout");
});
