/** The client of PostgreSQL against something that is none, that is broken, or that wants to do harm. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import process from "node:process";
import { test } from "node:test";
import { Connection } from "../../../lib/postgres/connection.ts";
import { pgFaultOf } from "../../../lib/postgres/faults.ts";
import { realIds, realNow } from "../../../lib/runtime/ports.ts";
import { endOfTurn } from "../../../runtimes/shared/end_of_turn.ts";
import { postgresDriver } from "../../../lib/store/drivers/postgres/driver.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { ManualTime } from "../../support/manual_time.ts";
import { within } from "../../support/within.ts";
import { listen } from "./fake_server.ts";
import { failureOf } from "./failure.ts";

const int = (value: number): Buffer => {
  const out = Buffer.alloc(4);
  out.writeInt32BE(value);
  return out;
};
const message = (type: string, body: Buffer): Buffer =>
  Buffer.concat([Buffer.from(type), int(4 + body.length), body]);
const login = (kind: number, text = ""): Buffer =>
  message("R", Buffer.concat([int(kind), Buffer.from(text)]));
const ready = message("Z", Buffer.from("I")), done = Buffer.concat([login(0), ready]);
const ofLength = (length: number): Buffer =>
  Buffer.concat([Buffer.from("N"), int(length), Buffer.alloc(70_000)]);
const row = (...parts: Buffer[]): Buffer => message("D", Buffer.concat([Buffer.from([0, 1]), ...parts]));
/** Describes one column, "a". */
const COLUMN = message("T", Buffer.concat([Buffer.from("\0\x01a\0"), Buffer.alloc(18)]));
const TWO_VALUES = message("D", Buffer.concat([Buffer.from([0, 2]), int(0), int(0)]));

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
  ["the same after its columns", done, Buffer.concat([COLUMN, row(int(9), Buffer.from("short")), ready])],
  ["a value with a length below -1", done, Buffer.concat([COLUMN, row(int(-4)), ready])],
  ["a row with more values than columns", done, Buffer.concat([COLUMN, TWO_VALUES, ready])],
];

test("postgres: nonsense from the other side ends the connection, and says what is wrong", async () => {
  for (const [what, greeting, answer] of NONSENSE) {
    using server = await listen(async (peer) => {
      await peer.read();
      await peer.write(greeting);
      if (answer !== undefined && await peer.read() !== null) await peer.write(answer);
      await peer.gone();
    });
    const error = await within(what, failureOf(server.url));
    assert.equal(pgFaultOf(error), "not_postgres", `${what}: ${error}`);
  }
});

test("postgres: a malformed binary result ends the connection", async () => {
  const bigint = message(
    "T",
    Buffer.concat([Buffer.from("\0\x01a\0"), Buffer.alloc(6), int(20), Buffer.alloc(8)]),
  );
  const cases: [what: string, answer: Buffer[]][] = [
    ["a row before its columns", [row(int(0))]],
    ["more values than columns", [COLUMN, TWO_VALUES]],
    ["a bigint of four bytes", [bigint, row(int(4), int(1))]],
    ["a column that is cut off", [message("T", Buffer.from("\0\x01a\0"))]],
  ];
  for (const [what, answer] of cases) {
    using server = await listen(async (peer) => {
      for (const response of [done, Buffer.concat([...answer, ready])]) {
        await peer.read();
        await peer.write(response);
      }
      await peer.gone();
    });
    const connection = await Connection.open(server.url, postgresPorts);
    const fault = await within(what, connection.callUnprepared("select 1", []).catch(pgFaultOf));
    connection.close();
    assert.equal(fault, "not_postgres", what);
  }
});

test("postgres: a server that does not prove that it knows the password, or keeps us calculating, is refused", async () => {
  const challenge = (iterations: number) => (nonce: string) =>
    login(11, `r=${nonce}x,s=AAAA,i=${iterations}`);
  const cases: [what: string, steps: ((nonce: string) => Buffer)[], words: RegExp][] = [
    ["it skips the exchange", [() => done], /does not know the password/],
    ["it is ready without an OK", [() => ready], /does not know the password/],
    ["it asks for the password in clear text next", [() => login(3)], /does not know the password/],
    ["it sends no signature", [challenge(1), () => done], /does not know the password/],
    [
      "its signature is wrong",
      [challenge(1), () => Buffer.concat([login(12, "v=AAAA"), done])],
      /does not know the password/,
    ],
    ["it asks for hours of work", [challenge(4_000_000_000)], /iterations/],
  ];
  for (const [what, steps, words] of cases) {
    using server = await listen(async (peer) => {
      await peer.read();
      await peer.write(login(10, "SCRAM-SHA-256\0\0"));
      let nonce: string | undefined;
      for (const step of steps) {
        const said = String(await peer.read());
        await peer.write(step(nonce ??= said.split(",r=")[1]!));
      }
      await peer.gone();
    });
    const error = await within(what, failureOf(server.url));
    assert.match(String(error), words, what);
    assert.equal(pgFaultOf(error), "log_in_refused", what);
  }
});

