/** The Alembic migration and the asynchronous recipe of `examples/postgres/sqlalchemy`, on asynchronous drivers. */
import assert from "node:assert/strict";
import { installSql } from "../../../cli/commands/outbox.ts";
import { makePlace } from "../../e2e/process/support/process.ts";
import { runCommands } from "../../support/toolchains.ts";
import { ROOT } from "../support/blocks.ts";
import { codeWith, needsPostgresAnd, openShop } from "./support.ts";

const EXAMPLE = "examples/postgres/sqlalchemy";
const UUID = "5f0c1a52-0000-4000-8000-000000000001";
/** It contains the tag that quotes the installation's statement. */
const ROLE = "shop$pylota$";

const EMIT = `
import asyncio, os, uuid
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine

async def main():
    engine = create_async_engine(os.environ["DATABASE_URL"])
    async with AsyncSession(engine) as session:
        await session.begin()
        for tenant, owner in [("customer_42", 1001), (42, uuid.UUID("${UUID}")), (uuid.UUID("${UUID}"), None)]:
            await order_paid(session, tenant, owner)
        await session.commit()
        await session.begin()
        await order_paid(session, "customer_42", 1002)
        await session.rollback()
    await engine.dispose()

asyncio.run(main())
`;

for (const driver of ["asyncpg", "psycopg"]) {
  Deno.test(
    needsPostgresAnd(
      "python",
      `on ${driver}, Alembic installs the outbox, and emit takes integer and UUID ids`,
    ),
    async () => {
      using shop = await openShop();
      await using place = await makePlace();
      const cwd = place.folder, url = shop.url.replace("postgres:", `postgresql+${driver}:`);
      await shop.connection.run(`create role "${ROLE}"`);
      await runCommands("alembic init --template async migrations", { cwd });
      const migration = await Deno.readTextFile(`${ROOT}${EXAMPLE}/migrations/versions/0002_outbox.py`);
      const recipe = await codeWith(`${EXAMPLE}/README.md`, "run_sync");
      const files = {
        "alembic.ini": (await Deno.readTextFile(`${cwd}/alembic.ini`)).replace(
          /^(sqlalchemy\.url = ).*/m,
          `$1${url}`,
        ),
        "migrations/versions/outbox.sql": installSql({ application: ROLE }),
        "migrations/versions/install.py": `${migration}\nrevision, down_revision = "0001", None`,
        "migrations/versions/again.py": migration,
        "emit.py": recipe + EMIT,
      };
      for (const [name, text] of Object.entries(files)) await Deno.writeTextFile(`${cwd}/${name}`, text);
      const env = { DATABASE_URL: url, PYTHONPATH: `${ROOT}clients/python` };
      await runCommands("alembic upgrade head; python emit.py", { cwd, env });
      assert.deepEqual(await shop.events(), ["customer_42 1001 {}", `42 ${UUID} {}`, `${UUID} {}`]);
    },
  );
}
