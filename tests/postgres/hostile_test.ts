/** The client of PostgreSQL against something that is none, that is broken, or that wants to do harm. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { Connection } from "../../lib/postgres/connection.ts";
import { pgFaultOf } from "../../lib/postgres/faults.ts";
import { message } from "../../lib/postgres/messages.ts";
import { postgresPorts } from "../../runtimes/deno/sockets.ts";
import { ManualTime } from "../support/manual_time.ts";
import { within } from "../support/within.ts";
import { listen } from "./fake_server.ts";

const int = (value: number): Buffer => {
  const out = Buffer.alloc(4);
  out.writeInt32BE(value);
  return out;
};
const login = (kind: number, text = ""): Buffer =>
  message("R", Buffer.concat([int(kind), Buffer.from(text)]));
const ready = message("Z", Buffer.from("I")), done = Buffer.concat([login(0), ready]);
const ofLength = (length: number): Buffer =>
  Buffer.concat([Buffer.from("N"), int(length), Buffer.alloc(70_000)]);
const row = (...parts: Buffer[]): Buffer => message("D", Buffer.concat([Buffer.from([0, 1]), ...parts]));

const NONSENSE: [what: string, greeting: Buffer, answer?: Buffer][] = [
  ["a web server", Buffer.from("HTTP/1.1 400 Bad Request\r\n\r\n")],
  ["a length below zero", ofLength(-1)],
  ["a length that leads back to the same message", ofLength(-6)],
  ["a length of nothing", ofLength(0)],
  ["a length of 2 GB", ofLength(2 ** 31 - 1)],
  ["log-ins without end", Buffer.concat(Array(100).fill(login(3)))],
  ["the end of a log-in that did not begin", login(12, "v=AAAA")],
  ["an answer before a question", Buffer.concat([done, ready])],
  ["a value that is longer than its row", done, Buffer.concat([row(int(9), Buffer.from("short")), ready])],
];

Deno.test("postgres: nonsense from the other side ends the connection, and says what is wrong", async () => {
  for (const [what, greeting, answer] of NONSENSE) {
    using server = listen(async (socket) => {
      const asked = new Uint8Array(1_000);
      await socket.read(asked);
      await socket.write(greeting);
      if (answer !== undefined && await socket.read(asked) !== null) await socket.write(answer);
      while (await socket.read(asked) !== null);
    });
    const asking = (async () => {
      const connection = await Connection.open(server.url, postgresPorts);
      try {
        await connection.rows("select 1");
      } finally {
        connection.close();
      }
    })();
    const error = await within(what, asking.then(() => null, (error) => error));
    assert.equal(pgFaultOf(error), "not_postgres", `${what}: ${error}`);
  }
});

Deno.test("postgres: a server that does not prove that it knows the password, or keeps us calculating, is refused", async () => {
  const begin = login(10, "SCRAM-SHA-256\0\0");
  const serve = (next: (nonce: string) => Buffer) =>
    listen(async (socket) => {
      const asked = Buffer.alloc(1_000);
      await socket.read(asked);
      await socket.write(begin);
      const length = await socket.read(asked);
      await socket.write(next(asked.toString("utf8", 0, length!).split("r=")[1]!));
      while (await socket.read(asked) !== null);
    });
  using unproven = serve(() => done);
  await assert.rejects(Connection.open(unproven.url, postgresPorts), /does not know the password/);
  using slow = serve((nonce) => login(11, `r=${nonce}x,s=AAAA,i=4000000000`));
  await assert.rejects(Connection.open(slow.url, postgresPorts), /iterations/);
});

Deno.test("postgres: a connection that is given up is closed, also before the server said whether it has TLS", async () => {
  const time = new ManualTime(), asked = Promise.withResolvers<void>(), ended = Promise.withResolvers<void>();
  using server = listen(async (socket) => {
    const bytes = new Uint8Array(100);
    await socket.read(bytes);
    asked.resolve();
    while (await socket.read(bytes) !== null);
    ended.resolve();
  });
  const opening = Connection.open(`${server.url}?sslmode=require`, {
    ...postgresPorts,
    timers: time.group().timers,
  });
  await within("the client asks for TLS", asked.promise);
  time.jump(time.now + 60_000);
  await assert.rejects(opening, /no answer/);
  await within("the server sees its end", ended.promise);
});
