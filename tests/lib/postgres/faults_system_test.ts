/** Why a database cannot be worked with has a code and words, from a real server. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Connection } from "../../../lib/postgres/connection.ts";
import { type PgFault, pgFaultOf } from "../../../lib/postgres/faults.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { reservePort } from "../../support/free_port.ts";
import { PgServer, whyNoPostgres } from "../../support/postgres.ts";
import { failureOf } from "./failure.ts";

if (whyNoPostgres !== null) console.warn(whyNoPostgres);

test("each reason why a database cannot be worked with has a code of its own", {
  skip: whyNoPostgres !== null,
}, async () => {
  await using server = await PgServer.start();
  const admin = await Connection.open(server.url(), postgresPorts);
  await admin.run(
    "create role shop login; create schema pylota; create table pylota.outbox (); " +
      "create role crowd login connection limit 0",
  );
  admin.close();
  const cases: [url: string, sql: string, fault: PgFault][] = [
    [`postgres://a@127.0.0.1:${await reservePort()}/shop`, "select 1", "connection_refused"],
    [`postgres:///shop?host=${server.folder}/nowhere`, "select 1", "connection_refused"],
    // A label of over 63 bytes does not fit into a DNS query, so no name server is asked.
    [`postgres://a@${"a".repeat(64)}.invalid/shop`, "select 1", "host_unknown"],
    [server.url("postgres", "nobody"), "select 1", "log_in_refused"],
    [`${server.url()}?sslrootcert=/no/ca.pem`, "select 1", "not_trusted"],
    [server.url("gone"), "select 1", "no_database"],
    [server.url(), "select * from pylota.commits", "not_installed"],
    [server.url(), "select pylota.emit()", "not_installed"],
    [server.url("postgres", "shop"), "select * from pylota.outbox", "permission_denied"],
    [server.url(), "select pg_terminate_backend(pg_backend_pid())", "not_ready"],
    [server.url("postgres", "crowd"), "select 1", "no_connection_left"],
    [server.url(), "do $$ begin raise sqlstate '53100'; end $$", "disk_full"],
    [server.url(), "do $$ begin raise sqlstate '55P03'; end $$", "locked"],
    [server.url(), "set statement_timeout = 1; select pg_sleep(9)", "database_error"],
    [
      `${server.url()}${server.url().includes("?") ? "&" : "?"}target_session_attrs=read-only`,
      "",
      "not_standby",
    ],
    [server.url(), "select 1 / 0", "database_error"],
  ];
  for (const [url, sql, fault] of cases) {
    const error = await failureOf(url, sql);
    assert.equal(pgFaultOf(error), fault, `${url} ${sql}: ${error}`);
  }
  const idle = await Connection.open(server.url(), postgresPorts);
  await server.stop("immediate");
  await idle.ended;
  const error = await idle.rows("select 1").catch((error) => error);
  assert.equal(pgFaultOf(error), "connection_lost", "a server that ended while nothing was asked");
});

test("a host name that does not resolve is known by the error of either runtime", async () => {
  const errors = [
    new Error("failed to lookup address information: Name or service not known"),
    Object.assign(new Error("getaddrinfo ENOTFOUND db.example.com"), { code: "ENOTFOUND" }),
    Object.assign(new Error("getaddrinfo EAI_AGAIN db.example.com"), { code: "EAI_AGAIN" }),
  ];
  for (const error of errors) {
    const sockets = { ...postgresPorts.sockets, connectTcp: () => Promise.reject(error) };
    const opening = Connection.open("postgres://a@db.example.com/shop", { ...postgresPorts, sockets });
    assert.equal(await opening.catch(pgFaultOf), "host_unknown", error.message);
  }
});
