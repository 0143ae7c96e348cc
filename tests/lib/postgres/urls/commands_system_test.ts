/** URLs as the service and the commands take them: processes with their own permissions and trusted authorities. */
import assert from "node:assert/strict";
import { pmail } from "../../../cli/support.ts";
import { startService } from "../../../e2e/process/support/process.ts";
import { SECRETS } from "../../../e2e/process/support/remote_place.ts";
import { freePort } from "../../../support/free_port.ts";
import { PgBouncer, whyNoPgBouncer } from "../../../support/pgbouncer.ts";
import { PSQL, whyNoPostgres } from "../../../support/postgres.ts";
import { runProgram } from "../../../support/within.ts";
import { Cluster } from "./cluster.ts";

const options = { ignore: whyNoPostgres !== null };
const FOREIGN = "supa=base-pooler.x&connection_limit=1";
const IGNORED = /are ignored: supa, connection_limit\./;

let cluster: Cluster;
Deno.test.beforeAll(async () => {
  const certificates = ["root", "ordinary", "self_signed", "client"];
  if (whyNoPostgres === null) cluster = await Cluster.start({ standby: false, certificates });
});
Deno.test.afterAll(() => cluster?.[Symbol.asyncDispose]());

Deno.test(
  "postgres: the store, the relay and the commands read a URL alike, and show no secret",
  options,
  async () => {
    await cluster.run("create database hooks", "create database shop");
    const identity = "sslcert=FILES/client.crt&sslkey=FILES/locked.key&sslpassword=hunter2";
    const store = cluster.url(
      `app@CLOSED,DB/hooks?password=hunter2&sslrootcert=FILES/root.crt&channel_binding=require&${identity}&${FOREIGN}`,
    );
    const outbox = cluster.url(
      `app:hunter2@/shop?host=127.0.0.1,SOCKETS&port=${cluster.closedPort},PORT&${FOREIGN}`,
    );
    const env = { ...SECRETS, PM_PORT: String(freePort()), PM_STORE: store, PM_OUTBOX: outbox };
    const outputs: string[] = [];
    const succeeds = async (...args: string[]): Promise<void> => {
      const { code, stdout, stderr } = await pmail(env, ...args);
      outputs.push(stdout + stderr);
      assert.equal(code, 0, stdout + stderr);
      assert.match(stdout + stderr, IGNORED, args[0]);
    };

    await succeeds("outbox", "install");
    await using service = await startService(env);
    await service.says(/"outbox_connected"/);
    await succeeds("doctor", "--skip", "dns,endpoints");
    assert.equal((await service.end("SIGTERM")).code, 0, service.output);
    const warnings = service.output.matchAll(
      /"url_parameters_ignored","parameters":"(.*?)".*"database":"(\w+)"/g,
    );
    assert.deepEqual([...warnings].map(([, names, database]) => `${database} ${names}`), [
      "hooks supa,connection_limit",
      "shop supa,connection_limit",
    ]);
    await succeeds("store", "copy", "--to", `${cluster.files}/copy.db`);
    assert.doesNotMatch([service.output, ...outputs].join("\n"), /hunter2|base-pooler/);
  },
);

Deno.test(
  "postgres: sslrootcert replaces the runtime's authorities, and `system` names them",
  options,
  async () => {
    const root = `${cluster.files}/root.crt`, env = { DENO_CERT: root, NODE_EXTRA_CA_CERTS: root };
    const install = (query: string) =>
      pmail(env, "outbox", "install", "--postgres", cluster.url(`app:hunter2@DB/postgres?${query}`));
    for (const query of ["sslrootcert=system", "sslmode=require&channel_binding=require"]) {
      const { code, stderr } = await install(query);
      assert.equal(code, 0, stderr);
    }
    const { stderr } = await install("sslmode=verify-ca&sslrootcert=FILES/self_signed.crt");
    assert.match(stderr, /not trusted.*Only .*self_signed\.crt is trusted/);
  },
);

Deno.test("postgres: through PgBouncer a URL connects, or is refused, as with psql", {
  ignore: options.ignore || whyNoPgBouncer !== null,
}, async () => {
  await using pooler = await PgBouncer.start(cluster.server, { password: "hunter2" });
  const cases: [query: string, refusal: RegExp | null][] = [
    [`target_session_attrs=read-write&host=127.0.0.1,127.0.0.1&application_name=hooks`, null],
    ["channel_binding=require", /has no TLS/],
  ];
  for (const [query, refusal] of cases) {
    const url = `${pooler.url}?password=hunter2&${query}`;
    const { code, stderr } = await pmail({}, "outbox", "install", "--postgres", url);
    if (refusal === null) assert.equal(code, 0, stderr);
    else assert.match(stderr, refusal);
    const psql = await runProgram(PSQL, ["-Xwc", "select 1", url], { clearEnv: true });
    assert.equal(psql.code === 0, refusal === null, psql.stderr);
  }
});
