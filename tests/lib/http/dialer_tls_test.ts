/**
 * Where `node:tls` fails, the connection is made once more with Deno's own TLS. The receivers here stand behind a door that refuses the first
 * handshake with the alert that is reported from Deno Deploy.
 */
import assert from "node:assert/strict";
import { MAX_RESPONSE_BYTES } from "../../../lib/http/dial_result.ts";
import { startTls } from "../../../runtimes/deno/tls/dialer_tls.ts";
import { DEADLINE_MS } from "../../../lib/limits.ts";
import { eventually, turn, within } from "../../support/within.ts";
import {
  ALERT,
  bare,
  cert,
  door,
  ManualTimers,
  OK,
  receiver,
  reply,
  request,
  testDialer,
} from "./support.ts";

const TLS = { key: cert("cert_key"), cert: cert("cert") };
const ca = cert("ca");

Deno.test("D3: after an alert the second handshake goes to the same address, with the name in SNI, and the connection is kept", async () => {
  await using rx = await receiver(reply(OK), { tls: TLS });
  await using shut = await door(rx);
  await using dialer = testDialer({ ca });
  for (let i = 0; i < 3; i++) {
    const result = await dialer.dial(request(shut.port, { scheme: "https" }));
    assert.deepEqual(result, { kind: "response", status: 204, retryAfter: null, body: new Uint8Array(0) });
  }
  assert.deepEqual(rx.requests.map(({ servername, connection, body }) => [servername, connection, body]), [
    ["hooks.example.com", 1, '{"a":1}'],
    ["hooks.example.com", 1, '{"a":1}'],
    ["hooks.example.com", 1, '{"a":1}'],
  ]);
});

const BIG = 10 * 1024 * 1024;
const ANSWERS: [reason: string, respond: Parameters<typeof receiver>[0], status: number, kept: number][] = [
  ["an interim answer comes first", reply("HTTP/1.1 103 Early Hints\r\nLink: </x>\r\n\r\n" + OK), 204, 0],
  ["its end is that of the connection", (socket) => socket.end("HTTP/1.1 200 OK\r\n\r\nhello"), 200, 5],
  ["it closes what it has promised to keep", (socket) => socket.end(OK), 204, 0],
  [
    "10 MB",
    (socket) => {
      socket.write(`HTTP/1.1 500 Big\r\nContent-Length: ${BIG}\r\n\r\n`);
      for (let sent = 0; sent < BIG; sent += 65_536) socket.write("x".repeat(65_536));
    },
    500,
    MAX_RESPONSE_BYTES,
  ],
];

for (const [reason, respond, status, kept] of ANSWERS) {
  Deno.test(`Deno's own TLS: an answer of which ${reason}`, async () => {
    await using rx = await receiver(respond, { tls: TLS });
    await using shut = await door(rx);
    await using dialer = testDialer({ ca });
    for (let i = 1; i <= 3; i++) {
      const body = new Uint8Array(300_000).fill(65 + i);
      const result = await dialer.dial(request(shut.port, { scheme: "https", body }));
      assert.ok(result.kind === "response", JSON.stringify(result));
      assert.deepEqual([result.status, (await result.body).length], [status, kept]);
      assert.equal(rx.requests.length, i);
      assert.equal(rx.requests.at(-1)!.body, String.fromCharCode(65 + i).repeat(300_000));
      if (respond !== ANSWERS[0]![1]) await rx.closed(i);
    }
  });
}

Deno.test("Deno's own TLS: sent once, also when the connection is reset after the request", async () => {
  await using rx = await receiver((socket) => socket.destroy(), { tls: TLS });
  await using shut = await door(rx);
  await using dialer = testDialer({ ca });
  const result = await dialer.dial(request(shut.port, { scheme: "https" }));
  assert.equal(result.kind === "failed" && result.error, "connect", JSON.stringify(result));
  assert.equal(rx.requests.length, 1);
});

Deno.test("Deno's own TLS: it checks the certificate, and the first fault is the one that is told", async () => {
  await using rx = await receiver(reply(OK), { tls: { key: cert("self_key"), cert: cert("self") } });
  await using shut = await door(rx);
  await using dialer = testDialer({ ca });
  const result = await dialer.dial(request(shut.port, { scheme: "https" }));
  assert.deepEqual(bare(result), {
    kind: "failed",
    error: "tls",
    detail: "ERR_SSL_TLSV1_ALERT_INTERNAL_ERROR",
  });
  assert.equal(rx.requests.length, 0);
});

Deno.test("Deno's own TLS: a certificate that `node:tls` has judged is not judged again", async () => {
  await using rx = await receiver(reply(OK), { tls: { key: cert("self_key"), cert: cert("self") } });
  await using dialer = testDialer({ ca });
  const result = await dialer.dial(request(rx.port, { scheme: "https" }));
  assert.deepEqual(bare(result), { kind: "failed", error: "tls", detail: "DEPTH_ZERO_SELF_SIGNED_CERT" });
  assert.equal(rx.knocks(), 1);
});

Deno.test("Deno's own TLS: a far side that alerts first and hangs then is a timeout", async () => {
  let knocks = 0;
  await using rx = await receiver(() => {}, {
    onConnection: (socket) => void (knocks++ === 0 && socket.once("data", () => socket.end(ALERT))),
  });
  const timers = new ManualTimers();
  await using dialer = testDialer({ ca, timers });
  const dialled = dialer.dial(request(rx.port, { scheme: "https" }));
  await rx.closed(1);
  timers.advance(DEADLINE_MS);
  assert.deepEqual(bare(await dialled), { kind: "failed", error: "timeout", detail: "deadline" });
});

/** Connects only while no other connection waits for its far side. */
const alone = (port: number) => startTls(new URL(`https://hooks.example.com:${port}/`), "127.0.0.1", ca, 1);

Deno.test("Deno's own TLS: a handshake that hangs counts until its far side ends it", async () => {
  await using free = await receiver(reply(OK), { tls: TLS });
  let hung: Promise<void>;
  {
    await using mute = await receiver(() => {});
    hung = assert.rejects(alone(mute.port));
    await eventually("it is connected", () => mute.connections() === 1);
    await assert.rejects(alone(free.port), /Too many/);
  }
  await within("the handshake ends", hung);
  (await alone(free.port)).destroy();
});

Deno.test("Deno's own TLS: a closed connection whose last bytes nobody reads counts, too", async () => {
  await using free = await receiver(reply(OK), { tls: TLS });
  using listener = Deno.listenTls({ hostname: "127.0.0.1", port: 0, ...TLS });
  const deaf: Deno.TlsConn[] = [];
  // One that is closed while the far side's system still takes bytes is gone at once. So each has more time than the one before.
  await eventually("a closed one is still there", async () => {
    const [stream, far] = await Promise.all([
      alone(listener.addr.port),
      listener.accept().then(async (conn) => (await conn.handshake(), conn)),
    ]);
    deaf.push(far);
    stream.write(new Uint8Array(64 * 1024 * 1024));
    for (let i = 0; i < 10 * deaf.length; i++) await turn();
    stream.destroy();
    await turn();
    return await alone(free.port).then((other) => void other.destroy(), () => true);
  });
  for (const conn of deaf) conn.close();
  await eventually("there is room", () => alone(free.port).then((stream) => !!stream.destroy(), () => false));
});
