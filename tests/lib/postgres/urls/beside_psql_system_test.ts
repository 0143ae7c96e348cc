/** Each URL of `cases.ts` on a real server, with our client and with psql. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Connection } from "../../../../lib/postgres/connection.ts";
import type { Sockets } from "../../../../lib/postgres/sockets.ts";
import { PSQL, whyNoPostgres } from "../../../support/postgres.ts";
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { RUNTIME } from "../../../support/runtime.ts";
import { runProgram } from "../../../support/within.ts";
import { CASES } from "./cases.ts";
import { Cluster } from "./cluster.ts";

const SESSION = `select concat_ws(' ', current_user,
    case when inet_client_addr() is null then 'socket' when ssl then 'tls' else 'plain' end,
    case when pg_is_in_recovery() then 'standby' end,
    nullif(nullif(current_setting('application_name'), 'psql'), 'pylota')) as session
  from pg_stat_ssl where pid = pg_backend_pid()`;

let cluster: Cluster | undefined;
(RUNTIME === "deno" ? Deno.test.afterAll : after)(() => cluster?.[Symbol.asyncDispose]());

/** It resolves no name. */
const sockets: Sockets = {
  ...postgresPorts.sockets,
  connectTcp: (host, port) =>
    postgresPorts.sockets.connectTcp(host === "db.example.com" ? "127.0.0.1" : host, port),
};

async function ourSession(url: string): Promise<string> {
  const connection = await Connection.open(url, { ...postgresPorts, sockets });
  const [row] = await connection.rows(SESSION).finally(() => connection.close());
  return row!.session!;
}

/** Without a home, so that no `~/.postgresql` counts. */
const psql = (...args: string[]) => runProgram(PSQL, args, { clearEnv: true, env: { HOME: cluster!.files } });

for (const [certificate, cases] of Object.entries(CASES)) {
  test(`postgres: URLs connect as with psql, to a server with the certificate "${certificate}"`, {
    skip: whyNoPostgres !== null,
  }, async () => {
    cluster ??= await Cluster.start({ standby: true });
    await cluster.useCertificate(certificate);
    const version = Number(/\d+/.exec((await psql("--version")).stdout)), wrong: string[] = [];
    for (const { url: pattern, gives, psql: difference, since = 0 } of cases) {
      const url = cluster.url(pattern),
        ours = await ourSession(url).catch((error) => `refused: ${error.message}`);
      const isRight = typeof gives === "string"
        ? ours === gives
        : ours.startsWith("refused") && gives.test(ours);
      if (!isRight || ours.includes("hunter2")) wrong.push(`${pattern}: ${ours}`);
      if (version < since) continue;
      const dialled = pattern.includes("REMOTE") ? `${url.includes("?") ? "&" : "?"}hostaddr=127.0.0.1` : "";
      const { code, stdout, stderr } = await psql("-XAtwc", SESSION, url + dialled);
      const expected = difference !== undefined ? difference : typeof gives === "string" ? gives : null;
      if ((code === 0 ? stdout.trim() : null) !== expected) {
        wrong.push(`${pattern}: psql: ${stdout}${stderr}`);
      }
    }
    assert.deepEqual(wrong, []);
  });
}
