/** The Python client's `emit` and `Outbox`, on each kind of connection to a real PostgreSQL. */
import assert from "node:assert/strict";
import { installSql } from "../../../cli/commands/outbox.ts";
import { releasedSql, VERSION_2_RELEASE } from "../../actors/outbox/postgres/released_sql.ts";
import { codeWith, needsPostgresAnd, openShop } from "../../docs/guides/support.ts";
import { program } from "../../docs/support/blocks.ts";
import { commandOf } from "../../e2e/process/support/process.ts";
import { inFolder } from "../../support/folder.ts";
import { whyNoPostgres } from "../../support/postgres.ts";
import { ROOT } from "../../support/runtime.ts";
import { runCommands } from "../../support/toolchains.ts";

function envFor(url: string): Record<string, string> {
  const { hostname: PGHOST, port: PGPORT, username: PGUSER } = new URL(url);
  return { PGHOST, PGPORT, PGUSER, PGDATABASE: "postgres", PYTHONPATH: `${ROOT}clients/python` };
}

for (const rules of ["Emit", "Kit"]) {
  Deno.test(needsPostgresAnd("python", `python: outbox_rules.${rules}`), async () => {
    using shop = await openShop();
    await inFolder(async (folder) => {
      await Deno.writeTextFile(`${folder}/1.sql`, await releasedSql());
      await Deno.writeTextFile(`${folder}/2.sql`, await releasedSql(VERSION_2_RELEASE));
      await runCommands(`python tests/clients/python/outbox_rules.py ${rules}`, {
        cwd: ROOT,
        env: {
          ...envFor(shop.url),
          RELEASED_OUTBOXES: folder,
          COMMAND: JSON.stringify(commandOf("pylota-webhooks")),
        },
      });
    });
  });
}

Deno.test(needsPostgresAnd("python", "python: the guide's emit commits its event"), async () => {
  using shop = await openShop();
  await shop.connection.run(installSql({}));
  const stdin = await codeWith("docs/guides/python.md", "import emit");
  await runCommands("python -", { env: envFor(shop.url), stdin });
  assert.deepEqual(await shop.events(), ['customer_42 order-1001 {"amount":42.50}']);
});

const DEBIAN_PYTHON = "/usr/bin/python3";
const imported = await program(DEBIAN_PYTHON, ["-c", "import alembic, django, psycopg2"]);

Deno.test({
  name: "python: emit and Outbox with Debian's python3-django, python3-psycopg2 and alembic",
  ignore: whyNoPostgres !== null || imported?.code !== 0,
  async fn() {
    using shop = await openShop();
    await inFolder(async (folder) => {
      const migration = `${folder}/migration.py`;
      await Deno.copyFile(
        `${ROOT}examples/postgres/sqlalchemy/migrations/versions/0002_outbox.py`,
        migration,
      );
      await Deno.writeTextFile(`${folder}/outbox.sql`, installSql({}));
      await runCommands(`${DEBIAN_PYTHON} -m unittest older_outbox_rules`, {
        cwd: `${ROOT}tests/clients/python`,
        env: { ...envFor(shop.url), ALEMBIC_MIGRATION: migration },
      });
    });
  },
});
