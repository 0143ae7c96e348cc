/** The Python client's `emit` and `Outbox`, on each kind of connection to a real PostgreSQL. */
import { releasedSql, VERSION_2_RELEASE } from "../../actors/outbox/postgres/released_sql.ts";
import { needsPostgresAnd } from "../../docs/guides/support.ts";
import { inFolder } from "../../support/folder.ts";
import { ROOT } from "../../support/runtime.ts";
import { sharedPostgres } from "../../support/shared_postgres.ts";
import { runCommands } from "../../support/toolchains.ts";

for (const rules of ["Emit", "Kit"]) {
  Deno.test(needsPostgresAnd("python", `python: outbox_rules.${rules}`), async () => {
    const { hostname, port, username } = new URL((await sharedPostgres()).url());
    await inFolder(async (folder) => {
      await Deno.writeTextFile(`${folder}/1.sql`, await releasedSql());
      await Deno.writeTextFile(`${folder}/2.sql`, await releasedSql(VERSION_2_RELEASE));
      await runCommands(`python -m unittest outbox_rules.${rules}`, {
        cwd: `${ROOT}tests/clients/python`,
        env: {
          PGHOST: hostname,
          PGPORT: port,
          PGUSER: username,
          PGDATABASE: "postgres",
          PYTHONPATH: `${ROOT}clients/python`,
          RELEASED_OUTBOXES: folder,
        },
      });
    });
  });
}