test("postgres: a refused login closes its socket, also when the server keeps it open", async () => {
  const closed = Promise.withResolvers<void>();
  using server = await listen(async (peer) => {
    await peer.read();
    await peer.write(Buffer.concat([message("E", Buffer.from("C28P01\0Mno\0\0")), ready]));
    closed.resolve(await peer.gone());
  });
  await assert.rejects(Connection.open(server.url, postgresPorts), { code: "28P01" });
  await within("the server sees its end", closed.promise);
});

test("postgres: a proxy that accepts and closes is a lost connection, before and during the TLS handshake", async () => {
  for (
    const [query, consent] of [["", false], ["?sslmode=require", false], ["?sslmode=require", true]] as const
  ) {
    using server = await listen(async (peer) => {
      await peer.read();
      if (consent) await peer.write(Buffer.from("S")).then(peer.read);
    });
    const error = await within("it fails", failureOf(server.url + query));
    assert.deepEqual([pgFaultOf(error), error.code], ["connection_lost", "ECONNRESET"], `${query}: ${error}`);
  }
});

test("postgres: plain text behind the consent to TLS is not taken for the server's", async () => {
  using server = await listen(async (peer) => {
    await peer.read();
    await peer.write(Buffer.concat([Buffer.from("S"), done]));
    await peer.gone();
  });
  assert.equal(
    pgFaultOf(await within("it fails", failureOf(`${server.url}?sslmode=require`))),
    "not_trusted",
  );
});

test("postgres: PG* variables change neither the login nor the session", async () => {
  const variables = {
    PGPASSWORD: "from-the-environment",
    PGOPTIONS: "-c search_path=other",
    PGREPLICATION: "database",
    PGAPPNAME: "other",
    PGSSLMODE: "require",
    PGSSLNEGOTIATION: "direct",
  };
  const said: string[] = [];
  using server = await listen(async (peer) => {
    said.push((await peer.read())!.toString("utf8", 8));
    await peer.write(login(3));
    said.push((await peer.read())!.toString("utf8", 5));
    await peer.write(done);
    await peer.gone();
  });
  const before = Object.keys(variables).map((name) => [name, process.env[name]] as const);
  Object.assign(process.env, variables);
  try {
    (await Connection.open(server.url.replace(":secret", ""), postgresPorts)).close();
  } finally {
    for (const [name, value] of before) {
      value === undefined ? delete process.env[name] : process.env[name] = value;
    }
  }
  assert.deepEqual(said, [
    "user\0shop\0database\0shop\0application_name\0pylota\0client_encoding\0UTF8\0\0",
    "\0",
  ]);
});

test("postgres: a connection that is given up is closed, also before the server said whether it has TLS", async () => {
  const time = new ManualTime(), asked = Promise.withResolvers<void>(), ended = Promise.withResolvers<void>();
  using server = await listen(async (peer) => {
    await peer.read();
    asked.resolve();
    await peer.gone();
    ended.resolve();
  });
  const opening = Connection.open(`${server.url}?sslmode=require`, {
    ...postgresPorts,
    timers: time.group().timers,
  });
  await within("the client asks for TLS", asked.promise);
  time.jump(time.now + 60_000);
  await assert.rejects(opening, /no response/);
  await within("the server sees its end", ended.promise);
});

test("postgres: opening the store gives up on a server that is silent after the login", async () => {
  const time = new ManualTime(), asked = Promise.withResolvers<void>(), ended = Promise.withResolvers<void>();
  using server = await listen(async (peer) => {
    await peer.read();
    await peer.write(done);
    await peer.read();
    asked.resolve();
    await peer.gone();
    ended.resolve();
  });
  const ports = { ...postgresPorts, timers: time.group().timers, now: realNow, ids: realIds() };
  const fault = postgresDriver(ports.sockets, endOfTurn).open(server.url, ports).catch(pgFaultOf);
  await within("the client sends a statement", asked.promise);
  assert.equal(time.step(time.now + 30_000), false, "another instance's migration is waited for");
  time.jump(time.now + 60_000);
  assert.equal(await within("opening ends", fault), "timed_out");
  await within("the server sees its end", ended.promise);
});
