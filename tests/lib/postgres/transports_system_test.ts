/** A real service with its store and an application's outbox in PostgreSQL, over each kind of connection. */
import assert from "node:assert/strict";
import { Connection } from "../../../lib/postgres/connection.ts";
import sql from "../../../lib/postgres/outbox.sql" with { type: "text" };
import { makeApi, makeEndpoint, makeTenant, TYPE } from "../../e2e/process/support/api.ts";
import { FIRST_KEY, startService } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { SECRETS } from "../../e2e/process/support/remote_place.ts";
import { freePort } from "../../support/free_port.ts";
import { PgServer, whyNoPostgres } from "../../support/postgres.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { ROOT } from "../../support/runtime.ts";
import { eventually } from "../../support/within.ts";

const CERTIFICATES = `${ROOT}tests/lib/http/certs`;
const certificate = (name: string) => Deno.readTextFile(`${CERTIFICATES}/${name}.pem`);

let server: PgServer | undefined;
Deno.test.beforeAll(async () => {
  if (whyNoPostgres !== null) return;
  server = await PgServer.start();
  await server.stop();
  server.options.settings = { unix_socket_directories: server.folder };
  await server.useCertificate(await certificate("cert"), await certificate("cert_key"));
  await Deno.writeTextFile(
    `${server.folder}/data/pg_hba.conf`,
    "host all pylota 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 scram-sha-256\nlocal all all trust\n",
  );
  await server.go();
  // A URL without a host has the default user and the default port, which is part of the socket's name.
  await Deno.symlink(`.s.PGSQL.${server.port}`, `${server.folder}/.s.PGSQL.5432`);
  const admin = await Connection.open(server.url(), postgresPorts);
  await admin.run("create role postgres login superuser password 'secret'").finally(() => admin.close());
});
Deno.test.afterAll(() => server?.[Symbol.asyncDispose]());

const overTcp = (database: string) => `postgres://postgres:secret@127.0.0.1:${server!.port}/${database}`;

/** `session`: how the server sees each of the service's connections. Each has a database of its name. */
const TRANSPORTS = [
  { name: "tcp", url: () => overTcp("tcp"), session: { local: "f", ssl: "f" } },
  { name: "unix", url: () => `postgres:///unix?host=${server!.folder}`, session: { local: "t", ssl: "f" } },
  {
    name: "tls",
    url: () => `${overTcp("tls")}?sslmode=verify-ca&sslrootcert=${CERTIFICATES}/ca.pem`,
    session: { local: "f", ssl: "t" },
  },
];

for (const { name, url, session } of TRANSPORTS) {
  Deno.test(
    `postgres over ${name}: the store and the relay deliver, also after their sessions were ended`,
    { ignore: whyNoPostgres !== null },
    async () => {
      using stack = new DisposableStack();
      const open = async (database: string) =>
        stack.adopt(await Connection.open(server!.url(database), postgresPorts), (one) => one.close());
      const admin = await open("postgres");
      await admin.run(`create database ${name}`);
      const app = await open(name);
      await app.run(sql);
      await using receiver = startReceiver();
      const env = {
        ...SECRETS,
        PM_PORT: String(freePort()),
        PM_STORE: url(),
        PM_OUTBOX: url(),
        PM_ALLOWED_TARGETS: receiver.target,
      };
      await using service = await startService(env);
      const call = makeApi(env.PM_PORT, FIRST_KEY), tenant = await makeTenant(call, "producer");
      await makeEndpoint(call, tenant, receiver.url("/"));
      const deliver = async (data: { n: string }) => {
        await app.rows("select pylota.emit($1, 'order-1', $2, $3)", [tenant, TYPE, JSON.stringify(data)]);
        await eventually(
          "the event arrives",
          () => receiver.arrivals.some(({ body }) => JSON.parse(body).data.n === data.n),
        );
      };

      await deliver({ n: "größer ".repeat(30_000) });
      const ofService =
        `from pg_stat_activity join pg_stat_ssl using (pid) where usename = 'postgres' and datname = '${name}'`;
      assert.deepEqual(await admin.rows(`select distinct client_addr is null as local, ssl ${ofService}`), [
        session,
      ]);
      await admin.run(`select pg_terminate_backend(pid) ${ofService}`);
      await deliver({ n: "after the cut" });
      assert.equal((await service.end("SIGTERM")).code, 0, service.output);
    },
  );
}
