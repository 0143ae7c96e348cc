/** The client of PostgreSQL against a real server: what it sends and reads, who it lets in, and how a session ends. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { readFile, writeFile } from "node:fs/promises";
import { test as nodeTest } from "node:test";
import {
  Connection,
  type ConnectionEnded,
  type ConnectionOptions,
} from "../../../lib/postgres/connection.ts";
import { arrayOf, BYTEA } from "../../../lib/postgres/binary/arrays.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { PgServer, whyNoPostgres } from "../../support/postgres.ts";
import { ROOT } from "../../support/runtime.ts";
import { eventually, within } from "../../support/within.ts";
import { sharedPostgres } from "../../support/shared_postgres.ts";

const CERTIFICATES = `${ROOT}tests/lib/http/certs`;
const certificate = (name: string) => readFile(`${CERTIFICATES}/${name}.pem`, "utf8");
const open = (url: string, options?: ConnectionOptions) => Connection.open(url, postgresPorts, options);
const name = (what: string) => `postgres: ${what}${whyNoPostgres === null ? "" : ` (${whyNoPostgres})`}`;
const test = (what: string, run: () => Promise<void>) =>
  nodeTest(name(what), { skip: whyNoPostgres !== null }, run);

test("values and results of any size and many calls at once come back as they went", async () => {
  const server = await sharedPostgres();
  const connection = await open(server.url());
  await connection.prepare("echo", "select $1::bytea, cardinality($2::bytea[]), null");
  const sizes = [0, 1, 4_000, 65_536, 70_000, 3_000_000];
  const answers = await Promise.all(sizes.map((size) => {
    const bytes = Buffer.alloc(size, size % 251);
    return connection.call("echo", [bytes, arrayOf(BYTEA, Array(size % 7).fill(bytes.subarray(0, 9)))]);
  }));
  for (const [i, size] of sizes.entries()) {
    const [bytes, count, nothing] = answers[i]![0]!;
    assert.ok((bytes as Buffer).equals(Buffer.alloc(size, size % 251)), `${size} bytes`);
    assert.equal(count, size % 7);
    assert.equal(nothing, null);
  }
  const text = `ü'"\\ {"a": 42.50}`;
  assert.deepEqual(
    await connection.rows("select $1::text as said, $2::int + 1 as next, null as none", [text, "41"]),
    [
      { said: text, next: "42", none: null },
    ],
  );
  connection.close();
});

test("binary calls share a pipeline with text statements, notifications and refusals", async () => {
  const heard: string[] = [], notified = (_: string, payload: string): void => void heard.push(payload);
  const connection = await Connection.open((await sharedPostgres()).url(), postgresPorts, { notified });
  const sql = "select -6 / $1::bigint, $2::text from numbers, pg_notify('news', $1::text)";
  const divide = (by: string, text: string | null = null) =>
    connection.call("divide", [by, text], sql).catch(({ code }) => code);
  const first = await Promise.all([
    divide("1"),
    connection.run("listen news; create table numbers as select 1 as n"),
    divide("2", "Zoë"),
    connection.rows("select generate_series(1, 2) as n"),
  ]);
  const prepared = await Promise.all([divide("0"), divide("3")]);
  connection.close();
  assert.deepEqual(first, ["42P01", undefined, [[-3n, "Zoë"]], [{ n: "1" }, { n: "2" }]]);
  assert.deepEqual(prepared, ["22012", [[-2n, null]]]);
  assert.deepEqual(heard, ["2", "3"]);
});

test("bytes come back whole when the database writes them in the escape format", async () => {
  const server = await sharedPostgres();
  const connection = await open(server.url());
  await connection.run("set bytea_output = escape");
  await connection.prepare("echo", "select $1::bytea");
  const every = Buffer.from(Array.from({ length: 256 }, (_, i) => i));
  for (const bytes of [every, Buffer.from("\\x41 \\\\101 \\\0\\")]) {
    assert.deepEqual(await connection.call("echo", [bytes]), [[bytes]]);
  }
  connection.close();
});

test("a statement that is prepared at its first use survives a refusal", async () => {
  const server = await sharedPostgres();
  const connection = await open(server.url());
  const divide = (by: string) => connection.rows("select 6 / $1::int + n as x from numbers", [by], true);
  await assert.rejects(divide("2"), { code: "42P01" });
  await connection.run("create table numbers as select 1 as n");
  await assert.rejects(divide("0"), { code: "22012" });
  assert.deepEqual(await Promise.all([divide("2"), divide("3")]), [[{ x: "4" }], [{ x: "3" }]]);
  assert.deepEqual(await connection.rows("select count(*) as n from pg_prepared_statements"), [{ n: "1" }]);
  connection.close();
});

test("a refusal names its code and harms no other call", async () => {
  const server = await sharedPostgres();
  const connection = await open(server.url());
  const [refused, fine] = await Promise.allSettled([
    connection.rows("select 1 / $1::int", ["0"]),
    connection.rows("select 2 as two"),
  ]);
  assert.equal(refused.status === "rejected" && refused.reason.code, "22012");
  assert.deepEqual(fine.status === "fulfilled" && fine.value, [{ two: "2" }]);
  connection.close();
  await assert.rejects(connection.run("select 1"), (error: ConnectionEnded) => !error.sent);
});

test("a session that the server ends fails what is under way as perhaps done", async () => {
  const server = await sharedPostgres();
  const connection = await open(server.url()), other = await open(server.url());
  const [row] = await connection.rows("select pg_backend_pid() as pid");
  // It may fail before the other session has its answer.
  const failed = assert.rejects(connection.run("select pg_sleep(600)"), (e: ConnectionEnded) => e.sent);
  // A session that dies with a question unread is reset, and says nothing more.
  const asked = "select 1 from pg_stat_activity where pid = $1::int and query like '%pg_sleep%'";
  await eventually(
    "the server has read the call",
    async () => (await other.rows(asked, [row!.pid!])).length > 0,
  );
  await other.rows("select pg_terminate_backend($1::int)", [row!.pid!]);
  await within("the call fails", failed);
  assert.match((await within("the session is over", connection.ended)).message, /terminat|closed/);
  assert.equal(connection.isOpen, false);
  other.close();
});

test("a notification reaches a session that listens", async () => {
  const server = await sharedPostgres();
  const heard = Promise.withResolvers<string[]>();
  const listener = await open(server.url(), { notified: (...what) => heard.resolve(what) });
  await listener.run("listen bell");
  const other = await open(server.url());
  await other.run("notify bell, 'ding'");
  assert.deepEqual(await within("the bell rings", heard.promise), ["bell", "ding"]);
  listener.close();
  other.close();
});

test("passwords are shown as the server asks for them, and a wrong one is refused", async () => {
  await using server = await PgServer.start();
  const admin = await open(server.url());
  await admin.run("create role scrammed login password 'p@ss: wörd'");
  await admin.run("set password_encryption = md5; create role hashed login password 'old'");
  await writeFile(
    `${server.folder}/data/pg_hba.conf`,
    "host all scrammed 127.0.0.1/32 scram-sha-256\nhost all hashed 127.0.0.1/32 md5\n",
  );
  await admin.run("select pg_reload_conf()");
  const as = (user: string, password: string) =>
    open(`postgres://${user}:${encodeURIComponent(password)}@127.0.0.1:${server.port}/postgres`);
  for (const [user, password] of [["scrammed", "p@ss: wörd"], ["hashed", "old"]] as const) {
    const connection = await as(user, password);
    assert.deepEqual(await connection.rows("select current_user as me"), [{ me: user }]);
    connection.close();
    await assert.rejects(as(user, "wrong"), { code: "28P01" });
  }
  await assert.rejects(as("scrammed", ""), /asks for a password, and the URL has none/);
  admin.close();
});

test("TLS is used where it is asked for, and only a certificate that is trusted will do", async () => {
  await using server = await PgServer.start();
  await assert.rejects(open(`${server.url()}?sslmode=require`), /has no TLS/);
  const authority = `${CERTIFICATES}/ca.pem`;
  await assert.rejects(open(`${server.url()}?sslrootcert=${authority}`), /has no TLS/);
  await assert.rejects(
    open(`${server.url()}?sslrootcert=/no/ca.pem`),
    /The file \/no\/ca\.pem .* cannot be read/,
  );
  await server.stop();
  await server.useCertificate(await certificate("cert"), await certificate("cert_key"));
  await server.go();
  await assert.rejects(open(`${server.url()}?sslmode=require`), /not trusted.*sslrootcert=FILE/);
  await assert.rejects(open(`${server.url()}?sslrootcert=${authority}`), /not trusted.*sslmode=verify-ca/);
  const connection = await open(`${server.url()}?sslmode=verify-ca&sslrootcert=${authority}`);
  assert.deepEqual(await connection.rows("select ssl from pg_stat_ssl where pid = pg_backend_pid()"), [{
    ssl: "t",
  }]);
  connection.close();
});
